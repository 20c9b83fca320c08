// The cluster's limits for kept logs, as this node last heard them. Without the file, a node that starts before its managers
// would delete logs by the default limits.
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeDurably } from '../../shared/durable_file.ts';
import { Fields } from '../../shared/json_fields.ts';
import { DEFAULT_RETENTION } from '../../shared/logging/log_retention.ts';
import type { LogRetention } from '../../shared/model/cluster.ts';

const FILE = 'retention.json';

/** The default if the file is missing or damaged. The next session corrects it. */
export async function loadRetention(directory: string): Promise<LogRetention> {
  try {
    const json = new Fields(JSON.parse(await readFile(join(directory, FILE), 'utf8')), 'retention');
    return {
      maxAgeMs: json.optionalUnsigned('maxAgeMs') ?? DEFAULT_RETENTION.maxAgeMs,
      maxBytes: json.optionalUnsigned('maxBytes') ?? DEFAULT_RETENTION.maxBytes,
    };
  } catch {
    return DEFAULT_RETENTION;
  }
}

export async function saveRetention(directory: string, retention: LogRetention): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await writeDurably(join(directory, FILE), JSON.stringify(retention));
}
