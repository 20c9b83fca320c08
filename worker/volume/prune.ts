// Removes the local volumes that nobody holds, unless they have the data of a service.
import { LOCAL_DRIVER } from '../../shared/model/volumes/volume_options.ts';
import type { LocalVolume, PrunedVolumes } from './api.ts';
import { isKept } from './marks/kept.ts';

export interface Prunable {
  list(): Promise<readonly LocalVolume[]>;
  find(name: string): Promise<LocalVolume | undefined>;
  holdersOf(name: string): readonly string[];
  sizeOf(volume: LocalVolume): Promise<number | undefined>;
  remove(name: string): Promise<void>;
}

/** @param isNeeded asked about each volume that would go */
export async function pruneVolumes(
  volumes: Prunable,
  chosen: (volume: LocalVolume) => boolean,
  signal: AbortSignal,
  isNeeded: (volume: LocalVolume) => Promise<boolean> = async () => false,
): Promise<PrunedVolumes> {
  const isUnused = ({ name, driver }: LocalVolume) =>
    driver === LOCAL_DRIVER && volumes.holdersOf(name).length === 0;
  const unused = (await volumes.list()).filter((volume) => isUnused(volume) && chosen(volume));
  const names: string[] = [];
  const kept = unused.filter(isKept).map(({ name }) => name);
  let reclaimedBytes = 0;
  for (const volume of unused.filter((one) => !isKept(one))) {
    signal.throwIfAborted();
    const bytes = (await volumes.sizeOf(volume)) ?? 0;
    if (await isNeeded(volume)) {
      kept.push(volume.name);
      continue;
    }
    // A container may use it by now, or have used it.
    const now = await volumes.find(volume.name);
    if (now !== undefined && isUnused(now) && !isKept(now)) {
      await volumes.remove(volume.name);
      names.push(volume.name);
      reclaimedBytes += bytes;
    }
  }
  return { names, reclaimedBytes, kept };
}
