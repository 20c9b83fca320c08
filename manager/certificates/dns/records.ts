// Puts the TXT records of challenges into the DNS, and takes them out. A record is in the store for as long as it may be
// in the DNS. `example.com` and `*.example.com` share a name, and take turns, because many hooks keep or remove one name's
// records as a whole.
import type { DnsSettings } from '../../../shared/api/https_labels.ts';
import { poll } from '../../../shared/async/poll.ts';
import { WorkQueue } from '../../../shared/async/work_queue.ts';
import { errorMessage } from '../../../shared/errors.ts';
import { type ChallengeRecord, ISSUERS_ID } from '../../../shared/model/certificate.ts';
import { same } from '../../../shared/model/same.ts';
import type { ReadView } from '../../store/api.ts';
import type { DueLoopDependencies } from '../../store/loops/due_loop.ts';
import { OrderError } from '../errors.ts';
import type { NameServers, RunHook } from './api.ts';

/** The slowest providers publish every few minutes. */
const ARRIVAL = { everyMs: 2_000, limitMs: 600_000 };
/** The wait instead, if a firewall keeps the leader from the zone's servers. */
const BLIND_WAIT_MS = 60_000;
/** Longer than three other orders can have the name. */
const TURN = { everyMs: 250, limitMs: 7_200_000 };
const REMOVAL = { tries: 3, pauseMs: 5_000 };

export interface RecordsDependencies extends DueLoopDependencies {
  readonly runHook: RunHook;
  readonly nameServers: NameServers;
}

export interface RecordWaits {
  /** How long the CA remembers the record of the order that had the name before. */
  readonly cacheMs: number;
  /** How long the name servers must show the record before the CA is asked. */
  readonly spreadMs: number;
}

export function recordOf(view: ReadView, host: string): ChallengeRecord | undefined {
  return view.get('issuers', ISSUERS_ID)?.records?.find((record) => record.host === host);
}

export class ChallengeRecords {
  private readonly dependencies: RecordsDependencies;
  /** One hook at a time, because some read a whole zone and write it back. */
  private readonly hooks = new WorkQueue();

  constructor(dependencies: RecordsDependencies) {
    this.dependencies = dependencies;
  }

  /** Resolves when the CA can be asked. `withdraw` must follow, also after a failure. */
  async publish(
    host: string,
    value: string,
    settings: DnsSettings,
    { cacheMs, spreadMs }: RecordWaits,
    signal: AbortSignal,
  ): Promise<void> {
    const { store, clock, nameServers } = this.dependencies;
    const record = { host, name: await nameServers.recordName(host, settings, signal), value };
    if (same(recordOf(store.view, host), record)) {
      // An earlier leader has stored it, and may have run the hook.
      if ((await nameServers.look(record, settings, signal)) === 'shown') {
        await this.awaitArrival(record, settings, spreadMs, signal);
        return;
      }
    } else {
      await this.withdraw(host, settings, signal);
      if (!(await this.claim(record, signal))) {
        await this.awaitTurn(record, signal);
        await clock.sleep(cacheMs, signal);
      }
    }
    await this.runHook('present', record, settings, signal);
    await this.awaitArrival(record, settings, spreadMs, signal);
  }

  /** A record that cannot be removed is logged and forgotten, because it does no harm. */
  async withdraw(host: string, settings: DnsSettings | undefined, signal: AbortSignal): Promise<void> {
    const { store, log } = this.dependencies;
    const record = recordOf(store.view, host);
    if (record === undefined) {
      return;
    }
    const problem = settings ? await this.remove(record, settings, signal) : 'no DNS hook is set up';
    if (problem !== undefined) {
      log.warn({ name: record.name, error: problem }, 'a TXT record may be left: remove it by hand');
    }
    await this.change(signal, (records) => records.filter((one) => one.host !== host));
  }

  /** @returns the last problem, if no try has succeeded */
  private async remove(
    record: ChallengeRecord,
    settings: DnsSettings,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { clock, nameServers } = this.dependencies;
    for (let tries = 1; ; tries += 1) {
      try {
        await this.runHook('cleanup', record, settings, signal);
        return undefined;
      } catch (error) {
        signal.throwIfAborted();
        // Many hooks fail for a record that was never set.
        const sighting = await nameServers.look(record, settings, signal);
        if (sighting !== 'shown' || tries === REMOVAL.tries) {
          return sighting === 'missing' ? undefined : errorMessage(error);
        }
      }
      await clock.sleep(REMOVAL.pauseMs, signal);
    }
  }

  private runHook(...call: Parameters<RunHook>): Promise<void> {
    return this.hooks.run(() => {
      call[3].throwIfAborted();
      return this.dependencies.runHook(...call);
    });
  }

  private claim(record: ChallengeRecord, signal: AbortSignal): Promise<boolean> {
    return this.change(signal, (records) =>
      records.some(({ name }) => name === record.name) ? undefined : [...records, record],
    );
  }

  private async awaitTurn(record: ChallengeRecord, signal: AbortSignal): Promise<void> {
    const { clock } = this.dependencies;
    if (
      !(await poll({ clock, signal, ...TURN }, async () => (await this.claim(record, signal)) || undefined))
    ) {
      throw new OrderError('unavailable', `other orders keep ${record.name} busy`);
    }
  }

  private async awaitArrival(
    record: ChallengeRecord,
    settings: DnsSettings,
    spreadMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, nameServers } = this.dependencies;
    const blindMs = Math.max(BLIND_WAIT_MS, spreadMs);
    const limitMs = ARRIVAL.limitMs + spreadMs;
    let missedAt = clock.monotonic();
    let shownAt: number | undefined;
    const hasArrived = await poll({ clock, signal, ...ARRIVAL, limitMs }, async () => {
      const sighting = await nameServers.look(record, settings, signal);
      const now = clock.monotonic();
      if (sighting === 'missing') {
        // One address may lead to several machines, so a record that has shown can be missing again.
        missedAt = now;
        shownAt = undefined;
      } else if (sighting === 'shown') {
        shownAt ??= now;
      }
      return now >= (shownAt === undefined ? missedAt + blindMs : shownAt + spreadMs) || undefined;
    });
    if (!hasArrived) {
      throw new OrderError(
        'unavailable',
        `the name servers do not show the TXT record ${record.name} after ${Math.floor(limitMs / 60_000)} minutes: check that the hook changes the public zone. If the managers see a private zone, give --acme-dns-resolver`,
      );
    }
  }

  /** @returns whether there was a change */
  private change(
    signal: AbortSignal,
    change: (records: readonly ChallengeRecord[]) => readonly ChallengeRecord[] | undefined,
  ): Promise<boolean> {
    return this.dependencies.store.update((tx) => {
      signal.throwIfAborted();
      const issuers = tx.get('issuers', ISSUERS_ID);
      const records = issuers && change(issuers.records ?? []);
      if (issuers !== undefined && records !== undefined) {
        tx.update('issuers', { ...issuers, records: records.length === 0 ? undefined : records });
      }
      return records !== undefined;
    });
  }
}
