// Mounts and unmounts the file systems of volumes. tmpfs and bind mounts are quick, so skeind makes them itself. All others may
// wait for a disk or server. A helper process with a time limit mounts those.
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import type { VolumeFileSystem } from '../../shared/model/volumes/volume_options.ts';
import { Semaphore } from '../../shared/async/semaphore.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { killWhenAborted } from '../kernel/process/child_result.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { mountFileSystem } from '../kernel/files/file_system.ts';
import { MNT, MS, mount, unmountAside } from '../kernel/mounts/mount.ts';
import { mountedOf } from '../kernel/mounts/mount_table.ts';
import { spawnProcess, textOf } from '../kernel/process/spawn.ts';
import { mountFailed, mountFailure, mountTimedOut } from './errors.ts';
import type { MountAnswer, MountRequest } from './mount_request.ts';

/** A server answers within milliseconds, or seconds if it is busy. The kernel itself would wait for minutes. */
const LIMIT_MS = 30_000;
/** Each is a Node process of about 40 MB. There must be enough for mounts that do not wait for dead servers. */
const PROCESSES_MAX = 16;
/** One line with an error message. */
const ANSWER_MAX_BYTES = 64 * 1024;
const BIND_FLAGS: Readonly<Record<string, number>> = {
  ro: MS.RDONLY,
  nosuid: MS.NOSUID,
  nodev: MS.NODEV,
  noexec: MS.NOEXEC,
  noatime: MS.NOATIME,
  nodiratime: MS.NODIRATIME,
  strictatime: MS.STRICTATIME,
};

export class Mounter {
  private readonly clock: Clock;
  private readonly processes = new Semaphore(PROCESSES_MAX);

  constructor(dependencies: { readonly clock: Clock }) {
    this.clock = dependencies.clock;
  }

  /**
   * Mounts it unless it is mounted already.
   * @throws SkeinError `mount-failed`, `mount-timeout`: both name the server or device, and no password
   */
  async mount(fileSystem: VolumeFileSystem, target: string): Promise<void> {
    if (!isQuick(fileSystem)) {
      await this.inProcess(fileSystem, { action: 'mount', parent: process.pid, target, fileSystem });
      return;
    }
    if ((await mountedOf([target])).has(target)) {
      return;
    }
    try {
      await mountHere(fileSystem, target);
    } catch (error) {
      throw mountFailed(fileSystem, mountFailure(error));
    }
  }

  /** Detaches the file system. Containers that still use it keep it. @throws the errors of `mount` */
  async unmount(fileSystem: VolumeFileSystem, target: string): Promise<void> {
    if (!isQuick(fileSystem)) {
      await this.inProcess(fileSystem, { action: 'unmount', parent: process.pid, target });
      return;
    }
    try {
      await unmountAside(target, MNT.DETACH | MNT.UMOUNT_NOFOLLOW);
    } catch (error) {
      if (!hasErrno(error, 'EINVAL', 'ENOENT')) {
        throw error;
      }
    }
  }

  private async inProcess(fileSystem: VolumeFileSystem, request: MountRequest): Promise<void> {
    const answer = await this.processes.run(() => this.ask(request));
    if (answer === undefined) {
      throw mountTimedOut(fileSystem, LIMIT_MS);
    }
    if (answer.kind === 'failed') {
      throw mountFailed(fileSystem, answer);
    }
  }

  /** @returns undefined when there was no answer in time */
  private async ask(request: MountRequest): Promise<MountAnswer | undefined> {
    const child = spawnProcess({
      file: process.execPath,
      args: [join(import.meta.dirname, 'mount_process.js')],
      env: { PATH: process.env['PATH'] ?? '' },
      readFrom: [1, 2],
      writeTo: [0],
    });
    return withTimeLimit({ clock: this.clock, limitMs: LIMIT_MS }, async (signal) => {
      killWhenAborted(child, signal);
      const input = child.pipes.get(0);
      input?.on('error', () => undefined);
      // Options may hold a password. They go by the pipe, because every user can read a process's arguments.
      input?.end(JSON.stringify(request));
      const texts = [1, 2].map((from) => textOf(child.pipes.get(from), ANSWER_MAX_BYTES));
      try {
        // Not its exit: a process that waits in the kernel does not end by SIGKILL.
        const [line = '', problem = ''] = await Promise.all(texts);
        return line === '' ? { kind: 'failed', code: '', words: problem, address: '' } : JSON.parse(line);
      } catch (error) {
        if (signal.aborted) {
          return undefined;
        }
        throw error;
      }
    });
  }
}

function isQuick({ type }: VolumeFileSystem): boolean {
  return type === 'tmpfs' || type === 'bind';
}

async function mountHere({ type, device, flags, data }: VolumeFileSystem, target: string): Promise<void> {
  if (type !== 'bind') {
    mountFileSystem({ type, source: device, target, flags, data });
    return;
  }
  // Wakes a sleeping disk first, without blocking this thread. After that the mount is quick.
  await stat(device);
  const recursive = flags.includes('rbind') ? MS.REC : 0;
  mount(device, target, '', MS.BIND | recursive);
  const restrictions = flags.reduce((bits, flag) => bits | (BIND_FLAGS[flag] ?? 0), 0);
  if (restrictions !== 0) {
    mount('', target, '', MS.BIND | MS.REMOUNT | restrictions);
  }
}
