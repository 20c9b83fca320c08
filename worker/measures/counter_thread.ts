// Reads counter files on a separate thread, so that skeind can answer meanwhile. The thread starts with the first request, and
// ends some time after the last one.
import { Worker } from 'node:worker_threads';
import type { Clock, Timer } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { CounterPlaces, Counters } from './api.ts';

/** Prometheus asks once a minute by default. An idle thread costs about 10 MB. */
const IDLE_MS = 70_000;
/** Limit of the thread's heap. It holds the numbers of one request. */
const HEAP_MB = 64;

interface Request {
  readonly resolve: (counters: Counters) => void;
  readonly reject: (error: unknown) => void;
}

export class CounterThread {
  private readonly dependencies: { readonly clock: Clock };
  private readonly options: { readonly entry: string };
  /** The thread answers them in this order. */
  private waiting: Request[] = [];
  private thread: Worker | undefined;
  private idle: Timer | undefined;

  /** @param options.entry the built `counter_worker.js` */
  constructor(dependencies: { readonly clock: Clock }, options: { readonly entry: string }) {
    this.dependencies = dependencies;
    this.options = options;
  }

  readonly read = (containers: readonly CounterPlaces[]): Promise<Counters> => {
    this.idle?.cancel();
    this.thread ??= this.start();
    const { thread } = this;
    this.idle = this.dependencies.clock.after(IDLE_MS, () => this.end(thread));
    return new Promise((resolve, reject) => {
      this.waiting.push({ resolve, reject });
      thread.postMessage(containers);
    });
  };

  /** For the daemon's end. */
  stop(): void {
    this.idle?.cancel();
    if (this.thread !== undefined) {
      this.end(this.thread);
    }
  }

  private start(): Worker {
    const thread = new Worker(this.options.entry, { resourceLimits: { maxOldGenerationSizeMb: HEAP_MB } });
    // The thread must not keep skeind from ending.
    thread.unref();
    thread.on('message', (counters: Counters) => this.waiting.shift()?.resolve(counters));
    thread.on('error', (error) => this.fail(thread, error));
    thread.on('exit', () => this.fail(thread, undefined));
    return thread;
  }

  private end(thread: Worker): void {
    this.fail(thread, undefined);
    thread.terminate().catch(() => undefined);
  }

  private fail(thread: Worker, cause: unknown): void {
    if (this.thread !== thread) {
      return;
    }
    this.thread = undefined;
    const error = new SkeinError(
      'unavailable',
      'counter-thread-ended',
      'the figures of containers cannot be read',
      {
        cause,
      },
    );
    for (const { reject } of this.waiting.splice(0)) {
      reject(error);
    }
  }
}
