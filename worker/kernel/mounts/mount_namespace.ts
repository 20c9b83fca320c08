// Enters and copies mount namespaces. All calls change the calling thread only.
import { closeSync, constants, openSync } from 'node:fs';
import { check, raw } from '../../../shared/system_calls/libc.ts';
import { MS, mount } from './mount.ts';
import { O_PATH } from '../../../shared/system_calls/open_file.ts';

/** From linux/sched.h. */
const CLONE_FS = 0x200;
const CLONE_NEWNS = 0x20000;

/** The caller must close the descriptor. */
export function openOwnMounts(): number {
  return openSync('/proc/thread-self/ns/mnt', 'r');
}

/** The root and the working directory become the root of the namespace. @param namespace a descriptor of it */
export function enterMounts(namespace: number): void {
  // The kernel lets a thread enter another namespace only if it shares its root and working directory with none.
  check(raw.unshare(CLONE_FS), 'unshare', 'root directory');
  check(raw.setns(namespace, CLONE_NEWNS), 'setns', 'mount namespace');
}

/** Enters a copy of the current mount namespace. Its shared mounts still forward changes to the original. */
export function copyOwnMounts(): void {
  check(raw.unshare(CLONE_NEWNS), 'unshare', 'mount namespace');
}

/** For helper processes: the root directory of a mount namespace, with everything that is mounted there. */
export function openRootOf(namespace: number): number {
  const home = openOwnMounts();
  try {
    enterMounts(namespace);
    try {
      return openSync('/', O_PATH | constants.O_DIRECTORY);
    } finally {
      enterMounts(home);
    }
  } finally {
    closeSync(home);
  }
}

/** What the thread mounts from now on ends with the last user of the new namespace, even if that is killed. */
export function enterOwnMounts(): void {
  copyOwnMounts();
  // File systems that this host unmounts go here too. Mounts that are made here stay here.
  mount('none', '/', '', MS.REC | MS.SLAVE);
}

/** The mount namespace, root and working directory that the calling thread has when it makes this object. */
export class MountView {
  readonly namespace = openOwnMounts();
  private readonly root = openSync('/', O_PATH);
  private readonly workingDirectory = openSync('.', O_PATH);

  /** Runs synchronous work that enters another namespace, and brings the thread back. */
  static andBack<T>(work: () => T): T {
    const home = new MountView();
    try {
      return work();
    } finally {
      home.comeBack();
      home.close();
    }
  }

  /** Runs synchronous work with these mounts. */
  visit<T>(work: () => T): T {
    return MountView.andBack(() => {
      this.enter();
      return work();
    });
  }

  /** If the thread cannot return, the process ends, because all later work would see the wrong files. */
  comeBack(): void {
    try {
      this.enter();
    } catch {
      process.stderr.write('skeind: cannot return to its own mount namespace; stopping\n');
      process.abort();
    }
  }

  close(): void {
    [this.namespace, this.root, this.workingDirectory].forEach(closeSync);
  }

  private enter(): void {
    enterMounts(this.namespace);
    check(raw.fchdir(this.root), 'fchdir', 'root directory');
    check(raw.chroot('.'), 'chroot', 'root directory');
    // After a failure the thread stays in the root directory, which is as good for absolute paths.
    raw.fchdir(this.workingDirectory);
  }
}
