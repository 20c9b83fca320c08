// A small process that keeps the API's listening socket open while no skeind runs. A container that mounted the socket
// has its inode, and an inode that was closed never listens again. The next skeind takes the descriptor by pidfd_getfd(2).
import { readFile, stat, writeFile } from 'node:fs/promises';
import { closeSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import { takeDescriptor } from '../../worker/kernel/process/descriptor.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { type SpawnedProcess, spawnProcess } from '../../worker/kernel/process/spawn.ts';
import {
  identifyProcess,
  isAlive,
  type ProcessIdentity,
  signalProcess,
} from '../../worker/runtime/host/process_identity.ts';

/** The managers replace the node's tasks after the same time, so a longer absence is no restart. */
const RESTART_LIMIT_S = 15;
/** Pause before a killed holder is replaced, so that a holder that always fails makes no tight loop. */
const PAUSE_MS = 1_000;
/** A holder ends as soon as it is asked to. */
const END_LIMIT_MS = 2_000;
const END_POLL_MS = 5;
const SOCKET_FD = 3;
const SIGTERM = 15;
const RECORD = 'api.holder';

/**
 * Arguments: seconds, device and inode, the socket's file, its other names. It runs in the exec-root.
 * The read ends when skeind does, however that happens. If no other skeind comes in time, nobody can be served: the names
 * go, so that clients fail at once. The socket itself stays as long as a container lives that may have mounted it.
 */
const SCRIPT = `
trap '' HUP INT QUIT
seconds=$1 inode=$2 socket=$3
shift 3
pause() { sleep "$1" 3<&- & wait $!; }
drop() { [ "$(stat -Lc %d:%i "$1" 2>/dev/null)" != "$inode" ] || rm -f "$1"; }
containers() {
  for file in containers/*/conmon.pid; do
    read -r pid <"$file"
    read -r name <"/proc/$pid/comm" && [ "$name" = conmon ] && return 0
  done 2>/dev/null
  return 1
}
read -r _
trap 'kill $! 2>/dev/null; exit 0' TERM
pause "$seconds"
for name; do drop "$name"; done
while containers; do pause 5; done
drop "$socket"
! grep -qsF " $inode" ${RECORD} || rm -f ${RECORD}
`;

export interface SocketHolderOptions {
  /** The daemon's exec-root. */
  readonly directory: string;
  /** The socket's own file there. */
  readonly socket: string;
  /** How long its names stay when skeind has ended. */
  readonly restartLimitS?: number;
}

export class SocketHolder {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly options: SocketHolderOptions;
  private process: SpawnedProcess | undefined;
  private restart: Timer | undefined;

  constructor(dependencies: { readonly clock: Clock; readonly log: Logger }, options: SocketHolderOptions) {
    this.clock = dependencies.clock;
    this.log = dependencies.log;
    this.options = options;
  }

  /** The listening descriptor that the last daemon left behind, if it still belongs to the socket's file. */
  async takeOver(): Promise<number | undefined> {
    const record = await this.readRecord();
    if (record === undefined || !(await isAlive(record))) {
      return undefined;
    }
    let descriptor: number | undefined;
    try {
      descriptor = takeDescriptor(record.pid, SOCKET_FD);
    } catch (error) {
      this.log.warn(
        { reason: errorMessage(error) },
        'the API socket of the last daemon cannot be taken over',
      );
    }
    // The holder has ended and can no longer remove the file, so the check is safe now.
    await this.end(record);
    if (descriptor !== undefined && (await this.inode()) !== record.inode) {
      closeSync(descriptor);
      return undefined;
    }
    return descriptor;
  }

  /**
   * Starts the process, and another one whenever it is killed.
   * @param names further paths of the socket, which go when no skeind has come in time
   */
  async hold(descriptor: number, names: readonly string[]): Promise<void> {
    try {
      await this.startProcess(descriptor, names);
    } catch (error) {
      this.log.warn({ reason: errorMessage(error) }, 'nothing keeps the API socket while skeind restarts');
    }
  }

  /** Leaves the socket to the holder, until the next daemon takes it. */
  stop(): void {
    const ended = this.process;
    this.process = undefined;
    this.restart?.cancel();
    ended?.pipes.get(0)?.destroy();
  }

  private async startProcess(descriptor: number, names: readonly string[]): Promise<void> {
    const { directory, socket, restartLimitS = RESTART_LIMIT_S } = this.options;
    const inode = await this.inode();
    const child = spawnProcess({
      file: '/bin/sh',
      args: ['-c', SCRIPT, 'skein-socket-holder', String(restartLimitS), inode, socket, ...names],
      env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
      cwd: directory,
      writeTo: [0],
      give: new Map([[SOCKET_FD, descriptor]]),
    });
    this.process = child;
    // Nothing is ever written: the pipe's end tells the holder that this process is gone.
    child.pipes
      .get(0)
      ?.on('error', () => undefined)
      .unref();
    void child.exited.then(() => {
      if (this.process === child) {
        this.log.warn({ pid: child.pid }, 'the holder of the API socket was killed; starting another');
        this.restart = this.clock.after(PAUSE_MS, () => void this.hold(descriptor, names));
      }
    });
    const { startTicks = 0 } = (await identifyProcess(child.pid)) ?? {};
    await writeFile(join(directory, RECORD), `${child.pid} ${startTicks} ${inode}\n`, { mode: 0o600 });
  }

  private async end(holder: ProcessIdentity): Promise<void> {
    await signalProcess(holder, SIGTERM);
    const limit = this.clock.monotonic() + END_LIMIT_MS;
    while ((await isAlive(holder)) && this.clock.monotonic() < limit) {
      await this.clock.sleep(END_POLL_MS);
    }
  }

  /** Device and inode of the socket's file; empty when it is gone. */
  private async inode(): Promise<string> {
    const found = await stat(join(this.options.directory, this.options.socket)).catch(() => undefined);
    return found === undefined ? '' : `${found.dev}:${found.ino}`;
  }

  private async readRecord(): Promise<HolderRecord | undefined> {
    try {
      return parseRecord(await readFile(join(this.options.directory, RECORD), 'utf8'));
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) {
        return undefined;
      }
      throw error;
    }
  }
}

interface HolderRecord extends ProcessIdentity {
  readonly inode: string;
}

/** Undefined for a record that was cut off while it was written. */
function parseRecord(text: string): HolderRecord | undefined {
  const [, pid, startTicks, inode] = /^(\d+) (\d+) (\d+:\d+)\n$/.exec(text) ?? [];
  return inode === undefined ? undefined : { pid: Number(pid), startTicks: Number(startTicks), inode };
}
