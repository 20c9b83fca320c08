// Binds subpaths of volumes to private paths, while another process mounts them. That process looks a source up by its path,
// and inside a volume a container could lead it to the host's files.
import { mkdir, mkdtemp, readlink, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { MS, mount } from '../../kernel/mounts/mount.ts';
import { withPinnedPlace } from '../../volume/pinned_place.ts';
import type { HostMount } from '../api.ts';
import { entriesOf } from '../host/host_facts.ts';
import { mountPoint, unmountIfMounted } from './rootfs.ts';

export class SubpathPins {
  private readonly directory: string;

  /** @param directory nothing may delete its files, because volumes are mounted there */
  constructor(directory: string) {
    this.directory = directory;
  }

  /** Removes what a killed skeind has left. */
  async clear(): Promise<void> {
    for (const name of await entriesOf(this.directory)) {
      await release(join(this.directory, name));
    }
  }

  /** @param work gets the mounts with sources that no container can replace. Mounts that it makes of them outlive it. */
  async during<T>(
    mounts: readonly HostMount[],
    work: (pinned: readonly HostMount[]) => Promise<T>,
  ): Promise<T> {
    if (mounts.every(({ volumeRoot }) => volumeRoot === undefined)) {
      return work(mounts);
    }
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    const stage = await mkdtemp(`${this.directory}/`);
    try {
      mount('tmpfs', stage, 'tmpfs', MS.NOSUID | MS.NODEV, 'mode=700');
      mount('none', stage, '', MS.PRIVATE);
      const pinned: HostMount[] = [];
      for (const [at, one] of mounts.entries()) {
        pinned.push(await pin(one, join(stage, String(at))));
      }
      return await work(pinned);
    } finally {
      await release(stage);
    }
  }
}

async function pin(one: HostMount, point: string): Promise<HostMount> {
  if (one.volumeRoot === undefined) {
    return one;
  }
  return withPinnedPlace(one.volumeRoot, one.source, async (path) => {
    mount(path, await mountPoint(path, point), '', MS.BIND | MS.REC);
    return { ...one, source: point, pinnedFrom: await readlink(path) };
  });
}

async function release(stage: string): Promise<void> {
  try {
    // Otherwise the kernel would also unmount the originals of what is mounted below a subpath.
    mount('none', stage, '', MS.REC | MS.PRIVATE);
  } catch (error) {
    if (!hasErrno(error, 'EINVAL')) {
      throw error;
    }
  }
  await unmountIfMounted(stage);
  await rmdir(stage);
}
