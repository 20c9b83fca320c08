// Locks by name, for steps that must not run at the same time. A build that is cancelled stops waiting at once.
import { Turns } from '../../shared/async/turns.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';

export class Locks {
  private readonly turns = new Turns();

  /** @returns the function that unlocks */
  async lock(name: string, signal: AbortSignal): Promise<() => void> {
    const turn = new Promise<() => void>((begin) => {
      void this.turns.run(name, () => new Promise<void>((unlock) => begin(unlock)));
    });
    try {
      return await untilAborted(turn, signal);
    } catch (error) {
      void turn.then((unlock) => unlock());
      throw error;
    }
  }
}
