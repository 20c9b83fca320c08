// The progress of one build as BuildKit's status messages. Events gather while the reader is busy, so a slow client gets fewer
// and larger messages, and never holds up the build.
import { createHash } from 'node:crypto';
import type { Clock } from '../../../shared/clock.ts';
import type { Sent } from '../../../shared/wire/buildkit.ts';
import type { BuildEvent } from '../../../worker/build/api.ts';

/** Output that may wait for the reader. The end stays, because errors stand there. */
const WAITING_MAX_BYTES = 8 * 1024 * 1024;
/** What a piece of output costs besides its text. */
const OUTPUT_OVERHEAD_BYTES = 100;
/** Of a title or an error. */
const TEXT_MAX_LENGTH = 2000;
const STANDARD_OUTPUT = 1;
/** Clients show a step whose error ends so as CANCELED. */
const CANCELLED = 'context canceled';

type Output = Sent<'Output'> & { readonly data: Buffer };

export function writeTime(epochMs: number): Sent<'Time'> {
  return { seconds: Math.floor(epochMs / 1000), nanos: Math.floor((epochMs % 1000) * 1e6) };
}

export class StatusFeed {
  private readonly clock: Clock;
  private readonly id: string;
  private readonly running = new Map<
    number,
    { readonly step: Sent<'Step'> & { digest: string }; readonly counts: Map<string, Sent<'Count'>> }
  >();
  private readonly changedSteps = new Set<Sent<'Step'>>();
  private readonly changedCounts = new Set<Sent<'Count'>>();
  private readonly outputs: Output[] = [];
  private waitingBytes = 0;
  private isClosed = false;
  private wake: (() => void) | undefined;

  /** @param id keeps the steps of builds apart that one client shows together */
  constructor(clock: Clock, id: string) {
    this.clock = clock;
    this.id = id;
  }

  tell(event: BuildEvent): void {
    if (!('step' in event)) {
      return;
    }
    const time = writeTime(this.clock.now());
    const known = this.running.get(event.step) ?? {
      step: { digest: digestOf(`${this.id} ${event.step}`), started: time },
      counts: new Map<string, Sent<'Count'>>(),
    };
    const { step, counts } = known;
    switch (event.kind) {
      case 'begun':
        this.running.set(event.step, known);
        this.changedSteps.add(Object.assign(step, { title: event.title.slice(0, TEXT_MAX_LENGTH) }));
        break;
      case 'printed':
        this.print({ step: step.digest, time, stream: STANDARD_OUTPUT, data: Buffer.from(event.text) });
        break;
      case 'counted': {
        const count = counts.get(event.what) ?? { what: event.what, step: step.digest, started: time };
        counts.set(event.what, count);
        this.changedCounts.add(Object.assign(count, { time, current: event.bytes, total: event.totalBytes }));
        break;
      }
      default: {
        const error = event.isCancelled === true ? CANCELLED : (event.error ?? '').slice(0, TEXT_MAX_LENGTH);
        this.running.delete(event.step);
        this.changedSteps.add(Object.assign(step, { completed: time, cached: event.isCached, error }));
        for (const count of counts.values()) {
          this.changedCounts.add(Object.assign(count, { completed: time }));
        }
      }
    }
    this.wake?.();
  }

  /** Shows as a step of its own, with the next event, because an answer must not begin before its upload has ended. */
  warn(text: string): void {
    const time = writeTime(this.clock.now());
    const title = `WARNING: ${text}`.slice(0, TEXT_MAX_LENGTH);
    this.changedSteps.add({ digest: digestOf(this.id + text), title, started: time, completed: time });
  }

  close(): void {
    this.isClosed = true;
    this.wake?.();
  }

  /** For one reader. Ends after `close`. */
  async *messages(): AsyncGenerator<Sent<'Status'>> {
    for (;;) {
      const isEmpty = this.changedSteps.size + this.changedCounts.size + this.outputs.length === 0;
      if (!isEmpty) {
        this.waitingBytes = 0;
        yield {
          steps: emptied(this.changedSteps),
          counts: emptied(this.changedCounts),
          outputs: this.outputs.splice(0),
        };
      } else if (this.isClosed) {
        return;
      } else {
        await new Promise<void>((resolve) => {
          this.wake = resolve;
        });
      }
    }
  }

  private print(output: Output): void {
    if (this.waitingBytes > WAITING_MAX_BYTES) {
      this.outputs.splice(0, Math.ceil(this.outputs.length / 2), {
        ...output,
        data: Buffer.from('\n[output clipped]\n'),
      });
      this.waitingBytes = this.outputs.reduce(
        (sum, { data }) => sum + data.length + OUTPUT_OVERHEAD_BYTES,
        0,
      );
    }
    this.outputs.push(output);
    this.waitingBytes += output.data.length + OUTPUT_OVERHEAD_BYTES;
  }
}

function emptied<T extends object>(items: Set<T>): T[] {
  const copies = [...items].map((item) => ({ ...item }));
  items.clear();
  return copies;
}

export function digestOf(data: string | Buffer): string {
  return `sha256:${createHash('sha256').update(data).digest('hex')}`;
}
