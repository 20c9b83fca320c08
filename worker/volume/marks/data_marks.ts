// The last guard of a task's data, behind all decisions of the managers: a task starts only on the data that it last wrote.
// It also puts the marks on the data, raises their counters, and reports both. It knows no disk and no session.
import { Turns } from '../../../shared/async/turns.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import {
  type DataMark,
  type DataTrouble,
  type ExpectedData,
  isEarlierMark,
  isSameMark,
  MAX_TOLD_MARKS,
  type MarkOrder,
  type NodeMark,
} from '../../../shared/model/volumes/mark.ts';
import { MAX_VOLUME_NAME } from '../../../shared/model/volumes/node_volumes.ts';
import { type DataNote, type DataSight, type MarkStorage, MIRRORED_PLACE } from './api.ts';
import { Counters } from './counters.ts';
import {
  hasChangedPlace,
  isBesideArrival,
  nextNote,
  troubleOf,
  troubleOfCount,
  troubleText,
} from './judge.ts';
import type { DataUser } from './kept.ts';

/** A waiting task looks so often. Mounting a disk has no event that reaches every kind of folder. */
const LOOK_AGAIN_MS = 1_000;
/** The same for data that no task waits for. */
const EXAMINE_MS = 60_000;

export interface DataMarksDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly storage: MarkStorage;
}

export class DataMarks implements Startable {
  private readonly dependencies: DataMarksDependencies;
  private readonly turns = new Turns();
  /** The data of each task that may write. */
  private readonly users = new Map<Id, readonly string[]>();
  /** What was wrong with the files behind a note at the last look. */
  private readonly troubles = new Map<string, DataTrouble>();
  /** The last mark that each name got. An order for it may be repeated late, when a restore has brought other files. */
  private readonly stamped = new Map<string, DataMark>();
  private readonly listeners = new Set<(isUrgent: boolean) => void>();
  private readonly counters: Counters;
  private timer: Timer | undefined;
  private isStopped = false;

  constructor(dependencies: DataMarksDependencies) {
    this.dependencies = dependencies;
    this.counters = new Counters(dependencies.storage);
  }

  /** It does not wait for the first look at the data, because a disk may hang. */
  async start(): Promise<void> {
    this.keepExamining();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
  }

  /** Undefined if the node has this very data. */
  check(expected: ExpectedData): Promise<DataTrouble | undefined> {
    return this.turns.run(expected.name, async () => (await this.judge(expected)).trouble);
  }

  /**
   * Resolves when the node has all of the data. Only the signal ends the wait, because a disk may be away for days.
   * @param onWait gets each new reason, and an empty one when the wait is over
   */
  async awaitData(
    data: readonly ExpectedData[],
    signal: AbortSignal,
    onWait: (reason: string, isPassing: boolean) => void,
  ): Promise<void> {
    let told = '';
    for (;;) {
      const passing = await this.firstUnmirrored(data);
      const reason = passing ?? (await this.firstTrouble(data));
      if (reason !== told) {
        told = reason;
        onWait(reason, passing !== undefined);
      }
      if (reason === '') {
        return;
      }
      await this.dependencies.clock.sleep(LOOK_AGAIN_MS, signal);
    }
  }

  /**
   * Call it right before the start, because a mark says that a task may have written. It is on the disk when this resolves.
   * @throws SkeinError `data-changed` if the data has gone since the wait
   */
  async claim(user: DataUser): Promise<void> {
    this.users.set(user.taskId, user.names);
    for (const expected of user.data) {
      const trouble = await this.stamp(expected);
      if (trouble !== undefined) {
        throw new SkeinError('unavailable', 'data-changed', troubleText(expected.name, trouble));
      }
    }
    await this.count(user.data.filter(({ name }) => user.names.includes(name)));
    // A mark keeps its volume too.
    await this.keep(user.kept.filter((name) => !user.data.some((marked) => marked.name === name)));
  }

  /**
   * For a start or a backup. From now on, each earlier copy of the disk is an older one.
   * @returns the counters, by name. Data with trouble has none
   */
  async count(data: readonly ExpectedData[]): Promise<ReadonlyMap<string, number>> {
    const counts = new Map<string, number>();
    for (const { name, mark } of data) {
      if (await this.raise(name, mark)) {
        counts.set(name, this.counters.countOf(name, mark));
      }
    }
    if (counts.size > 0) {
      // Until the store has the new numbers, an earlier copy would still pass.
      this.changed(true);
    }
    return counts;
  }

  /** Takes the counters that the store has. It waits for no disk, so it is done before the next task comes. */
  expect(orders: readonly MarkOrder[]): void {
    for (const { name, mark, count } of orders) {
      if (count === undefined) {
        continue;
      }
      this.counters.expect(name, { mark, count });
      if (this.counters.countOf(name, mark) < count) {
        // The disk must note that it is behind, also if no task asks for it.
        this.check({ name, mark, accepts: 'marked' }).catch((error: unknown) => this.warn(error));
      }
    }
  }

