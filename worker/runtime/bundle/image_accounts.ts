// Reads the passwd and group files of a container's root. Replicas have the same files, so the node reads them once.
import { BoundedMap } from '../../../shared/bounded_map.ts';
import type { DesiredContainer } from '../api.ts';
import { readAccountFile } from './rootfs.ts';

/** Images whose containers start at the same time. */
const IMAGES_MAX = 32;
/** Usual files have 2 kB. Larger ones than this are read each time. */
const KEPT_CHARACTERS_MAX = 64 * 1024;

type Accounts = readonly [passwd: string, group: string];

export class ImageAccounts {
  /** By the layers. */
  private readonly known = new BoundedMap<string, Accounts>(IMAGES_MAX);

  async read({ lowerDirs, writable }: DesiredContainer, rootPath: string): Promise<Accounts> {
    // A root that outlives a run may have files of its own.
    const layers = writable === undefined ? lowerDirs.join('\0') : undefined;
    const accounts =
      (layers === undefined ? undefined : this.known.get(layers)) ??
      (await Promise.all([
        readAccountFile(rootPath, '/etc/passwd'),
        readAccountFile(rootPath, '/etc/group'),
      ]));
    if (layers !== undefined && accounts.every(({ length }) => length <= KEPT_CHARACTERS_MAX)) {
      this.known.set(layers, accounts);
    }
    return accounts;
  }
}
