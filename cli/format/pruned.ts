// What the prune commands print: the removed objects and the space that is free again, in docker's words or as data.
import type { Output } from '../context.ts';
import { objectPrinter } from './object.ts';
import { totalSize } from '../../shared/formats/units.ts';

export interface Pruned {
  /** Names the objects in the API's answer, e.g. `ImagesDeleted`. */
  readonly field: string;
  /** `Deleted Images` */
  readonly title: string;
  readonly deleted: readonly unknown[];
  readonly lines: readonly string[];
  readonly reclaimedBytes: number;
}

export function printPruned(out: Output, format: string | undefined, pruned: Pruned): void {
  const { field, title, deleted, lines, reclaimedBytes } = pruned;
  if (format !== undefined) {
    objectPrinter(out, format)({ [field]: deleted, SpaceReclaimed: reclaimedBytes });
    return;
  }
  if (lines.length > 0) {
    out.write(`${title}:\n${lines.map((line) => `${line}\n`).join('')}\n`);
  }
  out.write(`Total reclaimed space: ${totalSize(reclaimedBytes)}\n`);
}
