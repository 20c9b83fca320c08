// Resource limits of a process (`ulimit`) as people name them. Pure.
import type { ContainerSpec, Ulimit } from '../model/container.ts';

const NAMES: ReadonlySet<string> = new Set(
  'as core cpu data fsize locks memlock msgqueue nice nofile nproc rss rtprio rttime sigpending stack'.split(
    ' ',
  ),
);
/** The value for "unlimited" in the API and in Docker's command. */
export const UNLIMITED = -1;

/** The name in lower case without `RLIMIT_`; undefined when the kernel has no such limit. */
export function ulimitName(text: string): string | undefined {
  const name = text.toLowerCase().replace(/^rlimit_/, '');
  return NAMES.has(name) ? name : undefined;
}

/** Why the kernel would refuse the limit, as a sentence; undefined when it would not. */
export function ulimitProblem({ name, soft, hard }: Ulimit): string | undefined {
  if (ulimitName(name) === undefined) {
    return `invalid ulimit type: ${name}`;
  }
  const below = [soft, hard].find((value) => value < UNLIMITED);
  if (below !== undefined) {
    return `ulimit ${name}: the limit ${below} is negative: -1 means unlimited`;
  }
  return hard !== UNLIMITED && (soft === UNLIMITED || soft > hard)
    ? `ulimit soft limit must be less than or equal to hard limit: ${soft} > ${hard}`
    : undefined;
}

/** A container's own limits win. */
export function withUlimits(spec: ContainerSpec, defaults: readonly Ulimit[] = []): ContainerSpec {
  const byName = new Map([...defaults, ...spec.ulimits].map((ulimit) => [ulimitName(ulimit.name), ulimit]));
  return defaults.length === 0 ? spec : { ...spec, ulimits: [...byName.values()] };
}
