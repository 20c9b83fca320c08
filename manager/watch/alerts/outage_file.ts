// Keeps what this manager has told of an outage in a file, because the store cannot be written then. It has no secret.
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { writeDurably } from '../../../shared/durable_file.ts';
import { Fields } from '../../../shared/json_fields.ts';
import type { OutageMemory, ToldOutage } from './outage.ts';

export function outageFile(directory: string): OutageMemory {
  const path = join(directory, 'outage.json');
  return {
    // A damaged file costs one message at most.
    read: () =>
      readFile(path, 'utf8')
        .then(parseOutage)
        .catch(() => undefined),
    write: (outage) =>
      outage === undefined ? rm(path, { force: true }) : writeDurably(path, JSON.stringify(outage)),
  };
}

function parseOutage(text: string): ToldOutage {
  const fields = new Fields(JSON.parse(text), 'Outage');
  return {
    since: fields.unsigned('since'),
    told: fields.objects('told').map((one) => ({ channel: one.string('channel'), at: one.unsigned('at') })),
  };
}
