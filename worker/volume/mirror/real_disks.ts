// Builds the mirrored disks of this node from its folder `mirrors`, the kernel's DRBD and its volumes.
import { mkdir, readdir, statfs } from 'node:fs/promises';
import { release } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '../../../shared/errors.ts';
import type { Clock } from '../../../shared/clock.ts';
import { isId } from '../../../shared/ids.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { removeDeleted } from './backing.ts';
import type { MirrorHost } from '../../../shared/protocol/mirrors.ts';
import { MirrorDisks } from './disks.ts';
import { DrbdDevice, devicePath } from './drbd_device.ts';
import { surveyHost } from './host_survey.ts';
import { readKept } from './kept_file.ts';
import { VolumeFiles, type VolumeFilesDependencies } from './volume_files.ts';

/** The leader asks each second, and a survey reads some twenty files. */
const SURVEY_MS = 10_000;

export type RealDisksDependencies = VolumeFilesDependencies & { readonly log: Logger };

export interface RealDisks {
  readonly disks: MirrorDisks;
  /** By the id of the disk. */
  readonly openFiles: () => ReadonlyMap<Id, VolumeFiles>;
}

export async function openDisks(
  dependencies: RealDisksDependencies,
  options: { readonly directory: string; readonly claims: string },
): Promise<RealDisks> {
  const { clock, log } = dependencies;
  const { directory: top, claims } = options;
  await Promise.all([top, claims].map((path) => mkdir(path, { recursive: true, mode: 0o700 })));
  removeDeleted(top).catch((error: unknown) =>
    log.warn({ error: errorMessage(error) }, 'cannot remove the rest of a deleted mirror'),
  );
  const found = await Promise.all((await readdir(top)).filter(isId).map((id) => readKept(join(top, id))));
  const stored = found.filter((one) => one !== undefined);
  const serials = new Map(stored.map(({ kept, serial }) => [kept.id, serial]));
  const allFiles = new Map<Id, VolumeFiles>();
  const openFiles = () => new Map([...allFiles].filter(([id]) => disks.openIds().includes(id)));
  const disks: MirrorDisks = new MirrorDisks(
    {
      clock,
      log,
      survey: surveyor(clock, top),
      partsOf: (kept) => {
        const { id, number } = kept;
        const directory = join(top, id);
        const serial = serials.get(id) ?? 0;
        serials.delete(id);
        const files = new VolumeFiles(
          { ...dependencies, openFiles: () => [...openFiles().values()] },
          { id, directory, device: devicePath(number) },
        );
        allFiles.set(id, files);
        const claim = join(claims, String(number));
        return { files, device: new DrbdDevice({ clock }, { directory, claim, kept, serial }) };
      },
    },
    stored.map(({ kept }) => kept),
  );
  return { disks, openFiles };
}

function surveyor(clock: Clock, directory: string) {
  let last: { readonly at: number; readonly host: MirrorHost } | undefined;
  return async () => {
    if (last === undefined || clock.monotonic() - last.at >= SURVEY_MS) {
      last = { at: clock.monotonic(), host: await surveyHost({ root: '/', release: release(), directory }) };
    }
    const { bavail, bsize } = await statfs(directory);
    return { freeBytes: bavail * bsize, host: last.host };
  };
}
