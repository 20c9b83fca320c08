// Says what the label of a mirror does in a deploy: it makes, grows or ends one. Pure.
import { binarySize } from '../../../shared/formats/units.ts';
import { sizeByLabel } from '../../../shared/api/mirror_size.ts';
import type { DataCopy } from '../../client/cluster_data.ts';
import type { Mount } from '../../client/types.ts';
import { volumeLabels } from '../model.ts';

const STOPS = 'Its services restart, and stop again while the files are copied on their node';

export interface LabelledData {
  /** By its label in the file. 0 without one. */
  readonly bytes: number;
  /** One for each replica that has its own volume. */
  readonly homes: readonly DataCopy[];
}

export function labelledBytes(mounts: readonly Mount[]): number {
  return Math.max(0, ...mounts.map((mount) => sizeByLabel(volumeLabels(mount))));
}

/**
 * @param all the data of the stack, because the volumes of one mirror add up their sizes
 * @returns words that follow its name, or undefined if the mirror stays as it is
 */
export function mirrorChange(
  { bytes, homes }: LabelledData,
  all: readonly LabelledData[],
): string | undefined {
  const mirror = homes.find(({ Mirror }) => Mirror !== undefined)?.Mirror;
  if (mirror === undefined) {
    const made = `gets a mirror of ${binarySize(bytes)} on a second node`;
    return bytes === 0 ? undefined : homes.length === 0 ? made : `${made}. ${STOPS}`;
  }
  const wanted = all
    .filter((data) => data.homes.some(({ Mirror }) => Mirror?.ID === mirror.ID))
    .reduce((sum, data) => sum + data.bytes, 0);
  if (wanted === 0) {
    return mirror.IsLabelled ? `its mirror ends. ${STOPS}` : undefined;
  }
  if (wanted < mirror.SizeBytes) {
    return `its mirror keeps its ${binarySize(mirror.SizeBytes)}, because a mirror cannot shrink`;
  }
  return wanted === mirror.SizeBytes
    ? undefined
    : `its mirror grows from ${binarySize(mirror.SizeBytes)} to ${binarySize(wanted)}`;
}
