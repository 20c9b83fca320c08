// A mount namespace with only a few mounts of the host. A child process can get a copy of it, in which the same paths lead
// to the same files. The calling thread enters it for a moment, and the other threads stay where they are. Needs Linux 5.2.
import { closeSync } from 'node:fs';
import { join } from 'node:path';
import { check, raw } from '../../../shared/system_calls/libc.ts';
import { attachMount, cloneMount, MNT, MS, mount, umount2 } from './mount.ts';
import { copyOwnMounts, enterMounts, MountView, openOwnMounts } from './mount_namespace.ts';

/** Any directory can hold the new root for a moment. Each host has this one. */
const STAGE = '/sys';

export class MountTemplate {
  private readonly home = new MountView();
  private readonly namespace: number;

  /**
   * @param points mount points of the host, from `/` down. What is mounted below them is left out.
   * @throws SkeinError with the errno's name
   */
  constructor(points: readonly string[]) {
    try {
      this.namespace = this.inCopyOf(this.home.namespace, () => {
        makeAllPrivate();
        for (const point of points) {
          mount(point, join(STAGE, point), '', MS.BIND);
        }
        check(raw.chdir(STAGE), 'chdir', STAGE);
        check(raw.pivot_root('.', '.'), 'pivot_root', STAGE);
        umount2('.', MNT.DETACH);
        return openOwnMounts();
      });
    } catch (error) {
      this.home.close();
      throw error;
    }
  }

  /**
   * Runs synchronous work in a new copy. The copy ends with the last process that the work starts.
   * @param added paths that the copy gets as the host has them now, with all mounts below them
   */
  inCopy<T>(added: readonly string[], work: () => T): T {
    const trees: { readonly path: string; readonly tree: number }[] = [];
    try {
      for (const path of added) {
        trees.push({ path, tree: cloneMount(path, { isRecursive: true }) });
      }
      return this.inCopyOf(this.namespace, () => {
        for (const { path, tree } of trees) {
          attachMount(tree, path);
        }
        makeAllPrivate();
        return work();
      });
    } finally {
      for (const { tree } of trees) {
        raw.close(tree);
      }
    }
  }

  close(): void {
    closeSync(this.namespace);
    this.home.close();
  }

  private inCopyOf<T>(namespace: number, work: () => T): T {
    enterMounts(namespace);
    try {
      copyOwnMounts();
      return work();
    } finally {
      this.home.comeBack();
    }
  }
}

/** Copies of shared mounts would forward each mount and unmount to the host. */
function makeAllPrivate(): void {
  mount('none', '/', '', MS.REC | MS.PRIVATE);
}
