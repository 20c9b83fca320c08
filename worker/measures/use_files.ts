// Reads only the processor time and the memory of a container, from three files. They stay open, because opening costs
// more than reading. The sampler reads all day, so it does without the counter thread and its memory.
import { close, open, read } from 'node:fs';
import type { CounterPlaces } from './api.ts';

/** The wanted lines are within the first 2 KB of their files. */
const READ_BYTES = 3 * 1024;

/** Controller, file, and where the number is in it. */
type Place = readonly [controller: string, file: string, number: RegExp];

const ALONE = /^(\d+)/;
/** Processor time, all memory, and the cache that the kernel can drop. */
const PLACES: Readonly<Record<'v1' | 'v2', readonly Place[]>> = {
  v1: [
    ['cpuacct', 'cpuacct.usage', ALONE],
    ['memory', 'memory.usage_in_bytes', ALONE],
    ['memory', 'memory.stat', /^total_inactive_file (\d+)/m],
  ],
  v2: [
    ['cpu', 'cpu.stat', /^usage_usec (\d+)/m],
    ['memory', 'memory.current', ALONE],
    ['memory', 'memory.stat', /^inactive_file (\d+)/m],
  ],
};

export interface UseFiles {
  /** Undefined for a container that has ended. */
  read(): Promise<{ readonly cpuNs: number; readonly memoryBytes: number } | undefined>;
  /** Not while a read is under way. */
  close(): void;
}

export async function openUseFiles({ isUnified, directories }: CounterPlaces): Promise<UseFiles> {
  const files = await Promise.all(
    PLACES[isUnified ? 'v2' : 'v1'].map(async ([controller, name, number]) => ({
      descriptor: await openIfThere(directories[controller], name),
      number,
    })),
  );
  return {
    read: async () => {
      const [cpu, used = 0, cached = 0] = await Promise.all(
        files.map(({ descriptor, number }) =>
          descriptor === undefined ? undefined : numberIn(descriptor, number),
        ),
      );
      return cpu === undefined
        ? undefined
        : { cpuNs: isUnified ? cpu * 1000 : cpu, memoryBytes: cached < used ? used - cached : used };
    },
    close: () => {
      for (const { descriptor } of files.splice(0)) {
        if (descriptor !== undefined) {
          close(descriptor, () => undefined);
        }
      }
    },
  };
}

async function openIfThere(directory: string | undefined, name: string): Promise<number | undefined> {
  return directory === undefined
    ? undefined
    : await new Promise((resolve) => {
        open(`${directory}/${name}`, 'r', (error, descriptor) =>
          resolve(error === null ? descriptor : undefined),
        );
      });
}

function numberIn(descriptor: number, number: RegExp): Promise<number | undefined> {
  return new Promise((resolve) => {
    read(descriptor, Buffer.allocUnsafe(READ_BYTES), 0, READ_BYTES, 0, (error, length, buffer) => {
      const digits = error === null ? number.exec(buffer.toString('latin1', 0, length))?.[1] : undefined;
      resolve(digits === undefined ? undefined : Number(digits));
    });
  });
}
