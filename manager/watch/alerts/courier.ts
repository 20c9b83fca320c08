// Takes the stored messages to the channels, and calls the heartbeats. Each channel has a line of its own. It stores each
// delivery before it sends the next message, so an election repeats at most one.
import { BackOff } from '../../../shared/async/back_off.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { type AlertMessage, type Channel, isSameSubject, type Notice } from '../../../shared/model/alert.ts';
import type { Store } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import type { Letter, Send } from './channels/api.ts';
import { channelOf, channelsOf, noteTry, waitingFor } from './records.ts';

const RETRY = { firstMs: 5_000, lastMs: 60_000 };
const MAX_UNSTORED_TRIES = 60;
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

  /** A restored cluster may be a drill, whose heartbeat would hide the death of the real one. */
  beat(): void {
    const { store, clock } = this.dependencies;
    if (clusterOf(store.view)?.backups?.isPaused) {
      return;
    }
    for (const channel of channelsOf(store.view).filter(({ type }) => type === 'heartbeat')) {
      this.occupy(channel.name, async () => {
        const nextAt = clock.monotonic() + HEARTBEAT_MS;
        await this.note(channel, await this.attempt(channel, undefined));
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
        left > 0 && (await this.attempt(channel, letter)) !== '';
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
    while (!this.signal.aborted) {
      const channel = channelOf(store.view, name);
      const [message] = channel === undefined ? [] : waitingFor(store.view, channel);
      if (channel === undefined || message === undefined) {
        return;
      }
      if (isAboutItself(channel, message)) {
        await this.note(channel, channel.error, message.serial);
        continue;
      }
      const error = await this.attempt(channel, this.letter(channel, message));
      await this.note(channel, error, error === '' ? message.serial : 0);
      if (error === '') {
        backOff.reset();
      }
      await clock.sleep(error === '' ? PACE_MS : backOff.next(), this.signal);
    }
  }

  private letter({ delivered }: Channel, message: AlertMessage): Letter {
    const clusterId = clusterOf(this.dependencies.store.view)?.id ?? '';
    return { ...message, clusterId, missed: message.serial - delivered - 1 };
  }

  /** @returns why it has failed, or an empty text */
  private async attempt(channel: Channel, letter: Letter | undefined): Promise<string> {
    const error = await this.dependencies.send(channel, letter, this.signal).then(() => '', errorMessage);
    this.signal.throwIfAborted();
    return error;
  }

  /** Repeats a write that fails, because the message would be sent again without it. */
  private async note(channel: Channel, error: string, serial = 0): Promise<void> {
    const { store, clock, log } = this.dependencies;
    if (error === channel.error && serial === 0) {
      return;
    }
    if (error !== '' && error !== channel.error) {
      log.warn({ channel: channel.name, error }, 'a channel of alerts fails');
    }
    const isStored = () =>
      store
        .update((tx) => noteTry(tx, channel, error, serial))
        .then(
          () => true,
          () => false,
        );
    while (!(await isStored())) {
      await clock.sleep(RETRY.firstMs, this.signal);
    }
  }
}

/** A channel that is back gets no stale news of its own failure. */
function isAboutItself({ name }: Channel, { report }: AlertMessage): boolean {
  return isSameSubject(report.subject, { kind: 'channel', name });
}
