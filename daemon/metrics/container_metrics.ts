// The metrics of containers, under cAdvisor's names and labels, so that boards and alerts for cAdvisor work. Pure.
import { labelText, metric, type Series } from '../../shared/metrics/exposition.ts';
import type { ContainerSample, DeviceCounter } from '../../worker/measures/api.ts';

const NANO = 1e9;
/** The period in which the kernel hands out a limit of processor time, µs. */
const CPU_PERIOD_US = 100_000;
/** Other labels stay out, because people keep password hashes in them and the metrics port has no login. */
const SHOWN_LABEL =
  /^com\.docker\.(?:swarm\.(?:node|service|task)\.(?:id|name)|stack\.namespace|compose\.(?:project|service))$/;

export interface MeasuredContainer extends ContainerSample {
  readonly id: string;
  readonly name: string;
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly startedAt: number;
  readonly restarts: number;
  /** 0: no limit. */
  readonly limitNanoCpus: number;
}

/** A number, or series with further labels. */
type Row = readonly [
  name: string,
  help: string,
  read: (one: MeasuredContainer) => number | readonly Series[],
];

const ROWS: readonly Row[] = [
  ['cpu_usage_seconds_total', 'Processor time.', ({ cpu }) => [['cpu="total"', cpu.usedNs / NANO]]],
  ['cpu_user_seconds_total', 'Processor time in programs.', ({ cpu }) => cpu.userNs / NANO],
  ['cpu_system_seconds_total', 'Processor time in the kernel.', ({ cpu }) => cpu.systemNs / NANO],
  ['cpu_cfs_periods_total', 'Periods of work under a limit.', ({ cpu }) => cpu.periods],
  ['cpu_cfs_throttled_periods_total', 'Periods that hit the limit.', ({ cpu }) => cpu.throttledPeriods],
  ['cpu_cfs_throttled_seconds_total', 'Time lost to the limit.', ({ cpu }) => cpu.throttledNs / NANO],
  ['spec_cpu_period', 'Length of a period in microseconds.', () => CPU_PERIOD_US],
  [
    'spec_cpu_quota',
    'Microseconds allowed in a period.',
    ({ limitNanoCpus }) => (limitNanoCpus === 0 ? [] : (limitNanoCpus * CPU_PERIOD_US) / NANO),
  ],
  ['memory_usage_bytes', 'Memory, with all caches.', ({ memory }) => memory.usedBytes],
  ['memory_working_set_bytes', 'Memory, without idle caches.', ({ memory }) => memory.workingBytes],
  ['memory_rss', 'Bytes of anonymous memory.', memoryDetail('total_rss', 'anon')],
  ['memory_cache', 'Bytes of cached files.', memoryDetail('total_cache', 'file')],
  ['spec_memory_limit_bytes', 'Limit of memory, or 0.', ({ memory }) => memory.limitBytes],
  ['fs_reads_bytes_total', 'Bytes read from a device.', ({ disk }) => byDevice(disk.bytes, 'read')],
  ['fs_writes_bytes_total', 'Bytes written to a device.', ({ disk }) => byDevice(disk.bytes, 'write')],
  ['fs_reads_total', 'Reads from a device.', ({ disk }) => byDevice(disk.operations, 'read')],
  ['fs_writes_total', 'Writes to a device.', ({ disk }) => byDevice(disk.operations, 'write')],
  ...networkRows('receive', 'received'),
  ...networkRows('transmit', 'sent'),
  ['threads', 'Processes and their threads.', ({ processes }) => processes.count],
  ['threads_max', 'Limit of processes and threads, or 0.', ({ processes }) => processes.limit],
  ['restarts_total', 'Restarts by the restart policy of a plain container.', ({ restarts }) => restarts],
  ['start_time_seconds', 'When the container started.', ({ startedAt }) => Math.floor(startedAt / 1000)],
  ['last_seen', 'When the container was measured.', ({ at }) => Math.floor(at / 1000)],
];

/** The text of each metric. */
export function containerMetrics(containers: readonly MeasuredContainer[]): readonly string[] {
  const labelled = containers.map((container) => ({ container, labels: labelsOf(container) }));
  return ROWS.map(([name, help, read]) => {
    const series = labelled.flatMap(({ container, labels }): readonly Series[] => {
      const found = read(container);
      return typeof found === 'number'
        ? [[labels, found]]
        : found.map(([more, value]) => [`${labels},${more}`, value]);
    });
    return metric(`container_${name}`, help, series);
  });
}

function labelsOf({ id, name, image, labels }: MeasuredContainer): string {
  const shown = Object.entries(labels).filter(([key]) => SHOWN_LABEL.test(key));
  return labelText({
    ...Object.fromEntries(shown.map(([key, value]) => [`container_label_${key}`, value])),
    // Boards select containers by `id=~"/docker/.*"`.
    id: `/docker/${id}`,
    image,
    name,
  });
}

function memoryDetail(inVersion1: string, inVersion2: string): Row[2] {
  return ({ memory: { details } }) => details[inVersion1] ?? details[inVersion2] ?? [];
}

function byDevice(counters: readonly DeviceCounter[], wanted: string): readonly Series[] {
  return counters
    .filter(({ operation }) => operation.toLowerCase() === wanted)
    .map(({ major, minor, value }) => [`device="/dev/block/${major}:${minor}"`, value]);
}

function networkRows(word: string, direction: 'received' | 'sent'): readonly Row[] {
  const counters = [
    ['bytes', 'bytes', `Bytes ${direction}.`],
    ['packets', 'packets', `Packets ${direction}.`],
    ['errors', 'errors', `Packets not ${direction} because of errors.`],
    ['packets_dropped', 'dropped', `Packets dropped instead of ${direction}.`],
  ] as const;
  return counters.map(([name, field, help]) => [
    `network_${word}_${name}_total`,
    help,
    ({ networks }) =>
      Object.entries(networks).map(([link, all]) => [labelText({ interface: link }), all[direction][field]]),
  ]);
}
