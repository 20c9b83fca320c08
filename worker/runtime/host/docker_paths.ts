// Gives containers that mount Docker's own paths the socket and volumes of this skeind. So /var/run/docker.sock works beside
// a dockerd, and on a machine with several nodes.
import { mkdir, readdir, readlink, stat, symlink, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { HostMount } from '../api.ts';

const SOCKET = 'docker.sock';
/** Where Docker's clients look for the socket. */
export const DOCKER_SOCKET = `/var/run/${SOCKET}`;
/** Where tools look for Docker's volumes and logs. */
export const DOCKER_FOLDER = '/var/lib/docker';
const RUN = '/run';

export interface DockerPathsOptions {
  /** A path of skeind's API socket. */
  readonly socket: string;
  readonly root: string;
  readonly execRoot: string;
  /** Root of the host's file system, for tests. */
  readonly host?: string;
}

export class DockerPaths {
  private readonly options: DockerPathsOptions;
  private readonly run: string;
  private readonly folder: string;

  constructor(options: DockerPathsOptions) {
    this.options = options;
    this.run = join(options.host ?? '/', RUN);
    this.folder = join(options.host ?? '/', DOCKER_FOLDER);
  }

  /** The mounts that take the place of this one. Most paths are not Docker's, and stay as they are. */
  async locate(mount: HostMount): Promise<readonly HostMount[]> {
    const source = resolved(mount.source);
    if (isDockerSocket(source)) {
      return [{ ...mount, source: this.options.socket }];
    }
    if (source === RUN) {
      return await this.runFolder(mount);
    }
    if (source === DOCKER_FOLDER || source.startsWith(`${DOCKER_FOLDER}/`)) {
      return await this.dockerFolder(mount, source.slice(DOCKER_FOLDER.length));
    }
    return [mount];
  }

  /** Whether a container with these mounts sees the logs of this skeind's containers. */
  async showsLogs(mounts: readonly HostMount[]): Promise<boolean> {
    const paths = [DOCKER_FOLDER, `${DOCKER_FOLDER}/containers`];
    return mounts.some(({ source }) => paths.includes(resolved(source))) && !(await hasEntries(this.folder));
  }

  /**
   * The host's /run, if its docker.sock belongs to this skeind. Otherwise a folder with skeind's socket, and with everything
   * else that is in /run now.
   */
  private async runFolder(mount: HostMount): Promise<readonly HostMount[]> {
    const { socket, execRoot } = this.options;
    if (await isSameFile(join(this.run, SOCKET), socket)) {
      return [mount];
    }
    const base = join(execRoot, 'docker-run');
    await mkdir(base, { recursive: true, mode: 0o755 });
    const parts = [{ ...mount, source: socket, target: join(mount.target, SOCKET) }];
    await place(base, SOCKET, false);
    for (const entry of await readdir(this.run, { withFileTypes: true })) {
      const source = join(this.run, entry.name);
      if (entry.isSymbolicLink()) {
        await copyLink(source, join(base, entry.name));
      } else if (entry.name !== SOCKET) {
        await place(base, entry.name, entry.isDirectory());
        parts.push({ ...mount, source, target: join(mount.target, entry.name) });
      }
    }
    return [{ ...mount, source: base }, ...parts];
  }

  /** If a dockerd has data on this host, the container sees that data. */
  private async dockerFolder(mount: HostMount, path: string): Promise<readonly HostMount[]> {
    if (await hasEntries(this.folder)) {
      return [mount];
    }
    const { root } = this.options;
    const volumes = join(root, 'volumes');
    if (path === '/volumes' || path.startsWith('/volumes/')) {
      await mkdir(volumes, { recursive: true, mode: 0o710 });
      return [{ ...mount, source: join(root, path) }];
    }
    const folder = join(root, 'docker');
    for (const directory of [volumes, join(folder, 'volumes'), join(folder, 'containers')]) {
      await mkdir(directory, { recursive: true, mode: 0o710 });
    }
    const whole = { ...mount, source: join(folder, path) };
    return path === ''
      ? [whole, { ...mount, source: volumes, target: join(mount.target, 'volumes') }]
      : [whole];
  }
}

export function isDockerSocket(path: string): boolean {
  return resolved(path) === `${RUN}/${SOCKET}`;
}

function resolved(path: string): string {
  return posix.resolve(path).replace(/^\/var\/run(?=\/|$)/, RUN);
}

/** Whether both paths lead to one inode. */
export async function isSameFile(one: string, other: string): Promise<boolean> {
  const [a, b] = await Promise.all([one, other].map((path) => stat(path).catch(() => undefined)));
  return a !== undefined && b !== undefined && a.ino === b.ino && a.dev === b.dev;
}

async function hasEntries(directory: string): Promise<boolean> {
  try {
    return (await readdir(directory)).length > 0;
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return false;
    }
    throw error;
  }
}

/** Creates a file or directory to mount on. Existing ones stay, because other containers use them. */
async function place(directory: string, name: string, isDirectory: boolean): Promise<void> {
  const path = join(directory, name);
  if (isDirectory) {
    await mkdir(path, { recursive: true, mode: 0o755 });
  } else {
    await writeFile(path, '', { flag: 'a' });
  }
}

async function copyLink(source: string, copy: string): Promise<void> {
  try {
    await symlink(await readlink(source), copy);
  } catch (error) {
    if (!hasErrno(error, 'EEXIST')) {
      throw error;
    }
  }
}
