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

/** For helper processes: what they mount from now on ends with them, even if they are killed. */
export function enterOwnMounts(): void {
  copyOwnMounts();
  // File systems that this host unmounts go here too. Mounts that are made here stay here.
  mount('none', '/', '', MS.REC | MS.SLAVE);
}
