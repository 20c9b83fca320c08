// Follows the dependencies among the services of a stack. Pure.
import type { ServiceSpec } from '../../client/types.ts';
import { dependenciesOf } from '../model.ts';

/** The names, and those of all services among the specs that they depend on. */
export function withDependencies(
  names: Iterable<string>,
  specs: readonly ServiceSpec[],
): ReadonlySet<string> {
  const known = new Map(specs.map((spec) => [spec.Name, spec]));
  const found = new Set(names);
  // The loop also visits what it adds.
  for (const name of found) {
    const spec = known.get(name);
    for (const dependency of spec === undefined ? [] : dependenciesOf(spec, known)) {
      if (known.has(dependency.name)) {
        found.add(dependency.name);
      }
    }
  }
  return found;
}

/** Each service is in a later group than those that it depends on. */
export function inWaves<T extends { readonly Spec: ServiceSpec }>(
  services: readonly T[],
): readonly (readonly T[])[] {
  const waves: (readonly T[])[] = [];
  for (let left = services; left.length > 0;) {
    const names = new Set(left.map(({ Spec }) => Spec.Name));
    const free = left.filter(({ Spec }) => !dependenciesOf(Spec, names).some(({ name }) => names.has(name)));
    // The managers refuse circles. One that was stored all the same goes at once.
    const wave = free.length > 0 ? free : left;
    waves.push(wave);
    left = left.filter((one) => !wave.includes(one));
  }
  return waves;
}
