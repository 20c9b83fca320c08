// The fields of a container that skein does not serve. One that has no effect in today's Docker either gets a warning. Any
// other is refused by name. Empty values and defaults pass.
import { DOMAIN_LABEL } from '../../../../shared/api/domain_label.ts';
import { endpointWarnings } from '../../../../shared/container/endpoint_options.ts';
import { isServerDriver } from '../../../../shared/logging/log_driver.ts';
import type { LogDriver } from '../../../../shared/model/cluster.ts';
import type { ContainerConfig } from '../../../../worker/plain_container/api.ts';
import { notImplemented } from '../../errors.ts';
import type { Fields } from '../../fields.ts';

/** Of Windows, or of kernels that are gone. */
const IGNORED = [
  'Cgroup',
  'KernelMemory',
  'KernelMemoryTCP',
  'CpuCount',
  'CpuPercent',
  'IOMaximumIOps',
  'IOMaximumBandwidth',
];
/** Clients can send these in an update, and dockerd does not change them. */
const FIXED = [
  'Devices',
  'DeviceRequests',
  'DeviceCgroupRules',
  'Ulimits',
  'OomKillDisable',
  'BlkioWeightDevice',
  'BlkioDeviceReadBps',
  'BlkioDeviceWriteBps',
  'BlkioDeviceReadIOps',
  'BlkioDeviceWriteIOps',
];

/** Values that mean the default, besides the empty ones. */
const DEFAULTS: Readonly<Record<string, readonly unknown[]>> = {
  Isolation: ['default'],
};

/** @throws SkeinError `not-implemented` */
export function refuseUnservedConfig(host: Fields): void {
  for (const [name, defaults] of Object.entries(DEFAULTS)) {
    const value = host.anything(name);
    if (!isEmpty(value) && !defaults.includes(value)) {
      throw notImplemented(`HostConfig.${name} ${JSON.stringify(value)}`);
    }
  }
}

/** @param config what was read of the same request */
export function createWarnings(
  host: Fields,
  { networking, limits, resources, logDriver, spec }: ContainerConfig,
): readonly string[] {
  const logOptions = ignoredLogOptions({
    name: logDriver?.name ?? '',
    options: host.section('LogConfig').stringMap('Config'),
  });
  return [
    ...given(host, IGNORED).map((name) => `${name} has no effect, and is ignored`),
    ...logOptions.map((name) => `log opt ${name} is ignored, because this driver has no cache`),
    ...(networking.kind === 'overlay' ? endpointWarnings(networking.networks) : []),
    ...(networking.kind === 'host' && given(host, ['PortBindings']).length > 0
      ? ["published ports are ignored, because the container has the host's network"]
      : []),
    ...(spec.labels[DOMAIN_LABEL]
      ? [`the label ${DOMAIN_LABEL} is ignored, because only services have domains: use skein stack deploy`]
      : []),
    ...(limits?.isOomKillDisabled === true && !resources?.limits.memoryBytes
      ? ['without the OOM killer the container can take all memory of the host: add --memory']
      : []),
  ];
}

export function updateWarnings(json: Fields): readonly string[] {
  return given(json, [...IGNORED, ...FIXED]).map((name) => `${name} cannot be changed, and is ignored`);
}

export function ignoredLogOptions({ name, options }: LogDriver): readonly string[] {
  return isServerDriver(name)
    ? []
    : Object.keys(options).filter((option) => /^cache-(?:disabled|compress|max-size|max-file)$/.test(option));
}

function given(json: Fields, names: readonly string[]): readonly string[] {
  return names.filter((name) => !isEmpty(json.anything(name)));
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
