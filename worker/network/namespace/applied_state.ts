// What the kernel holds of one network: links, addresses, routes, neighbours and rules. Remembers the state that was
// applied last, so that a change needs no look at the kernel. Looks again after a failure, and when somebody else
// changed something. The desired state comes from outside. Long work runs in slices, one piece of it at a time, and tasks
// may come and go between two slices.
import type { Sliced } from '../../../shared/async/slices.ts';
import { assert } from '../../../shared/errors.ts';
import {
  type Change,
  type KernelObject,
  type KernelState,
  type LinkObject,
  appliedTo,
  keyOf,
  portionsOf,
} from '../desired/kernel_state.ts';
import { type DesiredStep, changesOf } from '../desired/state_cache.ts';
import { NamespaceKernel } from './namespace_kernel.ts';
import type { RefusedLinks } from './refused_links.ts';

export interface AppliedStateDependencies {
  readonly refused: RefusedLinks;
  /** Makes or resizes a link, whose other end is elsewhere. */
  readonly makeLink: (kernel: NamespaceKernel, link: LinkObject, action: 'put' | 'resize') => void;
}

export interface Comparison {
  readonly step: DesiredStep;
  readonly changes: readonly Change[];
}

export class AppliedState {
  private readonly dependencies: AppliedStateDependencies;
  private kernel: NamespaceKernel | undefined;
  /** What the kernel holds as far as we know. */
  private objects = new Map<string, KernelObject>();
  /** False forces a look. */
  private isTrusted = false;
  /** True while `objects` is what the last step wanted. Then only objects that a step touches are compared. */
  private isSynced = false;
  /** Keys of objects that tasks added or removed since the present step began. The step knows nothing of that. */
  private readonly overtaken = new Set<string>();

  constructor(dependencies: AppliedStateDependencies) {
    this.dependencies = dependencies;
  }

  get isOpen(): boolean {
    return this.kernel !== undefined;
  }

  get isKnown(): boolean {
    return this.kernel !== undefined && this.isTrusted;
  }

  /** Opens an existing namespace and returns what it holds. */
  *open(path: string): Sliced<KernelState> {
    const kernel = new NamespaceKernel(path);
    this.kernel = kernel;
    this.forget();
    this.objects = yield* kernel.read();
    this.isTrusted = true;
    this.isSynced = false;
    return this.objects;
  }

  /** The next change looks at the kernel first. */
  forget(): void {
    this.isTrusted = false;
  }

  /** Reads what the kernel holds now, and returns how that differs from the next step. The next `follow` repairs it. */
  *compare(next: Sliced<DesiredStep>): Sliced<Comparison> {
    this.forget();
    const { step, changes } = yield* this.plan(next);
    this.isSynced = changes.length === 0;
    return { step, changes };
  }

  /** Brings the kernel to the state of the next step. @throws SkeinError of the first change that the kernel refused */
  *follow(next: Sliced<DesiredStep>): Sliced<DesiredStep> {
    const { refused, makeLink } = this.dependencies;
    const kernel = this.opened();
    const { step, changes } = yield* this.plan(next);
    try {
      for (const [index, portion] of portionsOf(changes).entries()) {
        if (index > 0) {
          yield;
        }
        const done = kernel.apply(this.stillDue(portion), (link, action) =>
          refused.attempt(link, () => makeLink(kernel, link, action)),
        );
        appliedTo(this.objects, done);
      }
    } catch (error) {
      this.forget();
      throw error;
    }
    this.isSynced = true;
    return step;
  }

  private *plan(next: Sliced<DesiredStep>): Sliced<Comparison> {
    const kernel = this.opened();
    const needsLook = !this.isTrusted || kernel.wasTouched();
    // Tasks may come and go during the look.
    this.isTrusted = true;
    this.overtaken.clear();
    try {
      const step = yield* next;
      if (needsLook) {
        this.isSynced = false;
        this.objects = this.withOvertaken(yield* kernel.read());
      }
      return { step, changes: this.stillDue(yield* changesOf(this.objects, step, this.isSynced)) };
    } catch (error) {
      this.forget();
      throw error;
    }
  }

  private withOvertaken(read: Map<string, KernelObject>): Map<string, KernelObject> {
    for (const key of this.overtaken) {
      const object = this.objects.get(key);
      if (object === undefined) {
        read.delete(key);
      } else {
        read.set(key, object);
      }
    }
    return read;
  }

  private stillDue(changes: readonly Change[]): readonly Change[] {
    const { overtaken } = this;
    return overtaken.size === 0 ? changes : changes.filter(({ object }) => !overtaken.has(keyOf(object)));
  }

  /** Adds the objects of a new task. @throws SkeinError of the first one that the kernel refused */
  addTask(objects: readonly KernelObject[]): void {
    assert(this.isKnown, 'a task needs an applied network');
    const kernel = this.opened();
    const changes = objects.map((object): Change => ({ action: 'put', object }));
    try {
      const done = kernel.apply(changes, (link) => {
        this.dependencies.makeLink(kernel, link, 'put');
        return true;
      });
      assert(done.length === changes.length, 'nobody takes the link of a task that has not started');
    } catch (error) {
      this.forget();
      throw error;
    }
    for (const object of objects) {
      this.objects.set(keyOf(object), object);
      this.overtaken.add(keyOf(object));
    }
  }

  /**
   * Removes the objects of a task that ends.
   * @param link its link, which disappears with the task's namespace
   * @param lingers the namespace lives on: the link is removed now, though that takes the kernel longer
   */
  removeTask(link: string, objects: readonly KernelObject[], lingers: boolean): void {
    const kernel = this.opened();
    const present = objects.filter((object) => this.objects.has(keyOf(object)));
    kernel.expectEnd(link);
    kernel.apply(
      present
        .filter(({ type }) => lingers || type !== 'link')
        .map((object) => ({ action: 'remove', object })),
      () => false,
    );
    for (const object of objects) {
      this.objects.delete(keyOf(object));
      this.overtaken.add(keyOf(object));
    }
  }

  /** Deletes the link of a removed task, if it is still there. */
  removeLeaving(link: string): void {
    this.kernel?.removeLeaving(link);
  }

  /** Removes all links and closes. Their names would stay taken until the namespace has ended. */
  removeLinks(): void {
    this.kernel?.removeLinks();
    this.close();
  }

  /** Leaves the kernel as it is. */
  close(): void {
    this.kernel?.close();
    this.kernel = undefined;
  }

  private opened(): NamespaceKernel {
    assert(this.kernel !== undefined, "the network's namespace is open");
    return this.kernel;
  }
}
