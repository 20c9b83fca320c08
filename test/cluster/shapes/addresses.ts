// Hosts with several addresses, behind NAT, or with an address that changes.
import { addressOf } from '../support/lab.ts';
import type { Shape } from './shape.ts';

export const ADDRESS_SHAPES: readonly Shape[] = [
  { name: 'two addresses', shapes: ['h2 two-addresses'], joinFlags: `--advertise-addr ${addressOf('h2')}` },
];
