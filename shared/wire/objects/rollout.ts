// Codecs of a rollout and of its plan.
import type { PlannedService, Rollout, RolloutFault, RolloutPlan, RolloutWish } from '../../model/stack.ts';
import { decodeTime, encodeTime, enumCodec, integer, required } from '../fields.ts';
import type { PlannedAction__Output } from '../generated/skein/v1/PlannedAction.ts';
import type { PlannedService__Output } from '../generated/skein/v1/PlannedService.ts';
import type { Rollout__Output } from '../generated/skein/v1/Rollout.ts';
import type { RolloutFaultKind__Output } from '../generated/skein/v1/RolloutFaultKind.ts';
import type { RolloutPhase__Output } from '../generated/skein/v1/RolloutPhase.ts';
import type { RolloutPlan__Output } from '../generated/skein/v1/RolloutPlan.ts';
import type { RolloutWish__Output } from '../generated/skein/v1/RolloutWish.ts';
import type { Encoded } from '../schema.ts';
import { decodeNetworkSpec, encodeNetworkSpec } from './network.ts';
import { decodeServiceSpec, encodeServiceSpec } from './service.ts';

const actions = enumCodec<PlannedAction__Output, PlannedService['action']>()({
  PLANNED_ACTION_UNSPECIFIED: undefined,
  PLANNED_ACTION_CREATE: 'create',
  PLANNED_ACTION_UPDATE: 'update',
  PLANNED_ACTION_REPLACE: 'replace',
});

const faultKinds = enumCodec<RolloutFaultKind__Output, RolloutFault['kind']>()({
  ROLLOUT_FAULT_KIND_UNSPECIFIED: undefined,
  ROLLOUT_FAULT_KIND_REFUSED: 'refused',
  ROLLOUT_FAULT_KIND_FAILED: 'failed',
  ROLLOUT_FAULT_KIND_LATE: 'late',
});

const phases = enumCodec<RolloutPhase__Output, Rollout['phase']>()({
  ROLLOUT_PHASE_UNSPECIFIED: undefined,
  ROLLOUT_PHASE_SENDING: 'sending',
  ROLLOUT_PHASE_WATCHING: 'watching',
  ROLLOUT_PHASE_CANARY: 'canary',
  ROLLOUT_PHASE_FINISHING: 'finishing',
});

function encodePlanned({ action, id, spec }: PlannedService): Encoded<PlannedService__Output> {
  return { action: actions.encode(action), id, spec: encodeServiceSpec(spec) };
}

function decodePlanned({ action, id, spec }: PlannedService__Output): PlannedService {
  return {
    action: actions.decode(action, 'PlannedService.action'),
    id,
    spec: decodeServiceSpec(required(spec, 'PlannedService.spec')),
  };
}

export function encodeWish(wish: RolloutWish): Encoded<RolloutWish__Output> {
  return {
    removedFirst: wish.removedFirst,
    displacedNetworks: wish.displacedNetworks,
    networks: wish.networks.map(encodeNetworkSpec),
    handovers: wish.handovers.map(encodePlanned),
    services: wish.services.map(encodePlanned),
    watched: wish.watched,
    data: wish.data.map(({ kind, ...rest }) => ({ ...rest, isSecret: kind === 'secret' })),
    removedLast: wish.removedLast,
    prunedNetworks: wish.prunedNetworks,
    rollsBackOnFailure: wish.rollsBackOnFailure,
    isRollback: wish.isRollback,
  };
}

export function decodeWish(wire: RolloutWish__Output): RolloutWish {
  return {
    removedFirst: wire.removedFirst,
    displacedNetworks: wire.displacedNetworks,
    networks: wire.networks.map(decodeNetworkSpec),
    handovers: wire.handovers.map(decodePlanned),
    services: wire.services.map(decodePlanned),
    watched: wire.watched.map(({ name, isChanged }) => ({ name, isChanged })),
    data: wire.data.map(({ isSecret, id, sourceId, labels }) => ({
      kind: isSecret ? 'secret' : 'config',
      id,
      sourceId,
      labels,
    })),
    removedLast: wire.removedLast,
    prunedNetworks: wire.prunedNetworks,
    rollsBackOnFailure: wire.rollsBackOnFailure,
    isRollback: wire.isRollback,
  };
}

export function encodePlan(plan: RolloutPlan): Encoded<RolloutPlan__Output> {
  return {
    wish: encodeWish(plan),
    servicesBefore: plan.servicesBefore.map(encodeServiceSpec),
    networksBefore: plan.networksBefore.map(encodeNetworkSpec),
  };
}

export function decodePlan(wire: RolloutPlan__Output): RolloutPlan {
  return {
    ...decodeWish(required(wire.wish, 'RolloutPlan.wish')),
    servicesBefore: wire.servicesBefore.map(decodeServiceSpec),
    networksBefore: wire.networksBefore.map(decodeNetworkSpec),
  };
}

export function encodeRollout({ since, watchedSince, ...rollout }: Rollout): Encoded<Rollout__Output> {
  return {
    ...rollout,
    phase: phases.encode(rollout.phase),
    sinceUs: encodeTime(since),
    watchedSinceUs: encodeTime(watchedSince),
    faults: rollout.faults.map((fault) => ({ ...fault, kind: faultKinds.encode(fault.kind) })),
  };
}

export function decodeRollout(wire: Rollout__Output): Rollout {
  return {
    stack: wire.stack,
    releaseId: wire.releaseId,
    phase: phases.decode(wire.phase, 'Rollout.phase'),
    isUndoing: wire.isUndoing,
    cursor: wire.cursor,
    since: decodeTime(wire.sinceUs, 'Rollout.since'),
    timeoutMs: integer(wire.timeoutMs, 'Rollout.timeoutMs'),
    watchedSince: decodeTime(wire.watchedSinceUs, 'Rollout.watchedSince'),
    watched: wire.watched.map(({ name, isChanged }) => ({ name, isChanged })),
    faults: wire.faults.map(({ kind, subject, text, taskId }) => ({
      kind: faultKinds.decode(kind, 'RolloutFault.kind'),
      subject,
      text,
      taskId,
    })),
    isUndone: wire.isUndone,
  };
}
