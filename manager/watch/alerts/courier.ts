// Takes the stored messages to the channels, and calls the heartbeats. Each channel has a line of its own. It stores each
// delivery before it sends the next message, so an election repeats at most one.
import { BackOff } from '../../../shared/async/back_off.ts';
import type { Clock } from '../../../shared/clock.ts';
import { isEveryChannelFailing } from '../../../shared/doctor/alert_checks.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { type AlertMessage, type Channel, isSameSubject, type Notice } from '../../../shared/model/alert.ts';
import type { Store, WriteTransaction } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import type { Letter, Send } from './channels/api.ts';
import { isRefusal } from './errors.ts';
import { channelOf, channelsOf, type Fate, missedBefore, noteFate, noteTry, waitingFor } from './records.ts';

const RETRY = { firstMs: 5_000, lastMs: 60_000 };
const MAX_UNSTORED_TRIES = 60;
/** A message that the server has refused so often is left out, so that the next ones get through. That takes 35 seconds. */
const MAX_REFUSALS = 4;
/** Slack takes one message a second. */
const PACE_MS = 1_000;
/** The looks come every five seconds, so a heartbeat is at most a minute after the last one. */
const HEARTBEAT_MS = 55_000;

export interface CourierDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Logger;
  readonly send: Send;
}

interface Attempt {
  /** Why it has failed. Empty if it has not. */
  readonly error: string;
  readonly isRefused: boolean;
}

export class Courier {
  private readonly dependencies: CourierDependencies;
  private readonly signal: AbortSignal;
  /** Names of the channels whose line is at work. */
  private readonly busy = new Set<string>();

  constructor(dependencies: CourierDependencies, { signal }: { readonly signal: AbortSignal }) {
    this.dependencies = dependencies;
    this.signal = signal;
  }

  /** Returns at once, as `beat` does. */
  deliver(): void {
    const { view } = this.dependencies.store;
    for (const channel of channelsOf(view).filter((one) => waitingFor(view, one).length > 0)) {
      this.occupy(channel.name, () => this.empty(channel.name));
    }
  }

  /** A heartbeat promises that the cluster lives, and that it would tell of a fault. */
  beat(): void {
    const { store, clock } = this.dependencies;
    const channels = channelsOf(store.view);
    // A restored cluster may be a drill, whose heartbeat would hide the death of the real one.
    const mayBeDrill = clusterOf(store.view)?.backups?.isPaused === true;
    if (mayBeDrill || isEveryChannelFailing(channels)) {
      return;
    }
    for (const channel of channels.filter(({ type }) => type === 'heartbeat')) {
      this.occupy(channel.name, async () => {
        const nextAt = clock.monotonic() + HEARTBEAT_MS;
        await this.noteError(channel, (await this.attempt(channel, undefined)).error);
        await clock.sleep(Math.max(0, nextAt - clock.monotonic()), this.signal);
      });
    }
  }

  /** For a message that the store has no room for. Only this process retries it, for about an hour. */
  deliverUnstored(notice: Notice): void {
    const { store, clock } = this.dependencies;
    const letter = { ...notice, clusterId: clusterOf(store.view)?.id ?? '', serial: 0, missed: 0 };
    const persist = async (channel: Channel) => {
      const backOff = new BackOff(RETRY);
      for (
        let left = MAX_UNSTORED_TRIES;
        left > 0 && (await this.attempt(channel, letter)).error !== '';
        left -= 1
      ) {
        await clock.sleep(backOff.next(), this.signal);
      }
    };
    for (const channel of channelsOf(store.view).filter(({ type }) => type !== 'heartbeat')) {
      persist(channel).catch(() => undefined);
    }
  }

  private occupy(name: string, work: () => Promise<void>): void {
    if (!this.busy.has(name) && !this.signal.aborted) {
      this.busy.add(name);
      // The work rejects only when this manager stops leading.
      void work()
        .catch(() => undefined)
        .finally(() => this.busy.delete(name));
    }
  }

  private async empty(name: string): Promise<void> {
    const { store, clock } = this.dependencies;
    const backOff = new BackOff(RETRY);
    let refusals = { serial: 0, count: 0 };
    while (!this.signal.aborted) {
      const channel = channelOf(store.view, name);
      const [message] = channel === undefined ? [] : waitingFor(store.view, channel);
      if (channel === undefined || message === undefined) {
        return;
      }
      if (isNeedless(channel, message)) {
        await this.write((tx) => noteFate(tx, channel, message, 'needless'));
        continue;
      }
      const { error, isRefused } = await this.attempt(channel, this.letter(channel, message));
      const earlier = refusals.serial === message.serial ? refusals.count : 0;
      refusals = { serial: message.serial, count: earlier + Number(isRefused) };
      if (error !== '' && refusals.count < MAX_REFUSALS) {
        await this.noteError(channel, error);
        await clock.sleep(backOff.next(), this.signal);
        continue;
      }
      const fate: Fate = error === '' ? 'taken' : 'refused';
      await this.write((tx) => {
        noteTry(tx, channel, error);
        noteFate(tx, channel, message, fate);
      });
      backOff.reset();
      await clock.sleep(PACE_MS, this.signal);
    }
  }

  private letter(channel: Channel, message: AlertMessage): Letter {
    const clusterId = clusterOf(this.dependencies.store.view)?.id ?? '';
    return { ...message, clusterId, missed: missedBefore(channel, message) };
  }

  private async attempt(channel: Channel, letter: Letter | undefined): Promise<Attempt> {
    const attempt = await this.dependencies.send(channel, letter, this.signal).then(
      () => ({ error: '', isRefused: false }),
      (error: unknown) => ({ error: errorMessage(error), isRefused: isRefusal(error) }),
    );
    this.signal.throwIfAborted();
    return attempt;
  }

  private async noteError(channel: Channel, error: string): Promise<void> {
    if (error === channel.error) {
      return;
    }
    if (error !== '') {
      this.dependencies.log.warn({ channel: channel.name, error }, 'a channel of alerts fails');
    }
    await this.write((tx) => noteTry(tx, channel, error));
  }

  /** Repeats a write that fails, because the message would be sent again without it. */
  private async write(change: (tx: WriteTransaction) => void): Promise<void> {
    const { store, clock } = this.dependencies;
    const isStored = () =>
      store.update(change).then(
        () => true,
        () => false,
      );
    while (!(await isStored())) {
      await clock.sleep(RETRY.firstMs, this.signal);
    }
  }
}

function isNeedless(channel: Channel, message: AlertMessage): boolean {
  const { event, report } = message;
  // A channel that is back gets no stale news of its own failure.
  const isAboutItself = isSameSubject(report.subject, { kind: 'channel', name: channel.name });
  // The channel was added during the alert, or was out of reach while the managers had no majority.
  const endsUnheardAlert = event === 'end' && channel.unheard?.includes(report.number) === true;
  // The channel has refused the begin. The end then says that a message is missing, which nothing else may ever say.
  const tellsOfGap = missedBefore(channel, message) > 0;
  return isAboutItself || (endsUnheardAlert && !tellsOfGap);
}
