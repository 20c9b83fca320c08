// Arbitraries of the records of alerts.
import * as fc from 'fast-check';
import { CHANNEL_KINDS } from '../../../shared/model/alert.ts';
import { count, text, texts } from './values.ts';

const plain = { noNullPrototype: true };
const list = <T>(one: fc.Arbitrary<T>) => fc.array(one, { maxLength: 2 });
const subject = fc.record({ kind: text, name: text }, plain);
const finding = fc.record(
  { isCritical: fc.boolean(), check: text, node: text, problem: text, commands: texts },
  plain,
);
const report = fc.record(
  {
    number: count,
    title: text,
    subject,
    isCritical: fc.boolean(),
    since: count,
    findings: list(finding),
    omitted: fc.nat(),
    services: texts,
  },
  plain,
);
const fault = { id: text, witnesses: texts };

export const alertChannel = fc.record(
  {
    name: text,
    type: fc.constantFrom(...CHANNEL_KINDS),
    address: text,
    rootPem: text,
    delivered: count,
    error: text,
    failingSince: count,
    missed: fc.integer({ min: 1, max: 1_000 }),
    unheard: fc.array(count, { minLength: 1, maxLength: 2 }),
  },
  { ...plain, requiredKeys: ['name', 'type', 'address', 'rootPem', 'delivered', 'error', 'failingSince'] },
);

export const alertMessage = fc.record(
  { serial: count, event: fc.constantFrom('begin', 'worse', 'reminder', 'end', 'test'), at: count, report },
  plain,
);

export const alertWatch = fc.record(
  {
    suspects: list(fc.record({ ...fault, since: count, dueAt: count }, plain)),
    alerts: list(
      fc.record(
        {
          report,
          faults: list(fc.record(fault, plain)),
          toldAt: count,
          clearSince: count,
          relapses: fc.nat(),
        },
        plain,
      ),
    ),
    ended: list(fc.record({ id: text, endedAt: count, relapses: fc.nat() }, plain)),
    mutes: list(fc.record({ subject, until: count }, plain)),
    lastNumber: count,
    lastSerial: count,
    outageEndedAt: count,
  },
  plain,
);
