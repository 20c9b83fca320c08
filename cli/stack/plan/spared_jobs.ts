// Keeps the start order through a rollback, which runs no job. Pure.
import { SKIPPED_JOBS_LABEL } from '../../../shared/api/stack_labels.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { withDependencies } from '../daily/order.ts';
import { type ClusterState, DEPENDS_ON_LABEL, dependenciesOf, type WantedStack, without } from '../model.ts';
import { networkAmong, planNetworks } from './networks.ts';
import { namedServices } from './plan.ts';

/**
 * A wait for a job that has not completed would never end. The service gets that job's dependencies in its place.
 * @param jobs the names of those that stay as they are
 */
export function withoutOpenWaits(
  wanted: WantedStack,
  jobs: ReadonlySet<string>,
  cluster: ClusterState,
): WantedStack {
  const specs = new Map(wanted.services.map((spec) => [spec.Name, spec]));
  const done = completedJobs(wanted, jobs, cluster);
  const isOpen = (name: string, condition: string) =>
    jobs.has(name) && (!done.has(name) || condition === 'healthy');
  const revised = (spec: ServiceSpec): ServiceSpec => {
    const waits = new Map(dependenciesOf(spec, specs).map(({ name, condition }) => [name, condition]));
    // The loop also visits what it adds.
    for (const [name, condition] of waits) {
      const job = isOpen(name, condition) ? specs.get(name) : undefined;
      for (const behind of job === undefined ? [] : dependenciesOf(job, specs)) {
        waits.set(behind.name, waits.get(behind.name) ?? behind.condition);
      }
    }
    const left = [...waits].filter((wait) => !isOpen(...wait)).map((wait) => wait.join(':'));
    const skipped = [...waits].filter((wait) => isOpen(...wait)).map(([name]) => name);
    const Labels = {
      ...without(spec.Labels, DEPENDS_ON_LABEL),
      ...(left.length > 0 && { [DEPENDS_ON_LABEL]: left.join(',') }),
      [SKIPPED_JOBS_LABEL]: skipped.join(','),
    };
    return left.length === waits.size ? spec : { ...spec, Labels };
  };
  return { ...wanted, services: wanted.services.map((spec) => (jobs.has(spec.Name) ? spec : revised(spec))) };
}

/** Without a job that goes with its network, or whose dependencies have changed since, because those may form a circle. */
function completedJobs(
  wanted: WantedStack,
  jobs: ReadonlySet<string>,
  cluster: ClusterState,
): ReadonlySet<string> {
  const { displaced } = planNetworks(wanted, cluster);
  const orders = new Map(wanted.services.map(({ Name, Labels }) => [Name, Labels?.[DEPENDS_ON_LABEL]]));
  const completed = new Set(
    namedServices(cluster)
      .filter(
        ({ Spec, JobStatus }) => JobStatus?.Runs?.[0]?.State === 'complete' && !networkAmong(displaced, Spec),
      )
      .filter(({ Spec }) => Spec.Labels?.[DEPENDS_ON_LABEL] === orders.get(Spec.Name))
      .map(({ Spec }) => Spec.Name),
  );
  const isSettled = (name: string) => !jobs.has(name) || completed.has(name);
  return new Set([...jobs].filter((job) => [...withDependencies([job], wanted.services)].every(isSettled)));
}
