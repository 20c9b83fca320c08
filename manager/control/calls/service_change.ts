// Applies a new spec to a service: keeps the previous spec, gives the new one a version, and ends or resumes an update.
// Pure. The caller has validated the spec.
import { same } from '../../../shared/model/same.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { notSupported, precondition } from '../errors.ts';
import { keepingStable } from './rollouts.ts';

/** Renaming and changing the mode are refused, as Swarm does. */
export function checkUnchangeable(service: Service, spec: ServiceSpec): void {
  if (service.spec.name !== spec.name) {
    throw notSupported('renaming services is not supported');
  }
  if (service.spec.mode.kind !== spec.mode.kind) {
    throw notSupported('service mode change is not allowed');
  }
}

/**
 * Returns the service with the new spec, and keeps the old one as previous. An equal spec keeps its version, so no task is
 * replaced, and it resumes a paused update.
 */
export function changeSpec(service: Service, spec: ServiceSpec): Service {
  const { updateStatus, ...rest } = service;
  if (same(service.spec, spec)) {
    const paused = updateStatus?.state === 'paused' || updateStatus?.state === 'rollback_paused';
    return paused ? rest : service;
  }
  return keepingStable(service, {
    ...rest,
    spec,
    specVersion: nextSpecVersion(service),
    previousSpec: service.spec,
    previousSpecVersion: service.specVersion,
  });
}

/** Exchanges the service's spec and its previous one. */
export function rollBack(service: Service, now: number): Service {
  const { previousSpec } = service;
  if (previousSpec === undefined) {
    throw precondition(`service ${service.spec.name} does not have a previous spec`);
  }
  return {
    ...service,
    spec: previousSpec,
    specVersion: service.previousSpecVersion ?? nextSpecVersion(service),
    previousSpec: service.spec,
    previousSpecVersion: service.specVersion,
    updateStatus: { state: 'rollback_started', startedAt: now, message: 'manually requested rollback' },
  };
}

/** Greater than both, because a rollback returns to the lower one and no version may be used twice. */
function nextSpecVersion(service: Service): number {
  return Math.max(service.specVersion, service.previousSpecVersion ?? 0) + 1;
}
