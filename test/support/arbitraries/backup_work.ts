// Arbitraries of what a backup and a restore store.
import * as fc from 'fast-check';
import type { BackupDetails, MadeBackup, RestoreDetails } from '../../../shared/model/volumes/backup_work.ts';
import { id, list, record, text, time } from './values.ts';

const plain = { noNullPrototype: true };

export const backupDetails = record<BackupDetails>(
  {
    phase: fc.constantFrom('saving', 'tidying', 'forgetting'),
    isScheduled: fc.boolean(),
    forgets: list(text),
    startedAt: time,
    saved: list(fc.record({ job: text, key: text }, plain)),
    made: record<MadeBackup>({
      id,
      clusterId: id,
      time,
      isComplete: fc.boolean(),
      data: list(text),
      images: fc.nat(),
    }),
    failure: text,
  },
  ['made'],
);

export const restoreDetails = record<RestoreDetails>(
  {
    names: list(text),
    node: text,
    as: text,
    backup: text,
    at: fc.maxSafeInteger(),
    homes: list(fc.record({ name: text, from: id, wasLost: fc.boolean() }, plain)),
    latestAt: time,
    restored: list(text),
    lacks: list(text),
  },
  ['at'],
);
