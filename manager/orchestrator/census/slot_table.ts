// Holds the facts of every slot of one service as columns of bits and times. A plan asks for a few slots of many thousands,
// many times a second. Pure.
import type { Id } from '../../../shared/model/meta.ts';
import type { Marks } from '../plan/marks.ts';
import { MOVE_MARKS } from '../plan/moves.ts';
import type { SlotFacts } from './slot_facts.ts';
import { UPDATE_MARKS } from '../update/update_facts.ts';

/** The marks of the plan's rules, and those by which slots are chosen for a plan. */
const MARKS = {
  ...marksOfPart(UPDATE_MARKS, ({ update }) => update),
  ...marksOfPart(MOVE_MARKS, ({ move }) => move),
  due: (one) => one.isDue,
  calm: isCalm,
  calmAndIdle: (one) => isCalm(one) && one.nodeId === undefined,
  inUpdate: (one) => one.isInUpdate,
} satisfies Marks<string, SlotFacts>;

function marksOfPart<Mark extends string, Part>(
  marks: Marks<Mark, Part>,
  partOf: (one: SlotFacts) => Part,
): Marks<Mark, SlotFacts> {
  const tests = Object.entries<(part: Part) => boolean>(marks);
  return Object.fromEntries(
    tests.map(([mark, test]) => [mark, (one: SlotFacts) => test(partOf(one))]),
  ) as Marks<Mark, SlotFacts>;
}

/** Only the update has something to do with it. */
function isCalm({ update, isDue }: SlotFacts): boolean {
  return UPDATE_MARKS.outdated(update) && !isDue;
}

const TIMES = {
  wake: (one) => one.wakeAtMs,
  /** Left out for a due slot, because its passed deadline would make each survey read it again. */
  busy: ({ update, isDue }) => (isDue ? undefined : update.replaced?.busyUntilMs),
  deadline: ({ update }) => update.replaced?.deadlineMs,
  monitored: ({ update }) => update.replaced?.monitoredUntilMs,
  proved: (one) => one.provedAtMs,
  lastProved: (one) => one.lastProvedAtMs,
} satisfies Record<string, (one: SlotFacts) => number | undefined>;

export type SlotMark = keyof typeof MARKS;
type SlotTime = keyof typeof TIMES;

/** A set of slot numbers, one bit for each. */
class SlotBits {
  size = 0;
  private readonly words: number[] = [];

  has(slot: number): boolean {
    return this.size > 0 && ((this.words[slot >>> 5] ?? 0) & (1 << (slot & 31))) !== 0;
  }

  set(slot: number, isMember: boolean): void {
    if (isMember === this.has(slot)) {
      return;
    }
    const [at, bit] = [slot >>> 5, 1 << (slot & 31)];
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

/** Stands for no time. It is neither earlier nor later than any other. */
const NEVER = Number.NaN;

function columns<Name extends string, Column>(names: Record<Name, unknown>, make: () => Column) {
  return Object.fromEntries(Object.keys(names).map((name) => [name, make()])) as Record<Name, Column>;
}

interface NodeUse {
  readonly nodeId: Id;
  readonly number: number;
  slots: number;
}

export class SlotTable {
  private readonly marked = columns(MARKS, () => new SlotBits());
  /** By slot. A walk over 100,000 plain numbers is shorter than a plan of 200 slots. */
  private readonly times = columns(TIMES, (): number[] => []);
  private readonly markColumns = Object.entries(MARKS).map(([name, of]) => ({
    of,
    bits: this.marked[name as SlotMark],
  }));
  private readonly timeColumns = Object.entries(TIMES).map(([name, of]) => ({
    of,
    times: this.times[name as SlotTime],
  }));
  private readonly nodes: (NodeUse | undefined)[] = [];
  private readonly useByNode = new Map<Id, NodeUse>();
  private nextNodeNumber = 0;

  /** @param facts undefined frees the slot */
  set(slot: number, facts: SlotFacts | undefined): void {
    for (const { of, bits } of this.markColumns) {
      bits.set(slot, facts !== undefined && of(facts) === true);
    }
    for (const { of, times } of this.timeColumns) {
      const atMs = facts && of(facts);
      if (atMs !== undefined || slot < times.length) {
        // An array with gaps would be slow.
        while (times.length < slot) {
          times.push(NEVER);
        }
        times[slot] = atMs ?? NEVER;
      }
    }
    this.setNode(slot, facts?.nodeId);
  }

  has(mark: SlotMark, slot: number): boolean {
    return this.marked[mark].has(slot);
  }

  count(mark: SlotMark): number {
    return this.marked[mark].size;
  }

  countBeside(mark: SlotMark, slots: ReadonlySet<number>): number {
    const bits = this.marked[mark];
    return bits.size - [...slots].filter((slot) => bits.has(slot)).length;
  }

  /** The slots with this mark, lowest first. */
  slots(mark: SlotMark, limit = Number.POSITIVE_INFINITY): number[] {
    return this.marked[mark].lowest(limit, true);
  }

  /** The slots whose time has come, lowest first. */
  reached(time: SlotTime, now: number, limit = Number.POSITIVE_INFINITY): number[] {
    const times = this.times[time];
    const slots: number[] = [];
    for (let slot = 1; slot < times.length && slots.length < limit; slot += 1) {
      if ((times[slot] ?? NEVER) <= now) {
        slots.push(slot);
      }
    }
    return slots;
  }

  earliest(time: SlotTime, except: ReadonlySet<number>): number | undefined {
    const times = this.times[time];
    let firstMs = Number.POSITIVE_INFINITY;
    for (let slot = 1; slot < times.length; slot += 1) {
      const atMs = times[slot] ?? NEVER;
      firstMs = atMs < firstMs && !except.has(slot) ? atMs : firstMs;
    }
    return Number.isFinite(firstMs) ? firstMs : undefined;
  }

  /** The slot with the latest time, if any has one. */
  latest(time: SlotTime): number[] {
    const times = this.times[time];
    let [last, lastMs] = [0, Number.NEGATIVE_INFINITY];
    for (let slot = 1; slot < times.length; slot += 1) {
      const atMs = times[slot] ?? NEVER;
      if (atMs > lastMs) {
        last = slot;
        lastMs = atMs;
      }
    }
    return last === 0 ? [] : [last];
  }

  /** Stands for the `nodeId` of the slot's facts. A ranking asks for every slot, and numbers are quicker to compare. */
  nodeNumber(slot: number): number | undefined {
    return this.nodes[slot]?.number;
  }

  /** The numbers of the lowest free slots. */
  free(count: number): number[] {
    return this.marked.occupied.lowest(count, false);
  }

  private setNode(slot: number, nodeId: Id | undefined): void {
    while (this.nodes.length < slot) {
      this.nodes.push(undefined);
    }
    const left = this.nodes[slot];
    this.nodes[slot] = nodeId === undefined ? undefined : this.use(nodeId);
    if (left !== undefined && --left.slots === 0) {
      this.useByNode.delete(left.nodeId);
    }
  }

  private use(nodeId: Id): NodeUse {
    const use = this.useByNode.get(nodeId) ?? { nodeId, number: this.nextNodeNumber++, slots: 0 };
    use.slots += 1;
    this.useByNode.set(nodeId, use);
    return use;
  }
}
