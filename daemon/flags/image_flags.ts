// Reads the flags that say which images a node removes by itself, and whose names of images a manager believes.
import { durationMs, UNITS_WITH_DAYS } from '../../shared/formats/duration.ts';
import type { DiskPolicy } from '../../worker/image/cluster/disk_keeper.ts';

export interface ImageFlags {
  readonly diskPolicy: DiskPolicy;
  readonly takesWorkerNames: boolean;
}

export const IMAGE_FLAGS = {
  'image-gc': { type: 'string' },
  'image-gc-age': { type: 'string' },
  'image-gc-free': { type: 'string' },
  'image-names-from': { type: 'string' },
} as const;

export const IMAGE_USAGE = `      --image-gc WHICH         Unused images that skeind removes: off, replaceable (default), or all, with those made here
      --image-gc-age TIME      Remove them when unused for this long: 90m, 48h, 7d, or 0 for never (default 30d)
      --image-gc-free PERCENT  Remove them, the oldest first, while less of the disk is free (default 10%)
      --image-names-from WHO   Whose images services may run by name: nodes (default) or managers`;

type Values = { readonly [Flag in keyof typeof IMAGE_FLAGS]?: string | undefined };

export function readImageFlags(values: Values, invalid: (message: string) => Error): ImageFlags {
  const read = (flag: keyof Values, fallback: string, form: RegExp, takes: string): string => {
    const text = values[flag] ?? fallback;
    if (!form.test(text)) {
      throw invalid(`--${flag} takes ${takes}, not '${text}'`);
    }
    return text;
  };
  const which = read('image-gc', 'replaceable', /^(?:off|replaceable|all)$/, 'off, replaceable, all');
  const age = read('image-gc-age', '30d', /^(?:0|(?:\d{1,6}[smhd]){1,4})$/, 'a time such as 90m, 48h or 7d');
  const free = read('image-gc-free', '10%', /^\d{1,2}%?$/, 'a share of the disk from 0% to 99%');
  const ageMs = durationMs(age, UNITS_WITH_DAYS);
  return {
    diskPolicy: {
      removes: which === 'off' || which === 'all' ? which : 'replaceable',
      unusedMaxMs: ageMs || Number.POSITIVE_INFINITY,
      freeMinPercent: Number.parseInt(free, 10),
    },
    takesWorkerNames:
      read('image-names-from', 'nodes', /^(?:nodes|managers)$/, 'nodes, managers') === 'nodes',
  };
}
