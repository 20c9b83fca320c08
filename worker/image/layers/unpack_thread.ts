// Unpacks layers on a separate thread, so that skeind can answer meanwhile. The thread starts with the first layer, and ends
// some time after the last one.
import { resolve as absolute } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { UnpackBlob, UnpackedBlob } from './unpack.ts';
import { readError, type UnpackAnswer, type UnpackRequest } from './unpack_messages.ts';

/** The next layer of a pull comes within this time. An idle thread costs about 10 MB. */
const IDLE_MS = 10_000;
/** Limit of the thread's heap, which has headers and names, but no file data. */
const HEAP_MB = 256;

export interface UnpackThreadDependencies {
  readonly clock: Clock;
}

export interface UnpackThreadOptions {
  /** The built `unpack_worker.js`. */
  readonly entry: string;
}

interface Job {
  readonly resolve: (unpacked: UnpackedBlob) => void;
  readonly reject: (error: unknown) => void;
}

export class UnpackThread {
  private readonly dependencies: UnpackThreadDependencies;
  private readonly options: UnpackThreadOptions;
  private readonly jobs = new Map<number, Job>();
  private thread: Worker | undefined;
  private idle: Timer | undefined;
  private last = 0;

  constructor(dependencies: UnpackThreadDependencies, options: UnpackThreadOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  /** After an abort this still waits until the thread has stopped writing. */
  readonly unpack: UnpackBlob = async (blob, root, signal, blobDigest) => {
    signal.throwIfAborted();
    this.idle?.cancel();
    this.thread ??= this.start();
    const { thread } = this;
    this.last += 1;
    const job = this.last;
    const send = (message: UnpackRequest): void => thread.postMessage(message);
    const cancel = (): void => send({ job, blob: undefined });
    signal.addEventListener('abort', cancel, { once: true });
    try {
      return await new Promise<UnpackedBlob>((resolve, reject) => {
        this.jobs.set(job, { resolve, reject });
        send({ job, blob: absolute(blob), root: absolute(root), blobDigest });
      });
    } catch (error) {
      throw signal.aborted ? signal.reason : error;
    } finally {
      signal.removeEventListener('abort', cancel);
      this.jobs.delete(job);
      if (this.jobs.size === 0) {
        this.idle = this.dependencies.clock.after(IDLE_MS, () => this.end(thread));
      }
    }
  };

  private start(): Worker {
    const thread = new Worker(this.options.entry, { resourceLimits: { maxOldGenerationSizeMb: HEAP_MB } });
    // An idle thread must not keep skeind from ending.
    thread.unref();
    thread.on('message', (answer: UnpackAnswer) => {
      const job = this.jobs.get(answer.job);
      if ('unpacked' in answer) {
        job?.resolve(answer.unpacked);
      } else {
        job?.reject(readError(answer.error));
      }
    });
    thread.on('error', (error) => this.fail(thread, error));
    thread.on('exit', () => this.fail(thread, 'it ended'));
    return thread;
  }

  private end(thread: Worker): void {
    if (this.thread === thread && this.jobs.size === 0) {
      this.thread = undefined;
      thread.terminate().catch(() => undefined);
    }
  }

  private fail(thread: Worker, cause: unknown): void {
    if (this.thread !== thread) {
      return;
    }
    this.thread = undefined;
    for (const { reject } of this.jobs.values()) {
      reject(
        new SkeinError('internal', 'unpack-thread-ended', 'the thread that unpacks layers ended: try again', {
          cause,
          retryable: true,
        }),
      );
    }
  }
}
