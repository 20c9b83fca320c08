// Says where a deploy leaves a service, a port or a domain without a replica for a while. Pure.
import { NETWORK_OF_LABEL } from '../../../shared/api/compose_keys.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { rulesOf } from '../../service/spec/domain_rules.ts';
import { dataMounts, isJob, isScheduled } from '../model.ts';
import { hasDomains } from './domains.ts';
import { claimsOf, fixedPorts, portKey, predecessorsOf } from './order.ts';
import type { Plan } from './plan.ts';
import { replacesTasks, type Step } from './step.ts';
import { hasData, isHome, runsAlone } from './updates.ts';

export function gapsOf({ steps, removedFirst }: Plan): readonly string[] {
  const before = [...steps.flatMap(({ stored }) => stored ?? []), ...removedFirst];
  const owners = new Map(before.flatMap(({ Spec }) => claimsOf(Spec).map((claim) => [claim, Spec.Name])));
  const ports = new Set(steps.flatMap(({ spec }) => fixedPorts(spec)).map(portKey));
  const lenders = new Set(steps.filter(lendsReplicas).map(({ spec }) => spec.Name));
  return steps.flatMap((step) => {
    const { Name } = step.spec;
    const cause = causeOfGap(step);
    const taken = claimsOf(step.spec)
      .filter((claim) => (owners.get(claim) ?? Name) !== Name)
      .filter((claim) => ports.has(claim) || !lenders.has(owners.get(claim) ?? ''));
    const guests = before.filter(
      ({ Spec }) => Spec.TaskTemplate.ContainerSpec.Labels?.[NETWORK_OF_LABEL] === `service:${Name}`,
    );
    return [
      ...(cause === undefined ? [] : [`${Name} is down until its new task is ready, because ${cause}`]),
      ...(cause === undefined ? [] : guests).map(
        ({ Spec }) => `${Spec.Name} is down with ${Name}, whose network it uses`,
      ),
      ...[...predecessorsOf([step], removedFirst)]
        .filter(({ Spec, ServiceStatus }) => !isJob(Spec) && ServiceStatus?.RunningTasks !== 0)
        .map(
          ({ Spec }) =>
            `${Spec.Name} ends before ${Name} is ready, because two tasks must not write its data`,
        ),
      ...taken.map((claim) => `${claim} moves from ${owners.get(claim)}, and is down until ${Name} is ready`),
    ];
  });
}

/** True if the service has tasks that serve a domain until its new owner does. */
function lendsReplicas(step: Step): boolean {
  const { login, allowed } = rulesOf(step.spec).rules;
  const isPublic = hasDomains(step.spec) && login === '' && allowed.length === 0;
  return !replacesTasks(step) || (isPublic && causeOfGap(step) === undefined);
}

function causeOfGap(step: Step): string | undefined {
  const { action, spec, stored } = step;
  if (stored === undefined || stored.ServiceStatus?.RunningTasks === 0 || isJob(spec) || isScheduled(spec)) {
    return undefined;
  }
  if (action === 'replace') {
    return 'it is removed and created again';
  }
  const { Parallelism = 1, Order } = spec.UpdateConfig ?? {};
  const replicas = spec.Mode?.Replicated?.Replicas ?? stored.ServiceStatus?.DesiredTasks ?? 1;
  const isAtOnce = replicas > 0 && (Parallelism === 0 || Parallelism >= replicas);
  if (!replacesTasks(step) || !isAtOnce) {
    return undefined;
  }
  if (hasData(spec) && !sharesWrites(spec)) {
    return 'two tasks must not write its data';
  }
  if (runsAlone(spec) && (Order !== 'start-first' || dataMounts(spec).some(isHome))) {
    return 'two tasks cannot have its ports';
  }
  if (Order === 'start-first') {
    return undefined;
  }
  return hasDomains(spec) && !hasData(spec)
    ? 'it is updated stop-first'
    : 'it is updated stop-first. `order: start-first` under deploy.update_config avoids that';
}

export function sharesWrites({ Labels, TaskTemplate }: ServiceSpec): boolean {
  return [Labels, TaskTemplate.ContainerSpec.Labels].some((one) => one?.['skein.shared-writes'] === 'true');
}
