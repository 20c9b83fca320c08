// The steps of a plan, in their order. A rollout stores only how many of them are done, so the order must never change.
import { newId } from '../../shared/ids.ts';
import { isJob } from '../../shared/model/job.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NetworkSpec } from '../../shared/model/networks/network.ts';
import { canariesOf } from '../../shared/model/rollout.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { PlannedData, PlannedService, RolloutPlan } from '../../shared/model/stack.ts';
import type { Random } from '../../shared/random.ts';
import { CONFIGS, SECRETS, updateData } from '../control/calls/data_objects.ts';
import { createNetwork, removeNetwork } from '../control/calls/networks.ts';
import { createService, updateService } from '../control/calls/services.ts';
import { precondition, unlessRefused } from '../control/errors.ts';
import { resolve } from '../control/reference.ts';
import type { ReadView, WriteTransaction } from '../store/api.ts';
import { newestOf } from '../store/data_versions.ts';
import type { VolumePlaces } from '../store/volume_places.ts';

export type Wait =
  /** The tasks of these removed services must end. */
  | { readonly kind: 'await-ends'; readonly ids: readonly Id[] }
  /** The allocator must free the ports that these services have given up. */
  | { readonly kind: 'await-ports'; readonly ids: readonly Id[] };

export type Change =
  | { readonly kind: 'remove-service'; readonly id: Id }
  /** If the spec is refused, `predecessor` returns. */
  | {
      readonly kind: 'create-service';
      readonly spec: ServiceSpec;
      readonly predecessor?: ServiceSpec | undefined;
    }
  /** `isPromoted`: it waits at no canary. */
  | {
      readonly kind: 'update-service';
      readonly id: Id;
      readonly spec: ServiceSpec;
      readonly isPromoted: boolean;
    }
  | { readonly kind: 'create-network'; readonly spec: NetworkSpec }
  | { readonly kind: 'remove-network'; readonly id: Id }
  /** It stays if it is in use. */
  | { readonly kind: 'prune-network'; readonly id: Id }
  | { readonly kind: 'update-data'; readonly data: PlannedData };

export type Step = Wait | Change;

export interface Writer {
  readonly tx: WriteTransaction;
  readonly places: VolumePlaces;
  readonly random: Random;
}

export function isWait(step: Step): step is Wait {
  return step.kind === 'await-ends' || step.kind === 'await-ports';
}

export function specsIn(steps: readonly Step[]): readonly ServiceSpec[] {
  return steps
    .filter((step) => step.kind === 'create-service' || step.kind === 'update-service')
    .map(({ spec }) => spec);
}

export function sendingSteps(plan: RolloutPlan): readonly Step[] {
  const before = new Map(plan.servicesBefore.map((spec) => [spec.name, spec]));
  const stepsOf = ({ action, id, spec }: PlannedService): readonly Step[] => {
    switch (action) {
      case 'create':
        return [{ kind: 'create-service', spec }];
      case 'update':
        return [{ kind: 'update-service', id, spec, isPromoted: plan.isRollback }];
      case 'replace':
        return [...removal([id]), { kind: 'create-service', spec, predecessor: before.get(spec.name) }];
    }
  };
  // A subnet that the allocator chooses must not take one that the file names.
  const networks = plan.networks.toSorted(
    (a, b) => Number(a.ipam.configs.length === 0) - Number(b.ipam.configs.length === 0),
  );
  const givers = plan.handovers.map(({ id }) => id);
  return [
    ...removal(plan.removedFirst),
    ...plan.displacedNetworks.map((id): Step => ({ kind: 'remove-network', id })),
    ...networks.map((spec): Step => ({ kind: 'create-network', spec })),
    ...plan.handovers.flatMap(stepsOf),
    ...(givers.length === 0 ? [] : [{ kind: 'await-ports', ids: givers } as const]),
    ...plan.services.flatMap(stepsOf),
  ];
}