  /** Obeys orders to `raise`. One report has all new numbers, so the leader commits once. */
  async raiseAll(orders: readonly MarkOrder[]): Promise<void> {
    for (const { name, mark, count } of orders) {
      await this.raise(name, mark, count);
    }
    this.changed();
  }

  /** For a task that outlived the last skeind, which may have been an earlier release. */
  async resume(user: DataUser): Promise<void> {
    this.users.set(user.taskId, user.names);
    await this.keep(user.kept).catch((error: unknown) => this.warn(error));
  }

  /** The task has ended. Data that it leaves empty cannot go missing. */
  async release(taskId: Id): Promise<void> {
    const names = this.users.get(taskId) ?? [];
    this.users.delete(taskId);
    for (const name of names) {
      await this.turns.run(name, () => this.noteIfEmpty(name)).catch((error: unknown) => this.warn(error));
    }
  }

  /** Call it when a restore has brought a folder. No other files can then get the mark of the new generation. */
  async noteArrival(name: string): Promise<void> {
    const { storage } = this.dependencies;
    await storage.writeArrival(name, (await storage.look(name)).place);
  }

  /** It never fails, because the leader repeats an order. */
  async obey({ action, name, mark, chosen }: MarkOrder): Promise<void> {
    try {
      if (action === 'stamp') {
        if (isSameMark(this.stamped.get(name), mark)) {
          return;
        }
        if (chosen !== undefined) {
          return await this.stampChosen(chosen, name, mark);
        }
        // What a task writes now is the home, whatever it was before.
        await this.stamp({ name, mark, accepts: this.isInUse(name) ? 'any' : 'unmarked' });
      } else if (action === 'leave') {
        await this.turns.run(name, async () => {
          const note = (await this.dependencies.storage.notes()).get(name);
          if (note !== undefined && isSameMark(note.mark, mark) && !note.isLeft) {
            await this.write(name, { ...note, isLeft: true });
          }
        });
      }
    } catch (error) {
      this.warn(error);
    }
  }

  async list(): Promise<readonly NodeMark[]> {
    // Leaders refuse longer names.
    const notes = [...(await this.dependencies.storage.notes())]
      .filter(([name]) => name.length <= MAX_VOLUME_NAME)
      .slice(0, MAX_TOLD_MARKS);
    for (const [name, { mark }] of notes.filter(([, note]) => !note.isRemoved)) {
      await this.counters.read(name, mark);
    }
    // Nothing is awaited from here on. So a later report never has a lower counter than an earlier one.
    return notes.map(([name, note]) => ({
      name,
      mark: note.mark,
      state: this.stateOf(name, note),
      count: this.counters.countOf(name, note.mark),
    }));
  }

