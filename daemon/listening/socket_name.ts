// One more name for the daemon's socket, such as /var/run/docker.sock. All names lead to one inode, so they live and die
// together. A name that belongs to another program is never taken.
import { link, lstat, mkdir, readFile, readlink, realpath, symlink, unlink } from 'node:fs/promises';
import { createConnection } from 'node:net';
import { dirname } from 'node:path';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { isSameFile } from '../../worker/runtime/host/docker_paths.ts';

/** __SO_ACCEPTCON, as /proc/net/unix writes it. */
const ACCEPTS = '00010000';

/** What was at the path before: nothing, our socket, a socket without a listener, or what is not ours to remove. */
export type Occupant =
  | { readonly kind: 'nothing' | 'ours' | 'dead' }
  /** @field what for a message: "another daemon listens there" */
  | { readonly kind: 'taken'; readonly what: string };

/**
 * Makes `name` lead to the socket, if nothing is there or if nobody listens there any more.
 * @returns what was there before; what is `taken` stays as it is
 */
export async function nameSocket(socket: string, name: string): Promise<Occupant> {
  const occupant = await occupantOf(socket, name);
  if (occupant.kind === 'dead') {
    await unlink(name);
  }
  if (occupant.kind === 'dead' || occupant.kind === 'nothing') {
    await mkdir(dirname(name), { recursive: true, mode: 0o711 });
    await linkTo(socket, name);
  }
  return occupant;
}

async function occupantOf(socket: string, name: string): Promise<Occupant> {
  if (await isSameFile(socket, name)) {
    return { kind: 'ours' };
  }
  try {
    const found = await lstat(name);
    if (found.isSocket()) {
      return (await isDead(name))
        ? { kind: 'dead' }
        : { kind: 'taken', what: 'another daemon listens there' };
    }
    if (found.isSymbolicLink()) {
      const target = await readlink(name);
      // Our own link, from before the socket was made anew.
      return target === socket ? { kind: 'dead' } : { kind: 'taken', what: `it is a link to ${target}` };
    }
    return { kind: 'taken', what: found.isDirectory() ? 'it is a folder' : 'it is no socket' };
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return { kind: 'nothing' };
    }
    throw error;
  }
}

/** True only if the kernel says that nobody listens: a socket with a full backlog is alive. */
async function isDead(path: string): Promise<boolean> {
  // A connection would make systemd start a dockerd that only waits for one.
  if (await isListed(await realpath(path))) {
    return false;
  }
  return new Promise((resolve) => {
    const connection = createConnection(path);
    connection.once('connect', () => {
      connection.destroy();
      resolve(false);
    });
    connection.once('error', (error) => resolve(hasErrno(error, 'ECONNREFUSED')));
  });
}

/** Whether the kernel's table has a listening socket of this name. The table lacks those of other network namespaces. */
async function isListed(path: string): Promise<boolean> {
  const lines = (await readFile('/proc/net/unix', 'utf8')).split('\n');
  return lines.some((line) => {
    const [, , , flags, , , , name] = line.split(' ').filter((column) => column !== '');
    return flags === ACCEPTS && name === path;
  });
}

async function linkTo(socket: string, name: string): Promise<void> {
  try {
    await link(socket, name);
  } catch (error) {
    if (!hasErrno(error, 'EXDEV')) {
      throw error;
    }
    // Another file system has no second name for an inode. A container that mounts the link gets the socket all the same.
    await symlink(socket, name);
  }
}
