// Decides how long a command rests between two polls. A list that takes long costs the leader much, so the rest grows with it.

export interface PollPaceOptions {
  readonly leastMs: number;
  readonly mostMs: number;
  /** The rest is so many times as long as a poll. */
  readonly restPerPoll: number;
}

export class PollPace {
  private readonly options: PollPaceOptions;
  private lastTwoMs: readonly [number, number] = [0, 0];

  constructor(options: PollPaceOptions) {
    this.options = options;
  }

  /** The quicker of the last two polls counts, because one is slow in every election. */
  get restMs(): number {
    const { leastMs, mostMs, restPerPoll } = this.options;
    return Math.min(mostMs, Math.max(leastMs, Math.min(...this.lastTwoMs) * restPerPoll));
  }

  note(tookMs: number): void {
    this.lastTwoMs = [this.lastTwoMs[1], tookMs];
  }
}
