// The steps of the node that gets a volume. `MoveSteps` says what each is for.
import { access, lstat, mkdtemp, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import { isSystemPath } from '../../../shared/model/volumes/storage.ts';
import type { Offer, Pass, Round } from '../../../shared/protocol/move_steps.ts';
import { RECEIPT_FILE } from '../shipped/receive.ts';
import { moveInterrupted, moveRefused } from './errors.ts';
import type { Grants } from './grants.ts';
import { requireRoom, usedBytes, watchRoom } from './room.ts';
import { receive, requireRsync } from './rsync.ts';
import { holderOf, refuseUsers } from './source.ts';
import { Staging, type StagingDependencies } from './staging.ts';

/** skeind shows containers its own files there. */
const DOCKER_FOLDER = '/var/lib/docker';

export class MoveTarget {
  private readonly dependencies: StagingDependencies;
  private readonly grants: Grants;

  constructor(dependencies: StagingDependencies, grants: Grants) {
    this.dependencies = dependencies;
    this.grants = grants;
  }

  async accept(round: Round, offer: Offer, paths: readonly string[], asked: AbortSignal): Promise<void> {
    const { clock, volumes } = this.dependencies;
    const staging = new Staging(this.dependencies, round.id);
    this.grants.begin(round, 'target');
    return this.grants.run(round, 'target', asked, async (signal) => {
      await requireRsync();
      refuseUsers(round.names.flatMap((name) => volumes.runningOn(name)));
      for (const path of paths.filter((one) => !isSystemPath(one) && !one.startsWith(DOCKER_FOLDER))) {
        await access(path).catch(() =>
          Promise.reject(moveRefused(`a service binds ${path}, which is missing: copy it first`)),
        );
      }
      await staging.open(round.round);
      await requireRoom(
        staging.directory,
        offer.diskBytes - (await usedBytes(clock, [staging.directory], signal)),
      );
      for (const volume of offer.volumes) {
        await staging.prepare(volume);
      }
    });
  }

  receive(
    round: Round,
    { name, isReceipt }: Pick<Pass, 'name' | 'isReceipt'>,
    asked: AbortSignal,
  ): Promise<void> {
    const { clock } = this.dependencies;
    const staging = new Staging(this.dependencies, round.id);
    return this.grants.run(round, 'target', asked, (signal) =>
      staging.fill(name, async (data, lock) => {
        const stream = this.grants.streamFor(round, name);
        const ending = new ChildAbort(signal);
        watchRoom(clock, staging.directory, ending.signal).catch((error: unknown) => ending.abort(error));
        const config = join(staging.directory, '.rsyncd.conf');
        const into = (folder: string) =>
          receive({ clock, folder, stream, signal: ending.signal }, config, lock);
        await (isReceipt ? takeReceipt(dirname(data), into) : into(data)).finally(() => ending.abort());
      }),
    );
  }

  flush(round: Round, isFinal: boolean, asked: AbortSignal): Promise<void> {
    const staging = new Staging(this.dependencies, round.id);
    return this.grants.run(round, 'target', asked, () =>
      isFinal ? staging.seal(round.round) : staging.flush(),
    );
  }

  install(round: Round): Promise<readonly string[]> {
    return this.grants.inTurn(round.id, async () => {
      const setAside: string[] = [];
      for (const name of round.names) {
        setAside.push(await new Staging(this.dependencies, round.id).install(name, round.round));
        this.dependencies.volumes.hold(name, holderOf(round));
      }
      return setAside.filter((name) => name !== '');
    });
  }
}

/** The receipt comes through a folder of its own, so that the source cannot reach the volume's record. */
async function takeReceipt(volume: string, into: (folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(volume, '..', '.receipt-'));
  await into(folder);
  const receipt = join(folder, RECEIPT_FILE);
  if (!(await lstat(receipt).catch(() => undefined))?.isFile()) {
    throw moveInterrupted('the receipt of the shipped files did not arrive');
  }
  await rename(receipt, join(volume, RECEIPT_FILE));
}
