// The limits of Docker's HostConfig that plain containers have and services lack. The worker checks them against its host.
import type { ContainerConfig } from '../../../../worker/plain_container/api.ts';
import type { DeviceLimit, HostLimits } from '../../../../worker/runtime/host_options.ts';
import type { Fields } from '../../fields.ts';

const NUMBERS = {
  cpuShares: 'CpuShares',
  cpuPeriodUs: 'CpuPeriod',
  cpuQuotaUs: 'CpuQuota',
  realtimePeriodUs: 'CpuRealtimePeriod',
  realtimeRuntimeUs: 'CpuRealtimeRuntime',
  memoryReservationBytes: 'MemoryReservation',
  memorySwapBytes: 'MemorySwap',
  ioWeight: 'BlkioWeight',
} as const;
const TEXTS = { cpuSet: 'CpusetCpus', memoryNodes: 'CpusetMems' } as const;
const RATES = {
  readBytes: 'BlkioDeviceReadBps',
  writeBytes: 'BlkioDeviceWriteBps',
  readOperations: 'BlkioDeviceReadIOps',
  writeOperations: 'BlkioDeviceWriteIOps',
} as const;

/** Undefined if there is none. */
export function readHostLimits(host: Fields): HostLimits | undefined {
  const ioWeights = readDeviceLimits(host, 'BlkioWeightDevice', 'Weight');
  const io = present(RATES, (name) => readDeviceLimits(host, name, 'Rate'));
  const limits: HostLimits = {
    ...present(NUMBERS, (name) => host.number(name)),
    ...present(TEXTS, (name) => host.string(name)),
    ...(host.boolean('OomKillDisable') && { isOomKillDisabled: true }),
    ...(ioWeights.length > 0 && { ioWeights }),
    ...(Object.keys(io).length > 0 && { io }),
  };
  return Object.keys(limits).length === 0 ? undefined : limits;
}

function readDeviceLimits(host: Fields, name: string, unit: string): readonly DeviceLimit[] {
  return host.objects(name).map((item) => ({ path: item.string('Path'), value: item.unsigned(unit) }));
}

/** The fields that are neither 0 nor empty. */
function present<K extends string, T extends number | string | readonly unknown[]>(
  names: Readonly<Record<K, string>>,
  read: (name: string) => T,
): Partial<Record<K, T>> {
  const found: Partial<Record<K, T>> = {};
  for (const key in names) {
    const value = read(names[key]);
    if (typeof value === 'number' ? value !== 0 : value.length > 0) {
      found[key] = value;
    }
  }
  return found;
}

export function writeHostLimits({ limits = {}, resources }: ContainerConfig): Record<string, unknown> {
  const memory = resources?.limits.memoryBytes ?? 0;
  const written = (list: readonly DeviceLimit[] = [], unit: string) =>
    list.map(({ path, value }) => ({ Path: path, [unit]: value }));
  const fields = (names: Readonly<Record<string, string>>, values: object, fallback: unknown) =>
    Object.entries(names).map(([key, name]) => [name, new Map(Object.entries(values)).get(key) ?? fallback]);
  return {
    ...Object.fromEntries(fields(NUMBERS, limits, 0)),
    ...Object.fromEntries(fields(TEXTS, limits, '')),
    MemorySwap: limits.memorySwapBytes ?? memory * 2,
    OomKillDisable: limits.isOomKillDisabled ?? false,
    BlkioWeightDevice: written(limits.ioWeights, 'Weight'),
    BlkioDeviceReadBps: written(limits.io?.readBytes, 'Rate'),
    BlkioDeviceWriteBps: written(limits.io?.writeBytes, 'Rate'),
    BlkioDeviceReadIOps: written(limits.io?.readOperations, 'Rate'),
    BlkioDeviceWriteIOps: written(limits.io?.writeOperations, 'Rate'),
  };
}
