// A plain container's record and its copy on disk. Saves go one after the other, so that what came last is written last;
// once it is discarded nothing brings it back.
import type { ContainerRecord } from './api.ts';
import { WorkQueue } from '../../shared/async/work_queue.ts';

export interface WrittenRecordDependencies {
  readonly save: (record: ContainerRecord) => Promise<void>;
  /** Removes the record and what the container wrote. */
  readonly discard: (id: string) => Promise<void>;
  /** Told when what happened could not be written. */
  readonly onError: (error: unknown) => void;
}

export class WrittenRecord {
  private readonly dependencies: WrittenRecordDependencies;
  private readonly saves: WorkQueue;
  private isDiscarded = false;
  private latest: ContainerRecord;

  constructor(dependencies: WrittenRecordDependencies, record: ContainerRecord) {
    this.dependencies = dependencies;
    this.saves = new WorkQueue(dependencies.onError);
    this.latest = record;
  }

  get current(): ContainerRecord {
    return this.latest;
  }

  /** What is to be true from now on: settles when it is written. */
  async change(change: Partial<ContainerRecord>): Promise<void> {
    this.latest = { ...this.latest, ...change };
    await this.saves.run(() => this.save());
  }

  /**
   * What is true whether it can be written or not: a full disk keeps nothing from ending or from being started again.
   * The next change that can be written brings it along.
   */
  happened(change: Partial<ContainerRecord>): void {
    this.latest = { ...this.latest, ...change };
    this.saves.later(() => this.save());
  }

  /** For a record that is about to be discarded. If that fails, `happened` writes it. */
  note(change: Partial<ContainerRecord>): void {
    this.latest = { ...this.latest, ...change };
  }

  async discard(): Promise<void> {
    await this.saves.run(() => this.dependencies.discard(this.latest.id));
    this.isDiscarded = true;
  }

  settled(): Promise<void> {
    return this.saves.settled();
  }

  private async save(): Promise<void> {
    if (!this.isDiscarded) {
      await this.dependencies.save(this.latest);
    }
  }
}
