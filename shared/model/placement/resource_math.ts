// Adding up and comparing amounts of resources: what a node has, what tasks reserve, whether one more fits.
import type { GenericResource, ResourceSet } from './resources.ts';
import type { TaskSpec } from '../service.ts';

/** Mutable sum of resources; generic ones as counts by kind (a named resource counts one, and also under its `nameKey`). */
export interface ResourceTotals {
  nanoCpus: number;
  memoryBytes: number;
  readonly generic: Map<string, number>;
}

export const NO_RESOURCES: ResourceSet = { nanoCpus: 0, memoryBytes: 0, generic: [] };

/** The resources that a task reserves. Limits do not count. */
export function reservationsOf(spec: TaskSpec): ResourceSet {
  return spec.resources?.reservations ?? NO_RESOURCES;
}

export function noTotals(): ResourceTotals {
  return { nanoCpus: 0, memoryBytes: 0, generic: new Map() };
}

/** Adds `amount` to `totals` (`sign` 1) or takes it away (`sign` -1). */
export function addResources(totals: ResourceTotals, amount: ResourceSet, sign: 1 | -1): void {
  totals.nanoCpus += sign * amount.nanoCpus;
  totals.memoryBytes += sign * amount.memoryBytes;
  for (const resource of amount.generic) {
    totals.generic.set(resource.kind, (totals.generic.get(resource.kind) ?? 0) + sign * countOf(resource));
    if (typeof resource.value === 'string') {
      totals.generic.set(nameKey(resource), (totals.generic.get(nameKey(resource)) ?? 0) + sign);
    }
  }
}

/** True when `asked` fits into `capacity` beside what is `used`. Asking for nothing always fits. */
export function fitsBeside(capacity: ResourceSet, used: ResourceTotals, asked: ResourceSet): boolean {
  if (asked.nanoCpus > 0 && used.nanoCpus + asked.nanoCpus > capacity.nanoCpus) {
    return false;
  }
  if (asked.memoryBytes > 0 && used.memoryBytes + asked.memoryBytes > capacity.memoryBytes) {
    return false;
  }
  return asked.generic.every((resource) => {
    if (typeof resource.value === 'string' && !isNameFree(capacity, used, resource)) {
      return false;
    }
    const asking = countKind(asked, resource.kind);
    return (
      asking <= 0 || (used.generic.get(resource.kind) ?? 0) + asking <= countKind(capacity, resource.kind)
    );
  });
}

/** The resources that are asked for by name. */
export function wantedNames({ generic }: ResourceSet): readonly GenericResource[] {
  return generic.filter(({ value }) => typeof value === 'string');
}

export function nameKey({ kind, value }: GenericResource): string {
  return `${kind}=${value}`;
}

/** True if the node has this name, and no task there has asked for it. */
export function isNameFree(capacity: ResourceSet, used: ResourceTotals, wanted: GenericResource): boolean {
  const key = nameKey(wanted);
  return (used.generic.get(key) ?? 0) === 0 && wantedNames(capacity).some((one) => nameKey(one) === key);
}

export function countKind(set: ResourceSet, kind: string): number {
  let count = 0;
  for (const resource of set.generic) {
    count += resource.kind === kind ? countOf(resource) : 0;
  }
  return count;
}

function countOf(resource: GenericResource): number {
  return typeof resource.value === 'number' ? resource.value : 1;
}
