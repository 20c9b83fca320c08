// The leader's loop that has the second node of each mirror get the images of its services, so that a failover needs no
// registry and no other node. The node gets them as for a task, and answers at once if it has them.
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { imagesOf } from '../../shared/container/shipped_images.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import { hasFeature } from '../../shared/model/features.ts';
import type { Id } from '../../shared/model/meta.ts';
import { isContainerTask } from '../../shared/model/task.ts';
import type { Mirror } from '../../shared/model/volumes/mirror.ts';
import type { MirrorImage } from '../../shared/protocol/mirrors.ts';
import { dataUses } from '../../shared/task_data.ts';
import { beginningOf } from '../../shared/text.ts';
import type { ReadView } from '../store/api.ts';
import { DueLoop, type DueLoopDependencies } from '../store/loops/due_loop.ts';
import type { MirrorReports } from '../store/mirror_reports.ts';

/** A look reads only the store. */
const LOOK_MS = 5_000;
/** A prune may have removed an image. */
const ASK_AGAIN_MS = 300_000;
/** Registries limit the pulls of a host. */
const RETRY_MS = 60_000;
/** The node itself gives up a source that stalls. */
const FETCH_MS = 6 * 3_600_000;
/** Characters. The text is a node's. */
const REASON_MAX = 300;

export interface MirrorImagesDependencies extends DueLoopDependencies {
  readonly reports: Pick<MirrorReports, 'imageProblems'>;
  /** Resolves when the node has the image. */
  readonly fetch: (nodeId: Id, image: MirrorImage, signal: AbortSignal) => Promise<unknown>;
}

interface Round {
  /** Stands for the node and the images. */
  readonly key: string;
  readonly ending: AbortController;
  /** By the monotonic clock. Infinite while it runs. */
  dueAt: number;
}

/** Those of the tasks that run on its volumes. A release that does not start needs no second copy. */
export function containersOnMirror(view: ReadView, { home, names, state }: Mirror): readonly ContainerSpec[] {
  return (state === 'ended' ? [] : view.tasksByNode(home.nodeId))
    .filter(isContainerTask)
    .filter(
      (task) => task.status.state === 'running' && dataUses(task).some(({ name }) => names.includes(name)),
    )
    .map(({ spec }) => spec.container);
}

export class MirrorImages implements Startable {
  private readonly dependencies: MirrorImagesDependencies;
  private readonly loop: DueLoop;
  /** The last one of each mirror. */
  private readonly rounds = new Map<Id, Round>();

  constructor(dependencies: MirrorImagesDependencies) {
    this.dependencies = dependencies;
    this.loop = new DueLoop(dependencies, {
      all: () => Array.from(dependencies.store.view.all('mirror'), ({ id }) => id),
      affectedBy: (change) => (change.table === 'mirror' ? [change.object.id] : []),
      handle: async (id) => this.handle(id),
    });
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  async stop(): Promise<void> {
    await this.loop.stop();
    for (const id of [...this.rounds.keys()]) {
      this.forget(id);
    }
  }

  private handle(id: Id): number | undefined {
    const { store, clock } = this.dependencies;
    const record = store.view.get('mirror', id);
    const node = store.view.get('node', record?.mirror?.nodeId ?? '');
    if (record === undefined || node?.status.state !== 'ready' || !hasFeature(node, 'mirror-images')) {
      this.forget(id);
      return record && store.now() + LOOK_MS;
    }
    const images = imagesFor(containersOnMirror(store.view, record));
    const key = [node.id, ...images.keys()].sort().join();
    if (this.rounds.get(id)?.key !== key) {
      this.forget(id);
    }
    if (clock.monotonic() >= (this.rounds.get(id)?.dueAt ?? Number.NEGATIVE_INFINITY)) {
      const round = { key, ending: new AbortController(), dueAt: Number.POSITIVE_INFINITY };
      this.rounds.set(id, round);
      void this.ask(id, node.id, [...images.values()], round);
    }
    return store.now() + LOOK_MS;
  }

  private async ask(id: Id, nodeId: Id, images: readonly MirrorImage[], round: Round): Promise<void> {
    const { clock, fetch, reports } = this.dependencies;
    const { signal } = round.ending;
    let problem: string | undefined;
    for (const image of images) {
      try {
        signal.throwIfAborted();
        await withTimeLimit({ clock, limitMs: FETCH_MS, signal }, (limited) => fetch(nodeId, image, limited));
      } catch (error) {
        problem ??= `lacks the image ${image.name}: ${beginningOf(errorMessage(error), REASON_MAX)}`;
      }
    }
    round.dueAt = clock.monotonic() + (problem === undefined ? ASK_AGAIN_MS : RETRY_MS);
    if (signal.aborted) {
      return;
    }
    if (problem === undefined) {
      reports.imageProblems.delete(id);
    } else {
      reports.imageProblems.set(id, problem);
    }
  }

  private forget(id: Id): void {
    this.rounds.get(id)?.ending.abort();
    this.rounds.delete(id);
    this.dependencies.reports.imageProblems.delete(id);
  }
}

/** Each once, by a text that stands for it. */
function imagesFor(containers: readonly ContainerSpec[]): ReadonlyMap<string, MirrorImage> {
  const images = containers.flatMap((container) =>
    imagesOf(container).map(({ image, imagePin }) => ({
      name: image,
      pinnedId: imagePin?.id ?? '',
      likeness: imagePin?.likeness ?? '',
      architecture: imagePin?.architecture ?? '',
      registryAuth: imagePin === undefined ? (container.registryAuth ?? '') : '',
    })),
  );
  return new Map(images.map((image) => [`${image.name} ${image.pinnedId}`, image]));
}
