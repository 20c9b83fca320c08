// User namespaces, network namespaces that belong to them, and mounts that show files under their ids. A process with threads
// cannot make or enter a user namespace, so a child of util-linux does that. Only descriptors keep the namespaces alive.
import { once } from 'node:events';
import { closeSync } from 'node:fs';
import { type FileHandle, open, readFile, readlink, writeFile } from 'node:fs/promises';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { assert, SkeinError } from '../../../shared/errors.ts';
import { killWhenAborted } from './child_result.ts';
import { type IdMap, USUAL_IDS } from '../../../shared/system_calls/id_map.ts';
import { check, raw } from '../../../shared/system_calls/libc.ts';
import { attachMount, cloneMount, MOUNT_ATTR, setMountAttributes } from '../mounts/mount.ts';
import { spawnProcess, textOf } from './spawn.ts';

/** The child needs a few milliseconds. */
const CHILD_LIMIT_MS = 30_000;
const ERROR_MAX_BYTES = 1_000;
/** Says that the namespace is there, and ends when skeind does. */
const WAITING = ['sh', '-c', 'echo; read line'];
const ENVIRONMENT = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };

/** From linux/prctl.h and linux/securebits.h. */
const PR_SET_SECUREBITS = 28;
const SECBIT_NO_SETUID_FIXUP = 4;

/** @param options.hasHostRoot the host's root gets the first id after the map. For mounts only: no process may enter it */
export function createUserNamespace(
  clock: Clock,
  { uid, gid, count }: IdMap,
  { hasHostRoot }: { readonly hasHostRoot: boolean },
): Promise<FileHandle> {
  return withChild(clock, 'unshare', ['--user'], async (pid) => {
    const root = hasHostRoot ? `${count} 0 1\n` : '';
    await writeFile(`/proc/${pid}/uid_map`, `0 ${uid} ${count}\n${root}`);
    await writeFile(`/proc/${pid}/gid_map`, `0 ${gid} ${count}\n${root}`);
    return open(`/proc/${pid}/ns/user`);
  });
}

/** The root of the user namespace has its capabilities there: it can bind low ports and mount /sys. */
export function createOwnedNetwork(clock: Clock, owner: FileHandle): Promise<FileHandle> {
  const args = [`--user=${pathForOthers(owner)}`, 'unshare', '--net'];
  return withChild(clock, 'nsenter', args, (pid) => open(`/proc/${pid}/ns/net`));
}

/** Other processes of root can open the namespace there. */
export function pathForOthers(namespace: FileHandle): string {
  return `/proc/${process.pid}/fd/${namespace.fd}`;
}

/** Undefined unless the process runs as a range of other users. @param directory its directory in /proc */
export async function idMapOf(directory: string): Promise<IdMap | undefined> {
  if ((await readlink(`${directory}/ns/user`)) === (await readlink('/proc/self/ns/user'))) {
    return undefined;
  }
  const read = async (name: string) =>
    (await readFile(`${directory}/${name}`, 'utf8')).trim().split(/\s+/).map(Number);
  const [[, uid = 0, count = 0], [, gid = 0]] = await Promise.all([read('uid_map'), read('gid_map')]);
  // A container may make a namespace by itself, with single ids.
  return Math.min(uid, count) < USUAL_IDS ? undefined : { uid, gid, count };
}

/**
 * A bind mount whose files belong to the users of the namespace. On the disk they keep their ids.
 * @throws SkeinError `EINVAL` if the file system cannot do that
 */
export function mountMapped(source: string, target: string, namespace: FileHandle): void {
  const tree = cloneMount(source, { isRecursive: false });
  try {
    setMountAttributes(tree, { set: MOUNT_ATTR.IDMAP, userNamespace: namespace.fd });
    attachMount(tree, target);
  } finally {
    closeSync(tree);
  }
}

/** This thread creates files as the root of the map from now on, and keeps its capabilities. That undoes `dieWithParent`. */
export function createFilesAs({ uid, gid }: IdMap): void {
  check(raw.prctl(PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP), 'prctl', 'keeping capabilities');
  raw.setfsgid(gid);
  raw.setfsuid(uid);
}

function withChild<T>(
  clock: Clock,
  file: string,
  args: readonly string[],
  work: (pid: number) => Promise<T>,
): Promise<T> {
  return withTimeLimit({ clock, limitMs: CHILD_LIMIT_MS }, async (signal) => {
    const child = spawnProcess({
      file,
      args: [...args, ...WAITING],
      env: ENVIRONMENT,
      readFrom: [1, 2],
      writeTo: [0],
    });
    killWhenAborted(child, signal);
    const output = child.pipes.get(1);
    assert(output !== undefined, 'the child has no output');
    const failed = textOf(child.pipes.get(2), ERROR_MAX_BYTES).then((text) => {
      throw new SkeinError('unavailable', 'no-namespace', `cannot make a namespace: ${text.trim()}`);
    });
    try {
      await Promise.race([once(output, 'data'), failed]);
      return await work(child.pid);
    } finally {
      child.kill('SIGKILL');
      for (const pipe of child.pipes.values()) {
        pipe.destroy();
      }
    }
  });
}
