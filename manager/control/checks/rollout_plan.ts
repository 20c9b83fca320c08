// Checks what a client asks of a rollout, and adds what the rollout may have to bring back.
import { COMMIT_ID, MAX_RELEASE_COMMITS } from '../../../shared/api/stack_history.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { RolloutPlan, RolloutWish } from '../../../shared/model/stack.ts';
import type { SubmitRolloutRequest } from '../../../shared/protocol/stacks.ts';
import type { ReadView } from '../../store/api.ts';
import { checkNewNetwork } from '../calls/networks.ts';
import { invalid, stackChanged } from '../errors.ts';
import { validateNetworkSpec } from './network_spec.ts';
import { validateServiceSpec } from './service_spec.ts';

/** Characters of a release's cause and of its changes. */
const MAX_TEXT_LENGTH = 2_000;

export function validateRollout({ stack, release, wish, commits }: SubmitRolloutRequest): void {
  if (stack === '') {
    throw invalid('a rollout needs the name of a stack');
  }
  const { watched: _watched, rollsBackOnFailure: _flag, isRollback: _isRollback, ...changes } = wish;
  if (release === undefined && Object.values(changes).some(({ length }) => length > 0)) {
    throw invalid('a rollout that changes something needs a release');
  }
  if (release !== undefined && Math.max(release.cause.length, release.changes.length) > MAX_TEXT_LENGTH) {
    throw invalid(`the cause and the changes of a release have at most ${MAX_TEXT_LENGTH} characters`);
  }
  if (commits.length > MAX_RELEASE_COMMITS || !commits.every((id) => COMMIT_ID.test(id))) {
    throw invalid(
      `a rollout has at most ${MAX_RELEASE_COMMITS} commits, each of 12 to 64 hexadecimal digits`,
    );
  }
  for (const { spec } of [...wish.handovers, ...wish.services]) {
    naming(spec.name, () => validateServiceSpec(spec));
    if (spec.labels[STACK_LABEL] !== stack) {
      throw invalid(`service ${spec.name} needs the label ${STACK_LABEL}=${stack}`);
    }
  }
  for (const spec of wish.networks) {
    naming(`network ${spec.name}`, () => validateNetworkSpec(spec));
  }
}

/** @throws SkeinError `stack-changed` if the plan counts on an object that is gone */
export function checkedPlan(view: ReadView, stack: string, wish: RolloutWish): RolloutPlan {
  const own = (id: Id): Service => {
    const service = view.get('service', id);
    if (service === undefined) {
      throw stackChanged(stack);
    }
    if (service.spec.labels[STACK_LABEL] !== stack) {
      throw invalid(`service ${service.spec.name} does not belong to stack ${stack}`);
    }
    return service;
  };
  const changed = [...wish.handovers, ...wish.services].filter(({ action }) => action !== 'create');
  const touched = [...new Set([...wish.removedFirst, ...changed.map(({ id }) => id)])].map(own);
  wish.removedLast.forEach(own);
  for (const { kind, id, sourceId } of wish.data) {
    if (view.get(kind, id) === undefined || view.get(kind, sourceId) === undefined) {
      throw stackChanged(stack);
    }
    if (view.get(kind, sourceId)?.spec.labels[STACK_LABEL] !== stack || id === sourceId) {
      throw invalid(`new data must come from another ${kind} of stack ${stack}`);
    }
  }
  // A displaced network still blocks its successor.
  for (const spec of wish.displacedNetworks.length === 0 ? wish.networks : []) {
    naming(`network ${spec.name}`, () => checkNewNetwork(view, spec));
  }
  const replaced = new Set(wish.services.filter(({ action }) => action === 'replace').map(({ id }) => id));
  // A giver serves its earlier domains until their takers do.
  const givers = new Set(wish.handovers.map(({ id }) => id));
  const displaced = wish.displacedNetworks.map((id) => view.get('network', id)?.spec);
  return {
    ...wish,
    servicesBefore: touched
      .filter(({ id }) => wish.rollsBackOnFailure || replaced.has(id) || givers.has(id))
      .map(({ spec }) => withNetworkNames(view, spec)),
    networksBefore: displaced.filter((spec) => spec !== undefined),
  };
}

export function withNetworkNames(view: ReadView, spec: ServiceSpec): ServiceSpec {
  const networks = spec.task.networks.map((one) => ({
    ...one,
    target: view.get('network', one.target)?.spec.name ?? one.target,
  }));
  return { ...spec, task: { ...spec.task, networks } };
}

function naming(subject: string, check: () => void): void {
  try {
    check();
  } catch (error) {
    throw error instanceof SkeinError
      ? new SkeinError(error.kind, error.code, `${subject}: ${error.message}`, { cause: error })
      : error;
  }
}
