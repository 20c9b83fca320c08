// Remembers when this node's access log lost lines, and why, so that a search can say it. Nobody knows whose they were.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import { Fields } from '../../shared/json_fields.ts';

/** A search passes on 20 warnings of a node. */
const MAX_LOSSES = 15;
/** Losses for one reason count as one while they are so close. */
const SAME_LOSS_MS = 60_000;

export interface Loss {
  /** When it was last noticed, epoch ms. */
  readonly at: number;
  readonly count: number;
  readonly reason: string;
}

export class LostRequests {
  /** Since skeind started. */
  total = 0;
  private readonly clock: Clock;
  private readonly path: string;
  private losses: Loss[] = [];
  private isSaved = true;

  constructor(clock: Clock, path: string) {
    this.clock = clock;
    this.path = path;
  }

  add(count: number, reason: string): void {
    if (count === 0) {
      return;
    }
    const at = this.clock.now();
    const last = this.losses.at(-1);
    const before = last?.reason === reason && at - last.at < SAME_LOSS_MS ? this.losses.pop() : undefined;
    this.losses = [...this.losses.slice(1 - MAX_LOSSES), { at, count: count + (before?.count ?? 0), reason }];
    this.total += count;
    this.isSaved = false;
  }

  /** The oldest first. */
  since(time: number): readonly Loss[] {
    return this.losses.filter(({ at }) => at >= time);
  }

  clear(): void {
    this.losses = [];
    this.isSaved = true;
  }

  /** A missing or damaged file counts as empty. */
  async load(): Promise<void> {
    try {
      const json = new Fields(JSON.parse(await readFile(this.path, 'utf8')), 'lost');
      const stored = json.objects('losses').map((loss) => ({
        at: loss.unsigned('at'),
        count: loss.unsigned('count'),
        reason: loss.string('reason'),
      }));
      this.losses = [...stored, ...this.losses].slice(-MAX_LOSSES);
    } catch {
      return;
    }
  }

  async save(): Promise<void> {
    if (!this.isSaved) {
      const { losses } = this;
      await mkdir(dirname(this.path), { recursive: true, mode: 0o700 });
      await writeFile(this.path, JSON.stringify({ losses }), { mode: 0o600 });
      this.isSaved = losses === this.losses;
    }
  }
}

export function lossText({ at, count, reason }: Loss): string {
  const time = `${new Date(at).toISOString().slice(0, 19)}Z`;
  return `before ${time}, its access log lost ${count} of all services' requests, because ${reason}`;
}
