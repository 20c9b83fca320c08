// Codec of what the autoscaler says about a service.
import type { AutoscaleStatus } from '../../model/service.ts';
import { decodeTime, encodeTime, integer } from '../fields.ts';
import type { AutoscaleStatus__Output } from '../generated/skein/v1/AutoscaleStatus.ts';
import type { Encoded } from '../schema.ts';

export function encodeAutoscale({ last, note }: AutoscaleStatus): Encoded<AutoscaleStatus__Output> {
  return { note, last: last && { ...last, atUs: encodeTime(last.at) } };
}

export function decodeAutoscale({ last, note }: AutoscaleStatus__Output): AutoscaleStatus {
  return {
    note,
    ...(last && {
      last: {
        at: decodeTime(last.atUs, 'AutoscaleChange.at_us'),
        from: integer(last.from, 'AutoscaleChange.from'),
        to: integer(last.to, 'AutoscaleChange.to'),
        reason: last.reason,
      },
    }),
  };
}
