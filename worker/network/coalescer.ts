// Runs one piece of asynchronous work at a time. Requests that come during a run share the next run. So a burst of
// changes costs two runs, and each caller waits for a run that includes its change.

export class Coalescer {
  private readonly work: () => Promise<void>;
  private running: Promise<void> | undefined;
  private next: Promise<void> | undefined;
  private succeeded = false;

  constructor(work: () => Promise<void>) {
    this.work = work;
  }

  /** Whether the last finished run succeeded; false before the first. */
  get hasSucceeded(): boolean {
    return this.succeeded;
  }

  /** Whether nothing runs or waits. */
  get isIdle(): boolean {
    return this.running === undefined && this.next === undefined;
  }

  /** Settles like the first run that begins after this call. */
  request(): Promise<void> {
    if (this.running === undefined) {
      // A run has just ended if `next` is set, and its successor is about to begin.
      return this.next ?? this.begin();
    }
    this.next ??= this.running.then(
      () => this.follow(),
      () => this.follow(),
    );
    return this.next;
  }

  /** Resolves to true when nothing runs or waits, and to false after `runsMax` runs. Never rejects. */
  async idle(runsMax = Number.POSITIVE_INFINITY): Promise<boolean> {
    for (let runs = 0; !this.isIdle; runs += 1) {
      if (runs === runsMax) {
        return false;
      }
      await (this.next ?? this.running)?.catch(() => undefined);
    }
    return true;
  }

  private follow(): Promise<void> {
    this.next = undefined;
    return this.begin();
  }

  private begin(): Promise<void> {
    const run = this.run().finally(() => {
      this.running = undefined;
    });
    this.running = run;
    return run;
  }

  private async run(): Promise<void> {
    try {
      await this.work();
      this.succeeded = true;
    } catch (error) {
      this.succeeded = false;
      throw error;
    }
  }
}
