// The output of stages that are built at the same time: the first one is seen live, the others once it is their turn. Pure.
import type { PullProgress } from '../image/api.ts';
import type { Tell } from './api.ts';

/** Characters that a stage may print before its turn. The end stays, because errors stand there. */
const WAITING_MAX_LENGTH = 2 * 1024 * 1024;
/** Of a step in the list of those that run. */
const TITLE_MAX_LENGTH = 200;

export class StepOutput {
  private readonly tell: Tell;
  /** What the stages have printed whose turn is not over. The first one is live. */
  private readonly waiting: Map<number, string>;
  private readonly ended = new Set<number>();
  private readonly running = new Map<number, string>();

  constructor(tell: Tell, stages: readonly number[]) {
    this.tell = tell;
    this.waiting = new Map(stages.map((stage) => [stage, '']));
  }

  say(stage: number, text: string): void {
    if (this.isLive(stage)) {
      this.tell({ kind: 'output', text });
      return;
    }
    const before = this.waiting.get(stage);
    if (before !== undefined) {
      const all = before + text;
      this.waiting.set(
        stage,
        all.length > WAITING_MAX_LENGTH ? `[output clipped]\n${all.slice(-WAITING_MAX_LENGTH / 2)}` : all,
      );
    }
  }

  pulled(stage: number, progress: PullProgress): void {
    if (this.isLive(stage)) {
      this.tell({ kind: 'pull', progress });
    }
  }

  /** Names the step as running while the work goes on. */
  async during<T>(stage: number, title: string, work: () => Promise<T>): Promise<T> {
    this.running.set(stage, title.slice(0, TITLE_MAX_LENGTH));
    this.tell({ kind: 'running', steps: [...this.running.values()] });
    try {
      return await work();
    } finally {
      this.running.delete(stage);
      this.tell({ kind: 'running', steps: [...this.running.values()] });
    }
  }

  end(stage: number): void {
    this.ended.add(stage);
    for (const next of this.waiting.keys()) {
      this.flush(next);
      if (!this.ended.has(next)) {
        return;
      }
      this.waiting.delete(next);
    }
  }

  /** The output ends with that of the stage that failed first, right above the error. */
  fail(stage: number): void {
    this.flush(stage);
    this.waiting.clear();
  }

  private flush(stage: number): void {
    const text = this.waiting.get(stage) ?? '';
    if (text !== '') {
      this.waiting.set(stage, '');
      this.tell({ kind: 'output', text });
    }
  }

  private isLive(stage: number): boolean {
    return this.waiting.keys().next().value === stage;
  }
}
