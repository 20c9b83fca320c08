// Refuses the fields of POST /containers/create that skein does not support. A field is refused by name if its value
// would change the container. Empty values and defaults pass.
import { notImplemented } from '../../errors.ts';
import type { Fields } from '../../fields.ts';

const HOST_CONFIG: readonly string[] = ['Cgroup', 'KernelMemory', 'KernelMemoryTCP'];

/** Values that mean the default, besides the empty ones. */
const DEFAULTS: Readonly<Record<string, readonly unknown[]>> = {
  Isolation: ['default'],
  VolumeDriver: ['local'],
};

/** @throws SkeinError `not-implemented` */
export function refuseUnservedConfig(host: Fields): void {
  for (const name of HOST_CONFIG) {
    if (!isEmpty(host.anything(name))) {
      throw notImplemented(`HostConfig.${name}`);
    }
  }
  for (const [name, defaults] of Object.entries(DEFAULTS)) {
    const value = host.anything(name);
    if (!isEmpty(value) && !defaults.includes(value)) {
      throw notImplemented(`HostConfig.${name} ${JSON.stringify(value)}`);
    }
  }
}

/** Go's zero values, and lists and maps of nothing else. */
function isEmpty(value: unknown): boolean {
  if (Array.isArray(value)) {
    return value.every(isEmpty);
  }
  if (typeof value === 'object' && value !== null) {
    return Object.keys(value).length === 0;
  }
  return value === undefined || value === null || value === false || value === 0 || value === '';
}
