// A measurement of a container in the Engine API's JSON: GET /containers/{id}/stats.
import type {
  ContainerSample,
  CpuCounters,
  DeviceCounter,
  HostCounters,
  MemoryCounters,
  NetworkCounters,
} from '../../../../worker/measures/api.ts';
import { compact, listOrNothing, numberOrNothing, timestamp } from '../../fields.ts';

/** What Go prints for no time at all. */
const NEVER = '0001-01-01T00:00:00Z';

export interface StatsSubject {
  readonly id: string;
  readonly name: string;
  readonly system?: string;
  /** Of the host: the limit of a container that has none. */
  readonly memoryBytes: number;
}

/**
 * @param sample undefined for a container that does not run
 * @param before the measurement before, from which clients see how busy the container was
 */
export function writeStats(
  { id, name, system, memoryBytes }: StatsSubject,
  sample: ContainerSample | undefined,
  before: ContainerSample | undefined,
): Record<string, unknown> {
  const networks = Object.entries(sample?.networks ?? {});
  return compact({
    id,
    name: `/${name}`,
    os_type: system,
    read: sample === undefined ? NEVER : timestamp(sample.at),
    preread: before === undefined ? NEVER : timestamp(before.at),
    pids_stats: compact({
      current: numberOrNothing(sample?.processes.count),
      limit: numberOrNothing(sample?.processes.limit),
    }),
    blkio_stats: {
      io_service_bytes_recursive: devices(sample?.disk.bytes),
      io_serviced_recursive: devices(sample?.disk.operations),
      // Kernels without the scheduler CFQ do not count these.
      io_queue_recursive: null,
      io_service_time_recursive: null,
      io_wait_time_recursive: null,
      io_merged_recursive: null,
      io_time_recursive: null,
      sectors_recursive: null,
    },
    num_procs: 0,
    storage_stats: {},
    cpu_stats: cpu(sample),
    precpu_stats: cpu(before),
    memory_stats: sample === undefined ? {} : memory(sample.memory, memoryBytes),
    networks:
      networks.length === 0
        ? undefined
        : Object.fromEntries(networks.map(([device, counters]) => [device, network(counters)])),
  });
}

function devices(counters: readonly DeviceCounter[] = []) {
  return counters.map(({ major, minor, operation, value }) => ({ major, minor, op: operation, value }));
}

function cpu(sample: { readonly cpu: CpuCounters; readonly host: HostCounters } | undefined) {
  return compact({
    cpu_usage: compact({
      total_usage: sample?.cpu.usedNs ?? 0,
      percpu_usage: listOrNothing(sample?.cpu.perProcessorNs ?? []),
      usage_in_kernelmode: sample?.cpu.systemNs ?? 0,
      usage_in_usermode: sample?.cpu.userNs ?? 0,
    }),
    system_cpu_usage: sample?.host.cpuNs,
    online_cpus: sample?.host.processors,
    throttling_data: {
      periods: sample?.cpu.periods ?? 0,
      throttled_periods: sample?.cpu.throttledPeriods ?? 0,
      throttled_time: sample?.cpu.throttledNs ?? 0,
    },
  });
}

function memory({ usedBytes, peakBytes, failures, limitBytes, details }: MemoryCounters, hostBytes: number) {
  return compact({
    usage: usedBytes,
    max_usage: numberOrNothing(peakBytes),
    failcnt: numberOrNothing(failures),
    stats: details,
    limit: limitBytes === 0 ? hostBytes : Math.min(limitBytes, hostBytes),
  });
}

function network({ received, sent }: NetworkCounters) {
  return {
    rx_bytes: received.bytes,
    rx_packets: received.packets,
    rx_errors: received.errors,
    rx_dropped: received.dropped,
    tx_bytes: sent.bytes,
    tx_packets: sent.packets,
    tx_errors: sent.errors,
    tx_dropped: sent.dropped,
  };
}
