// The Linux capabilities of a container: Docker's default set, with the changes of the spec.
import { CAPABILITIES, capabilityOf, DEFAULT_CAPABILITIES } from '../../../shared/container/capabilities.ts';
import { badSpec } from '../errors.ts';

/**
 * The sorted set of a container's capabilities.
 * @param hostSet skeind's bounding set. Of `ALL` and of the defaults, a container gets only these.
 * @throws SkeinError `bad-container-spec` for a name that does not exist
 */
export function resolveCapabilities(
  add: readonly string[],
  drop: readonly string[],
  hostSet: ReadonlySet<string>,
): readonly string[] {
  const added = add.map(normalize);
  const dropped = drop.map(normalize);
  const chosen = new Set<string>();
  if (added.includes('ALL')) {
    addAll(chosen, CAPABILITIES);
  } else if (!dropped.includes('ALL')) {
    addAll(chosen, DEFAULT_CAPABILITIES);
  }
  for (const name of [...chosen]) {
    if (!hostSet.has(name)) {
      chosen.delete(name);
    }
  }
  addAll(chosen, added);
  chosen.delete('ALL');
  for (const name of dropped) {
    chosen.delete(name);
  }
  return [...chosen].sort();
}

/** The capabilities in a `Cap…:` line of /proc/<pid>/status. */
export function capabilityNames(mask: bigint): ReadonlySet<string> {
  return new Set(CAPABILITIES.filter((_, bit) => ((mask >> BigInt(bit)) & 1n) === 1n));
}

function addAll(target: Set<string>, names: readonly string[]): void {
  for (const name of names) {
    target.add(name);
  }
}

function normalize(name: string): string {
  const known = capabilityOf(name);
  if (known === undefined) {
    throw badSpec(`unknown capability "${name}"`);
  }
  return known;
}
