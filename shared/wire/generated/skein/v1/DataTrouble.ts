// Original file: proto/objects.proto

export const DataTrouble = {
  DATA_TROUBLE_UNSPECIFIED: 'DATA_TROUBLE_UNSPECIFIED',
  DATA_TROUBLE_MISSING: 'DATA_TROUBLE_MISSING',
  DATA_TROUBLE_OLDER: 'DATA_TROUBLE_OLDER',
  DATA_TROUBLE_OTHER: 'DATA_TROUBLE_OTHER',
} as const;

export type DataTrouble =
  | 'DATA_TROUBLE_UNSPECIFIED'
  | 0
  | 'DATA_TROUBLE_MISSING'
  | 1
  | 'DATA_TROUBLE_OLDER'
  | 2
  | 'DATA_TROUBLE_OTHER'
  | 3

export type DataTrouble__Output = typeof DataTrouble[keyof typeof DataTrouble]