  /** Returns a function that removes the listener. */
  onChange(listener: (isUrgent: boolean) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  private keepExamining(): void {
    void this.examine()
      .catch((error: unknown) => this.warn(error))
      .then(() => {
        if (!this.isStopped) {
          this.timer = this.dependencies.clock.after(EXAMINE_MS, () => this.keepExamining());
        }
      });
  }

  /** Looks for the files behind each note, one at a time. So the leader hears of a missing disk that no task waits for. */
  private async examine(): Promise<void> {
    for (const [name, { mark, isLeft, isRemoved }] of await this.dependencies.storage.notes()) {
      if (!isLeft && !isRemoved) {
        await this.check({ name, mark, accepts: 'marked' }).catch((error: unknown) => this.warn(error));
      }
    }
  }

  private async firstUnmirrored(data: readonly ExpectedData[]): Promise<string | undefined> {
    for (const { name } of data.filter(({ awaitsMirror }) => awaitsMirror)) {
      if ((await this.dependencies.storage.look(name)).place !== MIRRORED_PLACE) {
        return `waits until the mirror of volume ${name} is ready: see \`skein doctor\` if that lasts`;
      }
    }
    return undefined;
  }

  private async firstTrouble(data: readonly ExpectedData[]): Promise<string> {
    for (const expected of data) {
      const trouble = await this.check(expected);
      if (trouble !== undefined) {
        return troubleText(expected.name, trouble);
      }
    }
    return '';
  }

  private async judge(
    expected: ExpectedData,
  ): Promise<{ readonly sight: DataSight; readonly trouble: DataTrouble | undefined }> {
    const { storage } = this.dependencies;
    const { name } = expected;
    const sight = await storage.look(name);
    const isEmpty = sight.place !== undefined && hasChangedPlace(sight) && (await storage.isEmpty(name));
    const isBehind = await this.counters.isBehind(expected);
    const trouble = troubleOf(expected, sight, isEmpty) ?? (isBehind ? troubleOfCount(sight) : undefined);
    const hasMark = isSameMark(sight.note?.mark, expected.mark);
    if (isBehind && hasMark && trouble === 'older') {
      await this.counters.noteBehind(name, expected.mark).catch((error: unknown) => this.warn(error));
    }
    if (trouble === undefined || hasMark) {
      // A mirrored disk that is closed has lost nothing. The leader knows better than this node when it opens.
      const isClosed = sight.place === undefined && sight.note?.place === MIRRORED_PLACE;
      this.noteTrouble(name, isClosed ? undefined : trouble);
    }
    return { sight, trouble };
  }

  private stamp(expected: ExpectedData): Promise<DataTrouble | undefined> {
    const { name, mark } = expected;
    return this.turns.run(name, async () => {
      const { sight, trouble } = await this.judge(expected);
      const note = nextNote(sight, mark, sight.place ?? '');
      if (trouble === undefined && sight.place !== undefined && !same(sight.note, note)) {
        if (sight.note?.isRemoved && isSameMark(sight.note.mark, mark)) {
          // The counter was deleted with the volume, and the store may have it. The new volume goes on from there.
          await this.counters.raise(name, mark);
        }
        await this.write(name, note);
        this.stamped.set(name, mark);
        if (isBesideArrival(sight)) {
          await this.dependencies.storage.writeArrival(name, undefined);
        }
      }
      return trouble;
    });
  }

  /** The order comes again until the leader has seen the mark. So it can wait for a task that still has the files. */
  private async stampChosen(chosen: string, name: string, mark: DataMark): Promise<void> {
    const { storage } = this.dependencies;
    const present = (await storage.notes()).get(name)?.mark;
    const hasBegun = isSameMark(mark, present) || isEarlierMark(mark, present);
    const mustRename = chosen !== name;
    if (hasBegun || (mustRename && this.isInUse(name))) {
      return;
    }
    if (mustRename) {
      await this.turns.run(name, () => storage.takeBack(chosen, name, mark.origin));
    }
    await this.stamp({ name, mark, accepts: 'any' });
  }

  /**
   * It never fails, because a full disk must stop neither a start nor a backup.
   * @param onlyFrom an order that is repeated raises only once
   * @returns whether the counter has risen
   */
  private async raise(name: string, mark: DataMark, onlyFrom?: number): Promise<boolean> {
    try {
      return await this.turns.run(name, async () => {
        const { sight, trouble } = await this.judge({ name, mark, accepts: 'marked' });
        const isSound = trouble === undefined && isSameMark(sight.note?.mark, mark);
        const isDue = onlyFrom === undefined || onlyFrom === this.counters.countOf(name, mark);
        if (isSound && isDue) {
          await this.counters.raise(name, mark);
        }
        return isSound && isDue;
      });
    } catch (error) {
      this.warn(error);
      return false;
    }
  }

  private async keep(names: readonly string[]): Promise<void> {
    for (const name of names) {
      await this.dependencies.storage.keep(name);
    }
  }

  private async noteIfEmpty(name: string): Promise<void> {
    const { storage } = this.dependencies;
    const note = (await storage.notes()).get(name);
    if (note === undefined || note.wasEmpty || note.trouble !== undefined) {
      return;
    }
    const isEmpty = !hasChangedPlace(await storage.look(name)) && (await storage.isEmpty(name));
    if (isEmpty && !this.isInUse(name)) {
      await this.write(name, { ...note, wasEmpty: true });
    }
  }

  private isInUse(name: string): boolean {
    return [...this.users.values()].some((names) => names.includes(name));
  }

  private async write(name: string, note: DataNote): Promise<void> {
    await this.dependencies.storage.write(name, note);
    this.changed();
  }

  private stateOf(name: string, note: DataNote): NodeMark['state'] {
    if (note.isLeft) {
      return 'left';
    }
    if (note.isRemoved) {
      return 'removed';
    }
    const trouble = note.trouble ?? this.troubles.get(name);
    if (trouble === 'missing' || trouble === 'other') {
      return trouble;
    }
    return this.counters.isNotedBehind(name, note.mark) ? 'left' : 'current';
  }

  private noteTrouble(name: string, trouble: DataTrouble | undefined): void {
    if (trouble === this.troubles.get(name)) {
      return;
    }
    if (trouble === undefined) {
      this.troubles.delete(name);
    } else {
      this.troubles.set(name, trouble);
    }
    this.changed();
  }

  private changed(isUrgent = false): void {
    for (const listener of this.listeners) {
      listener(isUrgent);
    }
  }

  private warn(error: unknown): void {
    this.dependencies.log.warn({ error: errorMessage(error) }, 'cannot read or write the mark of data');
  }
}
