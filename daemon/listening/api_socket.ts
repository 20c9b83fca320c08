// The unix socket of the API. It outlives this process, because containers mount it (Traefik, Portainer). systemd
// keeps it open if a socket unit passes it, otherwise a holder process does. All its paths are names of one inode.
import { chmod, chown, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, readableMessage, SkeinError } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import { canTakeDescriptors } from '../../worker/kernel/process/descriptor.ts';
import { listenUnix } from '../../worker/kernel/sockets/unix_socket.ts';
import { isSameFile } from '../../worker/runtime/host/docker_paths.ts';
import { passedSockets } from './passed_sockets.ts';
import { SocketHolder } from './socket_holder.ts';
import { nameSocket } from './socket_name.ts';

/** The socket's own file in the exec-root; the other paths are further names of it. */
const FILE = 'api.sock';
/** Lists those paths for the next daemon. */
const NAMES = 'api.names';
const MODE = 0o660;

export interface ApiSocketOptions {
  readonly execRoot: string;
  /** Paths where clients were told to find it. @see nameSocket */
  readonly paths: readonly string[];
  /** Docker's path, taken only if no other daemon has it. */
  readonly dockerPath: string | undefined;
  /** Group that may connect besides root. */
  readonly groupId: number | undefined;
  /** @see SocketHolderOptions */
  readonly restartLimitS?: number;
}

export class ApiSocket implements Startable {
  private readonly log: Logger;
  private readonly options: ApiSocketOptions;
  private readonly holder: SocketHolder;
  private readonly file: string;
  /** Listening sockets, for a server that owns them. More than one if containers still have an older one. */
  descriptors: readonly number[] = [];
  /** A path that leads to the socket as long as it lives. */
  path = '';

  constructor(dependencies: { readonly clock: Clock; readonly log: Logger }, options: ApiSocketOptions) {
    this.log = dependencies.log;
    this.options = options;
    this.file = join(options.execRoot, FILE);
    const { execRoot: directory, restartLimitS } = options;
    this.holder = new SocketHolder(dependencies, {
      directory,
      socket: FILE,
      ...(restartLimitS !== undefined && { restartLimitS }),
    });
  }

  /** From now on connections wait for the server. @throws SkeinError `cannot-listen`, `bad-socket-unit` */
  async start(): Promise<void> {
    const { paths, dockerPath } = this.options;
    const passed = passedSockets(process.env, process.pid);
    const kept = await this.holder.takeOver();
    const own = kept ?? (passed.length === 0 ? await this.create() : undefined);
    // Where a socket unit is new, containers still have the older socket: both are served until the machine restarts.
    this.descriptors = [...(own === undefined ? [] : [own]), ...passed.map(({ descriptor }) => descriptor)];
    this.path = own === undefined ? (passed[0]?.path ?? '') : this.file;
    await this.giveToGroup([...passed.map(({ path }) => path), ...(own === undefined ? [] : [this.file])]);
    if (own !== undefined && canTakeDescriptors()) {
      await this.holder.hold(own, this.names());
    }
    await this.dropOldNames(passed.map(({ path }) => path));
    try {
      for (const path of paths.filter((one) => !passed.some((socket) => socket.path === one))) {
        await this.publish(path);
      }
    } catch (error) {
      await this.stop();
      throw error;
    }
    if (dockerPath !== undefined) {
      await this.publishForDocker(dockerPath);
    }
  }

  /** The socket stays open for the next daemon if systemd or a holder keeps it. Otherwise its names must go. */
  async stop(): Promise<void> {
    this.holder.stop();
    if (this.path === this.file && !canTakeDescriptors()) {
      await this.unname(this.names());
      await rm(this.file, { force: true });
    }
  }

  /** The last daemon may have had other flags, and its paths would lead here for as long as the socket lives. */
  private async dropOldNames(passed: readonly string[]): Promise<void> {
    const list = join(this.options.execRoot, NAMES);
    const before = (await readFile(list, 'utf8').catch(() => '')).split('\n');
    const names = this.names();
    await this.unname(before.filter((name) => name !== '' && ![...names, ...passed].includes(name)));
    await writeFile(list, names.join('\n'), { mode: 0o600 });
  }

  private async unname(names: readonly string[]): Promise<void> {
    for (const name of names) {
      if (await isSameFile(name, this.path)) {
        await rm(name, { force: true });
      }
    }
  }

  private names(): readonly string[] {
    const { paths, dockerPath } = this.options;
    return dockerPath === undefined ? paths : [...paths, dockerPath];
  }

  private async create(): Promise<number> {
    // Only this daemon uses the exec-root, so a file there belongs to a daemon that has ended.
    await rm(this.file, { force: true });
    return listenUnix(this.file);
  }

  /** A group that a socket unit chose stays. */
  private async giveToGroup(sockets: readonly string[]): Promise<void> {
    const { groupId = 0 } = this.options;
    for (const socket of sockets) {
      const { uid, gid } = await stat(socket);
      if (gid === 0 || socket === this.file) {
        await chown(socket, uid, groupId);
      }
    }
    if (sockets.includes(this.file)) {
      await chmod(this.file, MODE);
    }
  }

  private async publish(path: string): Promise<void> {
    const occupant = await nameSocket(this.path, path).catch((error: unknown) => {
      throw cannotListen('unavailable', path, readableMessage(error));
    });
    if (occupant.kind === 'taken') {
      throw cannotListen('conflict', path, `${occupant.what}. Free the path, or choose another -H`);
    }
  }

  /** The docker command finds skeind where no dockerd runs. This is a convenience: without it skeind runs on. */
  private async publishForDocker(path: string): Promise<void> {
    try {
      const occupant = await nameSocket(this.path, path);
      if (occupant.kind === 'taken') {
        this.log.warn(
          { path, reason: occupant.what },
          'the docker command does not find skeind here: set DOCKER_HOST, or free the path and restart skeind',
        );
      } else if (occupant.kind === 'dead') {
        this.log.info({ path }, 'took over a Docker socket where nobody listened');
      }
    } catch (error) {
      this.log.warn({ path, reason: errorMessage(error) }, 'the docker command does not find skeind here');
    }
  }
}

function cannotListen(kind: 'unavailable' | 'conflict', path: string, reason: string): SkeinError {
  return new SkeinError(kind, 'cannot-listen', `cannot listen on unix://${path}: ${reason}`);
}