export function finishingSteps(plan: RolloutPlan): readonly Step[] {
  return [
    ...plan.data.map((data): Step => ({ kind: 'update-data', data })),
    ...removal(plan.removedLast),
    ...plan.prunedNetworks.map((id): Step => ({ kind: 'prune-network', id })),
  ];
}

function removal(ids: readonly Id[]): readonly Step[] {
  return ids.length === 0
    ? []
    : [...ids.map((id): Step => ({ kind: 'remove-service', id })), { kind: 'await-ends', ids }];
}

/** @throws SkeinError what the control call would, and before any write */
export function apply(on: Writer, change: Change): void {
  const { tx, random } = on;
  switch (change.kind) {
    case 'remove-service':
      if (tx.get('service', change.id) !== undefined) {
        tx.remove('service', change.id);
      }
      return;
    case 'create-service':
      createService(on, change.spec, newId(random));
      return;
    case 'update-service': {
      const { version } = resolve(tx, 'service', change.id).meta;
      const { service } = updateService(on, { ref: change.id, version, spec: change.spec, rollback: 'none' });
      if (change.isPromoted && canariesOf(service.spec)) {
        tx.update('service', { ...service, promotedVersion: service.specVersion });
      }
      return;
    }
    case 'create-network':
      createNetwork(tx, change.spec, newId(random));
      return;
    case 'remove-network':
      if (tx.get('network', change.id) !== undefined) {
        removeNetwork(tx, change.id);
      }
      return;
    case 'prune-network':
      unlessRefused(() => removeNetwork(tx, change.id));
      return;
    case 'update-data': {
      const { kind, id, sourceId, labels } = change.data;
      const { meta, spec } = newestOf(tx, kind, resolve(tx, kind, id));
      const next = { ...resolve(tx, kind, sourceId).spec, name: spec.name, labels };
      // Without data, the labels would go onto other data than the plan was judged with.
      if (next.data.length === 0) {
        throw precondition(`the new data of ${kind} ${spec.name} is gone: deploy again`);
      }
      const noun = kind === 'secret' ? SECRETS : CONFIGS;
      updateData(tx, noun, { ref: id, version: meta.version, spec: next }, newId(random));
    }
  }
}

/** For a refused change. A job stays away, because it would run again. @returns what to tell of it */
export function bringBackPredecessor(on: Writer, change: Change): string {
  const spec = change.kind === 'create-service' ? change.predecessor : undefined;
  if (spec === undefined) {
    return '';
  }
  const isBack = !isJob(spec.mode) && unlessRefused(() => apply(on, { kind: 'create-service', spec }));
  return isBack ? '\nThe service has its earlier spec again' : '\nThe earlier service is removed';
}

export function subjectOf(view: ReadView, change: Change): string {
  switch (change.kind) {
    case 'create-service':
    case 'update-service':
      return change.spec.name;
    case 'remove-service':
      return view.get('service', change.id)?.spec.name ?? change.id;
    case 'create-network':
      return `network ${change.spec.name}`;
    case 'remove-network':
    case 'prune-network':
      return `network ${view.get('network', change.id)?.spec.name ?? change.id}`;
    case 'update-data':
      return `${change.data.kind} ${view.get(change.data.kind, change.data.id)?.spec.name ?? change.data.id}`;
  }
}

/** About the bytes that the applied change adds to its raft entry. Infinite if no change may follow it there. */
export function weightOf(view: ReadView, change: Change): number {
  switch (change.kind) {
    case 'create-service':
    case 'update-service':
      return JSON.stringify(view.byName('service', change.spec.name)).length;
    case 'create-network':
      // The allocator must see a named subnet before it chooses another.
      return change.spec.ipam.configs.length > 0 ? Infinity : 0;
    case 'update-data':
      return Infinity;
    case 'remove-service':
    case 'remove-network':
    case 'prune-network':
      return 0;
  }
}
