// Original file: proto/alert_records.proto

export const AlertEvent = {
  ALERT_EVENT_UNSPECIFIED: 'ALERT_EVENT_UNSPECIFIED',
  ALERT_EVENT_BEGIN: 'ALERT_EVENT_BEGIN',
  ALERT_EVENT_WORSE: 'ALERT_EVENT_WORSE',
  ALERT_EVENT_REMINDER: 'ALERT_EVENT_REMINDER',
  ALERT_EVENT_END: 'ALERT_EVENT_END',
  ALERT_EVENT_TEST: 'ALERT_EVENT_TEST',
} as const;

export type AlertEvent =
  | 'ALERT_EVENT_UNSPECIFIED'
  | 0
  | 'ALERT_EVENT_BEGIN'
  | 1
  | 'ALERT_EVENT_WORSE'
  | 2
  | 'ALERT_EVENT_REMINDER'
  | 3
  | 'ALERT_EVENT_END'
  | 4
  | 'ALERT_EVENT_TEST'
  | 5

export type AlertEvent__Output = typeof AlertEvent[keyof typeof AlertEvent]
