// Tells when each step of a build begins and ends, and what it prints meanwhile.
import { readableMessage } from '../../shared/errors.ts';
import type { Tell } from './api.ts';

export interface StepProgress {
  print(text: string): void;
  /** How far a transfer has come. */
  count(what: string, bytes: number, totalBytes?: number): void;
  isCached: boolean;
}

export class Progress {
  private readonly tell: Tell;
  private readonly signal: AbortSignal;
  private steps = 0;

  constructor(tell: Tell, signal: AbortSignal) {
    this.tell = tell;
    this.signal = signal;
  }

  async during<T>(title: string, work: (progress: StepProgress) => Promise<T>): Promise<T> {
    this.steps += 1;
    const { tell, steps: step } = this;
    const progress: StepProgress = {
      print: (text) => tell({ kind: 'printed', step, text }),
      count: (what, bytes, totalBytes = 0) => tell({ kind: 'counted', step, what, bytes, totalBytes }),
      isCached: false,
    };
    tell({ kind: 'begun', step, title });
    try {
      const result = await work(progress);
      tell({ kind: 'ended', step, isCached: progress.isCached });
      return result;
    } catch (error) {
      tell({
        kind: 'ended',
        step,
        isCached: false,
        error: readableMessage(error),
        isCancelled: this.signal.aborted,
      });
      throw error;
    }
  }
}
