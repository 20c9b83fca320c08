// The policy about privileges of services. It stands in labels of the swarm, so that `docker swarm update` keeps it.
import type { ClusterSpec } from '../client/types.ts';
import { UsageError } from '../errors.ts';
import { commaList, type Values } from '../flags/flag.ts';

const PREFIX = 'skein.privileges.';

export const PRIVILEGE_FLAGS = {
  'allow-privilege': commaList(
    'Let services use a privilege ("privileged", "devices", "pid", "ipc", "shm-size", "capabilities")',
  ),
  'deny-privilege': commaList('Refuse services that use a privilege (default: all but "capabilities")'),
};

/** @throws UsageError */
export function withPrivileges(
  spec: ClusterSpec,
  { 'allow-privilege': allowed, 'deny-privilege': denied }: Values<typeof PRIVILEGE_FLAGS>,
): ClusterSpec {
  const both = allowed.find((name) => denied.includes(name));
  if (both !== undefined) {
    throw new UsageError(`cannot both allow and deny ${both}`);
  }
  const rules = [...allowed, ...denied].map((name) => [
    PREFIX + name,
    denied.includes(name) ? 'deny' : 'allow',
  ]);
  return rules.length === 0 ? spec : { ...spec, Labels: { ...spec.Labels, ...Object.fromEntries(rules) } };
}

/** For `info`. Empty while the swarm has the default policy. */
export function privilegeLines({ Labels: labels = {} }: ClusterSpec): readonly string[] {
  const rules = Object.entries(labels)
    .filter(([key]) => key.startsWith(PREFIX))
    .map(([key, value]) => `   ${key.slice(PREFIX.length)}: ${value}`);
  return rules.length === 0 ? [] : ['  Service Privileges:', ...rules.sort()];
}
