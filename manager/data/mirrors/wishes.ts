// Begins the operations that nobody types: a label makes and grows a mirror, a restored volume returns to its disk, and
// the home of a mirror leaves a drained node. It ends no mirror.
import type { Startable } from '../../../shared/lifecycle.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isDraining } from '../../../shared/model/move.ts';
import { dataClaim, hasEnded, type Operation } from '../../../shared/model/operation.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import type { Random } from '../../../shared/random.ts';
import { cargoOf } from '../move_plan/move_plan.ts';
import { bindingCopies } from '../homes/records.ts';
import { openOperations, operationsIn } from '../../operations/records.ts';
import type { ReadView, StoreChange, WriteTransaction } from '../../store/api.ts';
import { DueLoop, type DueLoopDependencies } from '../../store/loops/due_loop.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { AUTHOR, beginMirror, beginSwap } from './begin.ts';
import { hasMirrorLabel, labelledBytes, labelledGroups } from './labels.ts';
import type { MirrorWriter } from './next_record.ts';
import { mirrorOf, putMirror, reportOf } from '../homes/mirror_records.ts';

/** Each try may stop the services. A change of one of them ends the rest early. */
const REST_AFTER_FAILURE_MS = 600_000;
const SHORT_REST_MS = 30_000;
const LOOK_AGAIN_MS = 2_000;

export interface MirrorWishesDependencies extends DueLoopDependencies {
  readonly random: Random;
  readonly volumes: VolumePlaces;
}

export class MirrorWishes implements Startable {
  private readonly dependencies: MirrorWishesDependencies;
  /** Its ids are those of labelled services and of mirrors. */
  private readonly loop: DueLoop;

  constructor(dependencies: MirrorWishesDependencies) {
    this.dependencies = dependencies;
    const { store } = dependencies;
    this.loop = new DueLoop(dependencies, {
      all: () =>
        [...store.view.all('mirror'), ...[...store.view.all('service')].filter(isLabelled)].map(
          ({ id }) => id,
        ),
      affectedBy: (change) => affectedBy(store.view, change),
      handle: (id) => this.handle(id),
    });
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  stop(): Promise<void> {
    return this.loop.stop();
  }

  private handle(id: Id): Promise<number | undefined> {
    const { store, volumes: places, random } = this.dependencies;
    return store.update((tx) => {
      const [record, service] = [tx.get('mirror', id), tx.get('service', id)];
      if (record !== undefined) {
        followRecord({ tx, places, random }, record);
      } else if (service !== undefined && isLabelled(service)) {
        followLabels({ tx, places, random }, service);
      } else {
        return undefined;
      }
      return tx.now + LOOK_AGAIN_MS;
    });
  }
}

function isLabelled({ spec }: Service): boolean {
  return hasMirrorLabel(spec);
}

function affectedBy(view: ReadView, change: StoreChange): readonly Id[] {
  switch (change.table) {
    case 'mirror':
      return [change.object.id];
    case 'service':
      return isLabelled(change.object) ? [change.object.id] : [];
    case 'volume':
      return (change.object.copy?.writers ?? [])
        .flatMap(({ service }) => view.byName('service', service))
        .filter(isLabelled)
        .map(({ id }) => id);
    default:
      return [];
  }
}

function followLabels(on: MirrorWriter, service: Service): void {
  const { tx } = on;
  for (const { home, cargo, sizeBytes } of labelledGroups(tx, service)) {
    const [record] = cargo.names.flatMap((name) => mirrorOf(tx, name, home.nodeId) ?? []);
    const isMet =
      record !== undefined &&
      record.sizeBytes >= sizeBytes &&
      cargo.names.every((name) => record.names.includes(name));
    if (isMet) {
      putMirror(tx, { ...record, isLabelled: true });
    } else if (mayBegin(tx, cargo.names)) {
      const size = Math.max(sizeBytes, record?.sizeBytes ?? 0);
      beginMirror(on, {
        name: cargo.names[0] ?? '',
        home,
        sizeBytes: size,
        isLabelled: true,
        author: AUTHOR,
      });
    }
  }
}

function followRecord(on: MirrorWriter, record: Mirror): void {
  const { tx, places } = on;
  const { names, home } = record;
  // A deploy that runs may yet end it. Otherwise it stays, as if the command had made it, and no later plan ends it.
  const hasLostLabel = record.isLabelled && labelledBytes(cargoOf(tx, names, home.nodeId)) === 0;
  if (hasLostLabel && !openOperations(tx).some(({ kind }) => kind === 'rollout')) {
    putMirror(tx, { ...record, isLabelled: false });
    return;
  }
  const report = reportOf(places.mirrors, record, home);
  if (!report?.isOpen) {
    return;
  }
  const node = tx.get('node', home.nodeId);
  const beside = names.find(
    (name) =>
      bindingCopies(tx, name).some(({ nodeId }) => nodeId === home.nodeId) &&
      !report.inside.some((one) => one.name === name),
  );
  if (beside !== undefined) {
    if (mayBegin(tx, names)) {
      beginMirror(on, { name: beside, home, sizeBytes: 0, isLabelled: false, author: AUTHOR });
    }
  } else if ((isDraining(node) || node?.spec.availability === 'drain') && mayBegin(tx, names)) {
    beginSwap(on, record);
  }
}

/** Not beside another operation on the data, and not soon after one of its own. */
function mayBegin(tx: WriteTransaction, names: readonly string[]): boolean {
  const claims = names.map(dataClaim);
  const operations = operationsIn(tx).filter((one) => one.claims.some((claim) => claims.includes(claim)));
  const last = operations.at(-1);
  if (last === undefined || !operations.every(hasEnded)) {
    return last === undefined;
  }
  const hasChanged = names
    .flatMap((name) => tx.servicesByData(name))
    .some(({ meta }) => meta.updatedAt > last.meta.updatedAt);
  return hasChanged || tx.now >= last.meta.updatedAt + restAfter(last);
}

function restAfter(last: Operation): number {
  if (last.author !== AUTHOR && (last.kind !== 'mirror' || last.state === 'done')) {
    return 0;
  }
  const hasStoppedNothing =
    last.state === 'failed' &&
    last.kind === 'mirror' &&
    last.mirror.phase === 'preparing' &&
    last.failures === 0;
  return last.state === 'done' || hasStoppedNothing ? SHORT_REST_MS : REST_AFTER_FAILURE_MS;
}
