// Reads only the processor time and the memory of a container: three files. The sampler does this all day, so it
// does without the counter thread, whose memory and open files would never be given back.
import { close, open, read } from 'node:fs';
import type { CounterPlaces } from './api.ts';
import { FILES, parseVersion1, parseVersion2 } from './parse_counters.ts';

/** The longest file has a number for each processor: enough for 1,000 of them. */
const FILE_MAX_BYTES = 20 * 1024;

export interface UseCounters {
  readonly cpuNs: number;
  readonly memoryBytes: number;
}

/** Undefined for a container that has ended. */
export async function readUse({ isUnified, directories }: CounterPlaces): Promise<UseCounters | undefined> {
  const files = isUnified ? FILES.v2 : FILES.v1;
  const [cpu = '', memory = '', memoryDetails = ''] = await Promise.all(
    [isUnified ? FILES.v2.cpu : FILES.v1.perProcessor, files.memory, files.memoryDetails].map(
      ([controller, name]) =>
        directories[controller] === undefined ? '' : textOf(`${directories[controller]}/${name}`),
    ),
  );
  if (cpu === '') {
    return undefined;
  }
  const counters = isUnified
    ? parseVersion2({ cpu, memory, memoryDetails })
    : parseVersion1({ perProcessor: cpu, memory, memoryDetails });
  return { cpuNs: counters.cpu.usedNs, memoryBytes: counters.memory.workingBytes };
}

/** Empty for a file that is gone. Three system calls, where `readFile` makes five. */
function textOf(path: string): Promise<string> {
  return new Promise((resolve) => {
    open(path, 'r', (missing, file) => {
      if (missing !== null) {
        resolve('');
        return;
      }
      read(file, Buffer.allocUnsafe(FILE_MAX_BYTES), 0, FILE_MAX_BYTES, 0, (error, length, buffer) => {
        close(file, () => resolve(error === null ? buffer.toString('latin1', 0, length) : ''));
      });
    });
  });
}
