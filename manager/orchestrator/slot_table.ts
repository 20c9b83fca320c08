// Holds the facts of every slot of one service, and finds the slots with a mark without reading the facts of the others.
// A plan asks for a few slots of many thousands, many times a second. Pure.
import type { Id } from '../../shared/model/meta.ts';

export interface SlotFacts {
  readonly slot: number;
  /** Undefined when no task of the slot runs and is ready. */
  readonly nodeId: Id | undefined;
  /** The slot needs a step, or has news for the leader's memory. */
  readonly isDue: boolean;
  readonly isOutdated: boolean;
  /** The slot takes part in an update now. */
  readonly isUpdating: boolean;
  /** The slot moves, waits for a move, or has just moved. */
  readonly isMoving: boolean;
  /** A slot that does not serve can hold moves back. */
  readonly isServing: boolean;
  /** See `UpdateRun`. */
  readonly doneAtMs: number | undefined;
  /** When these facts expire even if nothing changes, epoch ms. */
  readonly wakeAtMs: number | undefined;
}

const TESTS = {
  occupied: () => true,
  due: (one) => one.isDue,
  outdated: (one) => one.isOutdated,
  /** Only the update has something to do with it. */
  calm: (one) => one.isOutdated && !one.isDue,
  calmAndIdle: (one) => one.isOutdated && !one.isDue && one.nodeId === undefined,
  moving: (one) => one.isMoving,
  updatingOrMoving: (one) => one.isUpdating || one.isMoving,
  notServing: (one) => !one.isServing,
  done: (one) => one.doneAtMs !== undefined,
  expiring: (one) => one.wakeAtMs !== undefined,
} satisfies Record<string, (one: SlotFacts) => boolean>;

export type SlotMark = keyof typeof TESTS;

const MARKS = Object.keys(TESTS) as SlotMark[];

/** A set of slot numbers, one bit for each. */
class SlotBits {
  size = 0;
  private readonly words: number[] = [];

  set(slot: number, isMember: boolean): void {
    const [at, bit] = [slot >>> 5, 1 << (slot & 31)];
    if (isMember === (((this.words[at] ?? 0) & bit) !== 0)) {
      return;
    }
    while (this.words.length <= at) {
      this.words.push(0);
    }
    this.words[at] = (this.words[at] ?? 0) ^ bit;
    this.size += isMember ? 1 : -1;
  }

  /** The lowest slots that are members, or that are not. Slots begin at 1. */
  lowest(count: number, isMember: boolean): number[] {
    const wanted = isMember ? Math.min(count, this.size) : count;
    const slots: number[] = [];
    for (let at = 0; slots.length < wanted; at += 1) {
      const word = this.words[at] ?? 0;
      let bits = isMember ? word : ~word & (at === 0 ? ~1 : ~0);
      for (; bits !== 0 && slots.length < wanted; bits &= bits - 1) {
        slots.push(at * 32 + 31 - Math.clz32(bits & -bits));
      }
    }
    return slots;
  }
}

export class SlotTable {
  /** By slot; undefined for a free one. */
  private readonly facts: (SlotFacts | undefined)[] = [];
  private readonly marked = Object.fromEntries(MARKS.map((mark) => [mark, new SlotBits()])) as Readonly<
    Record<SlotMark, SlotBits>
  >;

  get(slot: number): SlotFacts | undefined {
    return this.facts[slot];
  }

  /** @param facts undefined frees the slot */
  set(slot: number, facts: SlotFacts | undefined): void {
    // An array with gaps would be slow.
    while (this.facts.length < slot) {
      this.facts.push(undefined);
    }
    this.facts[slot] = facts;
    for (const mark of MARKS) {
      this.marked[mark].set(slot, facts !== undefined && TESTS[mark](facts));
    }
  }

  count(mark: SlotMark): number {
    return this.marked[mark].size;
  }

  /** The slots with this mark, lowest first. */
  find(mark: SlotMark, limit = Number.POSITIVE_INFINITY): SlotFacts[] {
    return this.marked[mark]
      .lowest(limit, true)
      .map((slot) => this.facts[slot])
      .filter((one) => one !== undefined);
  }

  /** The numbers of the lowest free slots. */
  free(count: number): number[] {
    return this.marked.occupied.lowest(count, false);
  }
}
