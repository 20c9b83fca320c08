// What each node has last said of its mirrored disks. Only the leader has it, in memory.
import type { Id } from '../../shared/model/meta.ts';
import type { DiskOrder, DiskReport, MirrorHost, NodeDisks } from '../../shared/protocol/mirrors.ts';

/** A node of a mirror is asked each second. An older answer says nothing about now. */
const FRESH_MS = 5_000;

interface Answer extends NodeDisks {
  /** By the monotonic clock. */
  readonly at: number;
  /** The ids of the disks that the node was told to give up in that call. */
  readonly dismissed: readonly Id[];
  /** When the link of each disk, or what its copy has left, last changed. */
  readonly changedAt: ReadonlyMap<Id, number>;
  /** When the node first reported the epoch of each disk. */
  readonly epochAt: ReadonlyMap<Id, number>;
}

export class MirrorReports {
  /** By the id of a mirror: words about an image, which continue the name of its second node. */
  readonly imageProblems = new Map<Id, string>();
  private readonly answers = new Map<Id, Answer>();
  private now: () => number = () => 0;
  private beganAt = 0;

  /** A new leader has heard nobody, and counts each silence from now. */
  begin(monotonic: () => number): void {
    this.answers.clear();
    this.now = monotonic;
    this.beganAt = monotonic();
  }

  take(nodeId: Id, orders: readonly DiskOrder[], disks: NodeDisks): void {
    const dismissed = orders.filter(({ role }) => role === 'former').map(({ id }) => id);
    const at = this.now();
    const last = this.answers.get(nodeId);
    const since = (times: Answer['changedAt'] | undefined, ...keys: readonly (keyof DiskReport)[]) =>
      new Map(
        disks.disks.map((disk) => {
          const isSame = last?.disks.some(
            (one) => one.id === disk.id && keys.every((key) => one[key] === disk[key]),
          );
          return [disk.id, (isSame ? times?.get(disk.id) : undefined) ?? at];
        }),
      );
    const changedAt = since(last?.changedAt, 'link', 'leftBytes');
    this.answers.set(nodeId, { ...disks, at, dismissed, changedAt, epochAt: since(last?.epochAt, 'epoch') });
  }

  forget(nodeId: Id): void {
    this.answers.delete(nodeId);
  }

  hasAnswered(nodeId: Id): boolean {
    return this.answers.has(nodeId);
  }

  silentMs(nodeId: Id): number {
    return this.now() - (this.answers.get(nodeId)?.at ?? this.beganAt);
  }

  /** For how long the copy of this disk has not advanced. */
  stillMs(nodeId: Id, id: Id): number {
    return this.now() - (this.answers.get(nodeId)?.changedAt.get(id) ?? this.beganAt);
  }

  /** For how long the node has had its present order for this disk. */
  epochMs(nodeId: Id, id: Id): number {
    return this.now() - (this.answers.get(nodeId)?.epochAt.get(id) ?? this.beganAt);
  }

  /** True if it has answered just now. */
  isHeard(nodeId: Id): boolean {
    return this.hasAnswered(nodeId) && this.silentMs(nodeId) < FRESH_MS;
  }

  /** Only from a fresh answer. */
  disk(nodeId: Id, id: Id): DiskReport | undefined {
    return this.isHeard(nodeId) ? this.disksOn(nodeId).find((disk) => disk.id === id) : undefined;
  }

  /** From its last answer, however old. */
  disksOn(nodeId: Id): readonly DiskReport[] {
    return this.answers.get(nodeId)?.disks ?? [];
  }

  /** The nodes that have this disk, by their fresh answers. */
  holdersOf(id: Id): readonly { readonly nodeId: Id; readonly report: DiskReport }[] {
    return [...this.answers.keys()].flatMap((nodeId) => {
      const report = this.disk(nodeId, id);
      return report === undefined ? [] : [{ nodeId, report }];
    });
  }

  hasGivenUp(nodeId: Id, id: Id): boolean {
    const answer = this.answers.get(nodeId);
    return answer?.dismissed.includes(id) === true && answer.disks.every((disk) => disk.id !== id);
  }

  /** From its last answer, however old. */
  host(nodeId: Id): MirrorHost | undefined {
    return this.answers.get(nodeId)?.host;
  }

  freeBytes(nodeId: Id): number | undefined {
    return this.answers.get(nodeId)?.freeBytes;
  }
}
