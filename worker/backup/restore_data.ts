// Restores volumes and folders on this node. All of them are on the disk before the first takes its name, except for a
// folder inside another.
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { allEnded } from '../../shared/async/all_ended.ts';
import type { Clock } from '../../shared/clock.ts';
import { newId } from '../../shared/ids.ts';
import { isSystemPath } from '../../shared/model/volumes/storage.ts';
import { dataText, isFolder } from '../../shared/model/volumes/volume.ts';
import { planOf } from '../../shared/model/volumes/volume_options.ts';
import { cleanTarget } from '../../shared/mount_target.ts';
import type { RestoredData } from '../../shared/protocol/backup.ts';
import type { Random } from '../../shared/random.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';
import { Staging } from '../volume/move/staging.ts';
import { NEVER_RESUMED, VOLUME_NAME } from '../volume/volume_records.ts';
import { backupFailed, backupInvalid } from './errors.ts';
import { findPlace, hasFiles, installFolder } from './folder_place.ts';
import type { Restic } from './restic.ts';
import { hasReceipt, type Packed, type RestoreWork, receiptBeside, unpack } from './unpack.ts';
import { runningOf, writersAmong } from './writers.ts';

/** Moves have several rounds. A restore has one. */
const ROUND = 1;
const SUFFIX_LENGTH = 8;

export interface Fetch extends Packed, Pick<RestoredData, 'name' | 'labels' | 'options'> {
  /** The name must not exist yet. */
  readonly isNew: boolean;
}

interface Dependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly runtime: Pick<ContainerRuntime, 'list'>;
  readonly volumes: LocalVolumes;
  readonly restic: Restic;
  /** Before each install. */
  readonly untilPermitted?: () => Promise<void>;
}

/** @returns the names under which present copies were set aside */
export async function restoreData(
  dependencies: Dependencies,
  fetches: readonly Fetch[],
  work: RestoreWork,
): Promise<readonly string[]> {
  await checkPlaces(dependencies, fetches);
  const own = fetches.filter((one) => !fetches.some((outer) => comesWith(one, outer)));
  // These go later, because they would be set aside with the folder around them.
  const inner = own.filter((one) => own.some((outer) => one.name.startsWith(`${outer.name}/`)));
  const aside = await restoreTogether(
    dependencies,
    own.filter((one) => !inner.includes(one)),
    work,
  );
  return inner.length === 0 ? aside : [...aside, ...(await restoreData(dependencies, inner, work))];
}

async function restoreTogether(
  dependencies: Dependencies,
  fetches: readonly Fetch[],
  { signal, onProgress, onNote }: RestoreWork,
): Promise<readonly string[]> {
  const { clock, random, volumes } = dependencies;
  const id = newId(random);
  const staging = new Staging(dependencies, id + NEVER_RESUMED);
  const scratches: string[] = [];
  const installs: (() => Promise<string>)[] = [];
  try {
    for (const fetch of fetches) {
      const { name, labels, options } = fetch;
      const work = {
        signal,
        onProgress: (text: string) => onProgress(`${name}: ${text}`),
        onNote: (text: string) => onNote(`${name}: ${text}`),
      };
      if (isFolder(name)) {
        const place = await findPlace(name);
        scratches.push(place.scratch);
        const restored = await unpack(dependencies, fetch, place.scratch, work);
        installs.push(() => installFolder(place, restored, id.slice(0, SUFFIX_LENGTH)));
      } else {
        // No service knows what `volume create` has set.
        const present = (await volumes.list()).find((one) => one.name === name);
        const staged = await staging.prepare({
          name,
          labels: { ...present?.labels, ...labels },
          options: { ...present?.options, ...options },
          createdAt: clock.now(),
        });
        // Files that are made inside the staged folder count for its size limit.
        const restored = await unpack(dependencies, fetch, join(staged, 'scratch'), work);
        if (await hasReceipt(restored)) {
          await rename(receiptBeside(restored), receiptBeside(staged));
        }
        await rename(restored, `${staged}.new`);
        await rm(staged, { recursive: true });
        await rename(`${staged}.new`, staged);
        await staging.seal(ROUND);
        installs.push(() => staging.install(name, ROUND));
      }
    }
    await dependencies.untilPermitted?.();
    await checkPlaces(dependencies, fetches);
    signal.throwIfAborted();
    const aside: string[] = [];
    for (const install of installs) {
      aside.push(await install());
    }
    return aside.filter((name) => name !== '');
  } finally {
    await allEnded([
      staging.discard(),
      ...scratches.map((path) => rm(path, { recursive: true, force: true })),
    ]);
  }
}

export async function arePresent(volumes: LocalVolumes, fetches: readonly Fetch[]): Promise<boolean> {
  const present = await volumes.list();
  const found = fetches.map(({ name }) =>
    isFolder(name) ? hasFiles(name) : present.some((one) => one.name === name),
  );
  return (await Promise.all(found)).every(Boolean);
}

function comesWith(inner: Fetch, outer: Fetch): boolean {
  return (
    inner.snapshotId === outer.snapshotId &&
    inner.name.startsWith(`${outer.name}/`) &&
    inner.path.startsWith(`${outer.path}/`)
  );
}

async function checkPlaces({ volumes, runtime }: Dependencies, fetches: readonly Fetch[]): Promise<void> {
  const present = await volumes.list();
  for (const { name, options, isNew } of fetches) {
    const volume = present.find((one) => one.name === name);
    if (
      isFolder(name) ? name !== cleanTarget(name) || (!isNew && isSystemPath(name)) : !VOLUME_NAME.test(name)
    ) {
      throw backupInvalid(`"${name}" is neither the name of a volume nor the path of a folder for data`);
    }
    if (isNew && (isFolder(name) ? await hasFiles(name) : volume !== undefined)) {
      throw backupFailed(`${dataText(name)} exists: choose another name`);
    }
    // A folder has options if a volume binds it.
    const hasDisk = [{ options }, volume].some(
      (one) => one !== undefined && planOf(one).fileSystem !== undefined,
    );
    if (hasDisk && !isFolder(name)) {
      throw backupFailed(
        `${dataText(name)} has a disk or a plugin of its own: restore it with --as, and copy the files there`,
      );
    }
    const path = isFolder(name) ? (await findPlace(name)).path : volume?.mountpoint;
    const data = path === undefined || isNew ? [] : [{ path, isVolume: !isFolder(name) }];
    if ((await writersAmong(runningOf(runtime), data)).length > 0) {
      throw backupFailed(`a container writes to ${dataText(name)}: stop it, or restore with --as`);
    }
  }
}
