// Compares the counters on this node's disk with those in the store, and raises them. `DataMarks` says when, and lets the
// calls for one name take turns.
import {
  countOf,
  type DataMark,
  type ExpectedData,
  isEarlierMark,
  isSameMark,
  type MarkCount,
} from '../../../shared/model/volumes/mark.ts';
import type { DiskCount, MarkStorage } from './api.ts';

export class Counters {
  private readonly storage: MarkStorage;
  /** What a sound disk has at least. The leader sends it before the first task of a session. */
  private readonly floors = new Map<string, MarkCount>();
  /** What the disk had at the last look. Reports take it from here, so they never have a number that is not durable yet. */
  private readonly seen = new Map<string, DiskCount>();

  constructor(storage: MarkStorage) {
    this.storage = storage;
  }

  expect(name: string, { mark, count }: MarkCount): void {
    this.floors.set(name, { mark, count: Math.max(count, countOf(this.floors.get(name), mark)) });
  }

  /** Looks at the disk. True if the data has reached a higher counter than the one that is there. */
  async isBehind({ name, mark, accepts }: ExpectedData): Promise<boolean> {
    const counted = await this.storage.readCount(name);
    if (counted === undefined) {
      this.seen.delete(name);
    } else {
      this.seen.set(name, counted);
    }
    // A task of a restored state may want to begin data that has long had a later generation.
    const concerns = (other: DataMark) =>
      isSameMark(mark, other) || (accepts === 'any' && isEarlierMark(mark, other));
    if (counted?.isBehind && concerns(counted.mark)) {
      return true;
    }
    const floor = this.floors.get(name);
    return floor !== undefined && concerns(floor.mark) && countOf(counted, floor.mark) < floor.count;
  }

  /** For data that was just found behind. A state that is restored later may lack the counter that the disk has missed. */
  async noteBehind(name: string, mark: DataMark): Promise<void> {
    if (!this.isNotedBehind(name, mark)) {
      const noted: DiskCount = { mark, count: this.countOf(name, mark), isBehind: true };
      await this.storage.writeCount(name, noted);
      this.seen.set(name, noted);
    }
  }

  /** As of the last look. */
  isNotedBehind(name: string, mark: DataMark): boolean {
    const counted = this.seen.get(name);
    return counted?.isBehind === true && isSameMark(counted.mark, mark);
  }

  /** Only for data that was just found sound. So an older disk never counts its way up. */
  async raise(name: string, mark: DataMark): Promise<void> {
    const before = this.countOf(name, mark);
    const raised = { mark, count: Math.max(before, countOf(this.floors.get(name), mark)) + 1 };
    // `read` must not find the new number on its way to the disk.
    this.seen.set(name, { mark, count: before });
    await this.storage.writeCount(name, raised);
    this.seen.set(name, raised);
    this.expect(name, raised);
  }

  /** For a report that comes before the first look at the data. It needs no turn, because a bound folder may hang. */
  async read(name: string, mark: DataMark): Promise<void> {
    const isSeen = () => isSameMark(this.seen.get(name)?.mark, mark);
    const counted = isSeen() ? undefined : await this.storage.readCount(name);
    if (counted !== undefined && !isSeen()) {
      this.seen.set(name, counted);
    }
  }

  /** As of the last look. */
  countOf(name: string, mark: DataMark): number {
    return countOf(this.seen.get(name), mark);
  }
}
