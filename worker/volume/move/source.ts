// The steps of the node that a volume leaves. They only read it. `MoveSteps` says what each is for.
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { poll } from '../../../shared/async/poll.ts';
import { shortId } from '../../../shared/formats/units.ts';
import { isContainerId } from '../../../shared/ids.ts';
import type { Offer, Pass, Round } from '../../../shared/protocol/move_steps.ts';
import { syncFileSystem } from '../../../shared/system_calls/files.ts';
import { RECEIPT_FILE } from '../shipped/receive.ts';
import { runTool } from '../tool.ts';
import { moveRefused } from './errors.ts';
import type { Grants } from './grants.ts';
import { usedBytes, WALK_MS } from './room.ts';
import { changedAfter, requireRsync, send } from './rsync.ts';
import type { StagingDependencies } from './staging.ts';

/** A task that has ended releases its volumes within this time. */
const RELEASE_WAIT = { everyMs: 20, limitMs: 15_000 };
/** The times of files lag behind the clock by up to one tick of the kernel. */
const TICK_MS = 20;

export function holderOf({ id }: Round): string {
  return `move ${id}`;
}

export class MoveSource {
  private readonly dependencies: StagingDependencies;
  private readonly grants: Grants;

  constructor(dependencies: StagingDependencies, grants: Grants) {
    this.dependencies = dependencies;
    this.grants = grants;
  }

  async offer(round: Round, asked: AbortSignal): Promise<Offer> {
    const { clock, volumes } = this.dependencies;
    this.grants.begin(round, 'source');
    return this.grants.run(round, 'source', asked, async (signal) => {
      await requireRsync();
      // Otherwise a prune would take them while their tasks are stopped.
      for (const name of round.names) {
        volumes.hold(name, holderOf(round));
      }
      await volumes.sideWork.claim(round.names, holderOf(round));
      refuseUsers(this.users(round).filter(isContainerId));
      const found = await Promise.all(round.names.map((name) => volumes.inspect(name)));
      const folders = found.map(({ mountpoint }) => mountpoint);
      return {
        volumes: found.map(({ name, labels, options, createdAt }) => ({ name, labels, options, createdAt })),
        shipped: found
          .filter(({ mountpoint }) => existsSync(join(mountpoint, '..', RECEIPT_FILE)))
          .map(({ name }) => name),
        bytes: await usedBytes(clock, ['--apparent-size', ...folders], signal),
        diskBytes: await usedBytes(clock, folders, signal),
      };
    });
  }

  mark(round: Round, isFinal: boolean, asked: AbortSignal): Promise<number> {
    const { clock } = this.dependencies;
    return this.grants.run(round, 'source', asked, async (signal) => {
      refuseUsers(this.users(round).filter(isContainerId));
      if (isFinal) {
        await poll({ clock, signal, ...RELEASE_WAIT }, () => this.users(round).length === 0 || undefined);
        refuseUsers(this.users(round));
      }
      const time = clock.now() + 1;
      await clock.sleep(TICK_MS, signal);
      // A write through mmap changes the file's time only if its page was clean.
      for (const path of isFinal ? [] : await this.folders(round)) {
        const folder = await open(path);
        await syncFileSystem(folder.fd).finally(() => folder.close());
      }
      return time;
    });
  }

  send(round: Round, pass: Pass, asked: AbortSignal): Promise<boolean> {
    const { clock, volumes } = this.dependencies;
    return this.grants.run(round, 'source', asked, async (signal) => {
      const { mountpoint: folder } = await volumes.inspect(pass.name);
      return send({ clock, folder, stream: this.grants.streamFor(round, pass.name), signal }, pass);
    });
  }

  async confirm(round: Round, since: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.dependencies;
    // A time far ahead comes from a clock that was wrong.
    const test = [...changedAfter(since), '!', ...changedAfter(clock.now() + WALK_MS)];
    const find = ['find', ...(await this.folders(round)), ...test, '-print', '-quit'] as const;
    const changed = await runTool(clock, find, { timeoutMs: WALK_MS, signal });
    refuseUsers(this.users(round));
    if (changed !== '') {
      throw moveRefused(
        `${changed.trim()} changed while the services were stopped: end the program that writes it`,
      );
    }
  }

  private users({ names }: Round): readonly string[] {
    return names.flatMap((name) => this.dependencies.volumes.runningOn(name));
  }

  private folders({ names }: Round): Promise<readonly string[]> {
    return Promise.all(names.map(async (name) => (await this.dependencies.volumes.inspect(name)).mountpoint));
  }
}

export function refuseUsers([container]: readonly string[]): void {
  if (container !== undefined) {
    throw moveRefused(`container ${shortId(container)} uses the volume: stop it first`);
  }
}
