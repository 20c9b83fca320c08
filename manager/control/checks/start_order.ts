// Refuses a start order that is malformed, or in which a service would wait for itself.
import { DEPENDS_ON_LABEL, dependenciesOf, MAX_DEPENDENCIES } from '../../../shared/model/dependency.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView } from '../../store/api.ts';
import { checkParts, type PartCheck } from './changed_parts.ts';

export function dependencyCheck(view: ReadView): PartCheck<ServiceSpec> {
  return checkParts(
    (spec) => (DEPENDS_ON_LABEL in spec.labels ? [problemOf(spec, view)] : []),
    (problem) => problem,
  );
}

function problemOf(spec: ServiceSpec, view: ReadView): string | undefined {
  if (dependenciesOf(spec) === undefined) {
    return `invalid depends-on: write up to ${MAX_DEPENDENCIES} of SERVICE:started, SERVICE:healthy or SERVICE:completed`;
  }
  const named = (name: string) =>
    name.toLowerCase() === spec.name.toLowerCase()
      ? [spec]
      : view.byName('service', name).map((other) => other.spec);
  // The loop also visits what it adds.
  const paths = new Map([[spec, spec.name]]);
  for (const [from, path] of paths) {
    for (const next of (dependenciesOf(from) ?? []).flatMap(({ names }) =>
      names.flatMap(named).slice(0, 1),
    )) {
      if (next === spec) {
        return `the service would wait for itself: ${path} -> ${spec.name}`;
      }
      paths.set(next, paths.get(next) ?? `${path} -> ${next.name}`);
    }
  }
  return managerUpgradeProblem(view.managers(), 'rollouts', 'depends-on');
}
