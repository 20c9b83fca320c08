// Measures volumes and bound folders of this node, as far as it gets in a few seconds.
import { eachOf } from '../../shared/async/each_of.ts';
import { endsWithin } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { isFolder } from '../../shared/model/volumes/volume.ts';
import { liveTreeSize } from '../kernel/files/tree_size.ts';
import type { LocalVolumes } from './local_volumes.ts';

/** A person waits for the list. */
export const MEASURE_MS = 5_000;
/** As in Docker's API. */
export const UNKNOWN_SIZE = -1;
/** More than one, so that a huge volume does not take the time of all others. */
const TREES_AT_ONCE = 3;

/** Bytes, in the order of the names. */
export async function dataSizes(
  clock: Clock,
  volumes: LocalVolumes,
  names: readonly string[],
): Promise<readonly number[]> {
  const sizes = new Map<string, number | undefined>();
  const late = new AbortController();
  const measure = async (name: string) =>
    isFolder(name)
      ? liveTreeSize(name, late.signal)
      : volumes.sizeOf(await volumes.inspect(name), late.signal);
  const all = eachOf(names, TREES_AT_ONCE, late.signal, async (name) => {
    sizes.set(name, await measure(name).catch(() => undefined));
  });
  await endsWithin(clock, MEASURE_MS, all);
  late.abort();
  return names.map((name) => sizes.get(name) ?? UNKNOWN_SIZE);
}
