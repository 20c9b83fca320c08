// Gets an image from the nodes that have it. Asks the leader where it is, tries one node after the other, and waits while they
// are busy. copier.ts checks and stores the parts.
import { BackOff } from '../../../shared/async/back_off.ts';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { ChannelMessage } from '../../../shared/protocol/channels.ts';
import type {
  FetchImageRequest,
  ImageRelayService,
  ImageSource,
  WantedImage,
} from '../../../shared/protocol/images.ts';
import type { Random } from '../../../shared/random.ts';
import { decompress } from '../../kernel/decompressor.ts';
import type { LocalImage } from '../api.ts';
import { isDiskFull } from '../../kernel/files/full_disk.ts';
import { SHARED_CHUNK_BYTES } from '../store/content.ts';
import type { Copier, CopyOptions } from './copier.ts';
import { isEarlierLeader, type LeaderLink, ownCall } from './leader_link.ts';

const PAUSES = { firstMs: 100, lastMs: 3_000 };
/** Rounds that may fail. Their pauses outlast an election, or the restart of a daemon. */
const FAILED_ROUNDS_MAX = 9;
/** The report of an image that was made a moment ago may still be on its way. */
const EMPTY_ROUNDS_MAX = 3;
/** How long a node waits for sources that are busy with others. */
const BUSY_LIMIT_MS = 30 * 60_000;
/** A source that sends fewer bytes in this time is given up. */
const STALL_MS = 30_000;
const STALL_BYTES = 256 * 1024;

export interface FetchProgress {
  readonly hostname: string;
  readonly currentBytes: number;
  readonly totalBytes: number;
}

export interface FetchOptions {
  readonly signal: AbortSignal;
  readonly onProgress: (progress: FetchProgress) => void;
}

export interface FetcherDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly copier: Copier;
  readonly leader: Pick<LeaderLink, 'catalog' | 'relay'>;
}

/** One fetch of one image. */
export class Fetcher {
  private readonly dependencies: FetcherDependencies;
  private readonly wanted: WantedImage;
  private readonly options: FetchOptions;
  private failedRounds = 0;
  private emptyRounds = 0;
  /** Of the last source that was tried. */
  private failure: SkeinError | undefined;

  constructor(dependencies: FetcherDependencies, wanted: WantedImage, options: FetchOptions) {
    this.dependencies = dependencies;
    this.wanted = wanted;
    this.options = options;
  }

  /** @returns undefined if no node has the image. @throws SkeinError `image-not-copied`, `disk-full` */
  run(): Promise<LocalImage | undefined> {
    const { clock, random, copier } = this.dependencies;
    const pauses = new BackOff({ ...PAUSES, random });
    const endsAt = clock.monotonic() + BUSY_LIMIT_MS;
    return copier.attempts(async (copy) => {
      while (this.failedRounds < FAILED_ROUNDS_MAX && clock.monotonic() < endsAt) {
        const outcome = await this.round(copy);
        if (outcome !== 'again') {
          return outcome;
        }
        await clock.sleep(pauses.next(), this.options.signal);
      }
      if (this.failure !== undefined) {
        throw this.failure;
      }
      return undefined;
    });
  }

  private async round(
    copy: (id: string, options: CopyOptions) => Promise<LocalImage>,
  ): Promise<LocalImage | 'again' | undefined> {
    const { id, sources, isComplete } = await this.locate();
    if (sources.length === 0) {
      this.emptyRounds += isComplete ? 1 : 0;
      this.failedRounds += 1;
      // Without a pin, nothing says that the cluster ever had the image.
      return this.wanted.pinnedId === '' || this.emptyRounds >= EMPTY_ROUNDS_MAX ? undefined : 'again';
    }
    let isBusy = false;
    for (const source of sources) {
      try {
        return await copy(id, this.from(source));
      } catch (error) {
        this.note(error, source.hostname);
        isBusy ||= error instanceof SkeinError && error.code === 'image-source-busy';
      }
    }
    this.failedRounds += isBusy ? 0 : 1;
    return 'again';
  }

  private async locate() {
    try {
      const location = await this.dependencies.leader
        .catalog()
        .locate(this.wanted, ownCall(this.options.signal));
      this.failure = undefined;
      return location;
    } catch (error) {
      this.note(error, 'another node');
      return { id: '', sources: [], isComplete: isEarlierLeader(error) };
    }
  }

  /** @throws the error if no other source can help */
  private note(error: unknown, from: string): void {
    this.options.signal.throwIfAborted();
    if (isDiskFull(error) || (error instanceof SkeinError && error.code === 'disk-full')) {
      throw error;
    }
    const message = `cannot get image ${this.wanted.name} from ${from}: ${errorMessage(error)}`;
    this.dependencies.log.debug({ error: message }, 'an attempt to copy an image failed');
    this.failure = new SkeinError('unavailable', 'image-not-copied', message, { cause: error });
  }

  private from({ nodeId, hostname, relay }: ImageSource): CopyOptions {
    const { wanted, options } = this;
    const { leader } = this.dependencies;
    // Both nodes reach the leader, but perhaps not the other manager.
    const address = this.failedRounds % 2 === 0 ? relay : '';
    return {
      signal: options.signal,
      read: (part, signal) => this.read(leader.relay(address), { wanted, nodeId, part }, signal),
      onProgress: (currentBytes, totalBytes) => options.onProgress({ hostname, currentBytes, totalBytes }),
    };
  }

  private async *read(
    relay: ImageRelayService,
    request: FetchImageRequest,
    signal: AbortSignal,
  ): AsyncGenerator<Buffer> {
    const { clock } = this.dependencies;
    const call = new ChildAbort(signal);
    let bytes = 0;
    const check = (): void => {
      if (bytes < STALL_BYTES) {
        call.abort(new SkeinError('timeout', 'image-source-stalled', 'the node has stopped sending'));
      } else {
        bytes = 0;
        timer = clock.after(STALL_MS, check);
      }
    };
    let timer = clock.after(STALL_MS, check);
    try {
      const messages = relay.fetch(request, ownCall(call.signal));
      for await (const chunk of decompress(
        'zstd',
        dataOf(messages),
        Buffer.allocUnsafeSlow(SHARED_CHUNK_BYTES),
      )) {
        bytes += chunk.length;
        yield chunk;
      }
    } finally {
      timer.cancel();
      call.release();
    }
  }
}

async function* dataOf(messages: AsyncIterable<ChannelMessage>): AsyncGenerator<Buffer> {
  for await (const message of messages) {
    if (message.kind === 'data') {
      yield Buffer.from(message.data.buffer, message.data.byteOffset, message.data.length);
    }
  }
}
