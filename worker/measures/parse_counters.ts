// Reads the text of the kernel's counter files, for both versions of cgroups. A missing file is an empty text. Pure.
import type {
  ContainerCounters,
  DeviceCounter,
  DiskCounters,
  HostCounters,
  MemoryCounters,
  NetworkCounters,
} from './api.ts';

/** The kernel counts in hundredths of a second towards programs, whatever its own tick is. */
const NS_PER_TICK = 10_000_000;
const NS_PER_US = 1_000;
/** user, nice, system, idle, iowait, irq and softirq. What follows is counted in these already. */
const CPU_FIELDS = 7;
/** Above this a limit of cgroups v1 is none. */
const LIMIT_MAX_BYTES = 2 ** 60;

type Texts = Readonly<Record<string, string>>;
export type CgroupCounters = Omit<ContainerCounters, 'networks'>;

/** Files of each version: controller and name. */
export const FILES = {
  v1: {
    perProcessor: ['cpuacct', 'cpuacct.usage_percpu'],
    times: ['cpuacct', 'cpuacct.stat'],
    throttling: ['cpu', 'cpu.stat'],
    memory: ['memory', 'memory.usage_in_bytes'],
    memoryDetails: ['memory', 'memory.stat'],
    peak: ['memory', 'memory.max_usage_in_bytes'],
    failures: ['memory', 'memory.failcnt'],
    processes: ['pids', 'pids.current'],
    processLimit: ['pids', 'pids.max'],
    diskBytes: ['blkio', 'blkio.throttle.io_service_bytes_recursive'],
    diskOperations: ['blkio', 'blkio.throttle.io_serviced_recursive'],
  },
  v2: {
    cpu: ['cpu', 'cpu.stat'],
    memory: ['memory', 'memory.current'],
    memoryDetails: ['memory', 'memory.stat'],
    memoryLimit: ['memory', 'memory.max'],
    processes: ['pids', 'pids.current'],
    processLimit: ['pids', 'pids.max'],
    disk: ['io', 'io.stat'],
  },
} as const;

export function parseVersion1(texts: Texts): CgroupCounters {
  const perProcessorNs = wordsOf(texts['perProcessor']).map(Number);
  const times = parsePairs(texts['times']);
  const throttling = parsePairs(texts['throttling']);
  const details = parsePairs(texts['memoryDetails']);
  const limit = details['hierarchical_memory_limit'] ?? 0;
  return {
    cpu: {
      usedNs: perProcessorNs.reduce((sum, one) => sum + one, 0),
      userNs: (times['user'] ?? 0) * NS_PER_TICK,
      systemNs: (times['system'] ?? 0) * NS_PER_TICK,
      perProcessorNs,
      periods: throttling['nr_periods'] ?? 0,
      throttledPeriods: throttling['nr_throttled'] ?? 0,
      throttledNs: throttling['throttled_time'] ?? 0,
    },
    memory: memoryOf(texts, details, {
      limitBytes: limit > LIMIT_MAX_BYTES ? 0 : limit,
      cached: details['total_inactive_file'],
    }),
    processes: processesOf(texts),
    disk: diskOf(parseDeviceLines(texts['diskBytes']), parseDeviceLines(texts['diskOperations'])),
  };
}

export function parseVersion2(texts: Texts): CgroupCounters {
  const cpu = parsePairs(texts['cpu']);
  const details = parsePairs(texts['memoryDetails']);
  const inNs = (name: string): number => (cpu[name] ?? 0) * NS_PER_US;
  return {
    cpu: {
      usedNs: inNs('usage_usec'),
      userNs: inNs('user_usec'),
      systemNs: inNs('system_usec'),
      perProcessorNs: [],
      periods: cpu['nr_periods'] ?? 0,
      throttledPeriods: cpu['nr_throttled'] ?? 0,
      throttledNs: inNs('throttled_usec'),
    },
    memory: memoryOf(texts, details, {
      limitBytes: numberOf(texts['memoryLimit']),
      cached: details['inactive_file'],
    }),
    processes: processesOf(texts),
    disk: diskOf(
      parseDeviceFields(texts['disk'], { rbytes: 'read', wbytes: 'write' }),
      parseDeviceFields(texts['disk'], { rios: 'read', wios: 'write' }),
    ),
  };
}

/** @param text of /proc/stat */
export function parseHost(text: string): HostCounters {
  const lines = text.split('\n', 4096).filter((line) => line.startsWith('cpu'));
  const fields = wordsOf(lines[0]).slice(1, 1 + CPU_FIELDS);
  return {
    cpuNs: fields.reduce((sum, field) => sum + Number(field), 0) * NS_PER_TICK,
    processors: lines.length - 1,
  };
}

/** @param text of /proc/PID/net/dev */
export function parseInterfaces(text: string): Readonly<Record<string, NetworkCounters>> {
  const found: Record<string, NetworkCounters> = {};
  for (const line of text.split('\n').slice(2)) {
    const [name = '', numbers = ''] = line.trim().split(/:\s*(.*)/s);
    const fields = wordsOf(numbers).map(Number);
    // The kernel puts tunnels that nobody asked for into new namespaces. They never carry anything.
    if (name !== '' && name !== 'lo' && (/^eth/.test(name) || fields.some((field) => field > 0))) {
      found[name] = { received: interfaceOf(fields, 0), sent: interfaceOf(fields, 8) };
    }
  }
  return found;
}

function interfaceOf(fields: readonly number[], from: number) {
  const [bytes = 0, packets = 0, errors = 0, dropped = 0] = fields.slice(from);
  return { bytes, packets, errors, dropped };
}

function memoryOf(
  texts: Texts,
  details: Readonly<Record<string, number>>,
  { limitBytes, cached = 0 }: { readonly limitBytes: number; readonly cached: number | undefined },
): MemoryCounters {
  const usedBytes = numberOf(texts['memory']);
  return {
    usedBytes,
    workingBytes: cached < usedBytes ? usedBytes - cached : usedBytes,
    limitBytes,
    peakBytes: numberOf(texts['peak']),
    failures: numberOf(texts['failures']),
    details,
  };
}

function processesOf(texts: Texts) {
  return { count: numberOf(texts['processes']), limit: numberOf(texts['processLimit']) };
}

function diskOf(bytes: readonly DeviceCounter[], operations: readonly DeviceCounter[]): DiskCounters {
  const sum = (operation: string): number =>
    bytes.reduce((total, one) => total + (one.operation.toLowerCase() === operation ? one.value : 0), 0);
  return { readBytes: sum('read'), writtenBytes: sum('write'), bytes, operations };
}

/** Lines as `8:0 Read 4096`. The last one has the total of all devices. */
function parseDeviceLines(text = ''): readonly DeviceCounter[] {
  return [...text.matchAll(/^(\d+):(\d+) (\w+) (\d+)$/gm)].map(([, major, minor, operation = '', value]) => ({
    major: Number(major),
    minor: Number(minor),
    operation,
    value: Number(value),
  }));
}

/** Lines as `8:0 rbytes=4096 wbytes=0 rios=1 wios=0`. */
function parseDeviceFields(text = '', names: Readonly<Record<string, string>>): readonly DeviceCounter[] {
  return text.split('\n').flatMap((line) => {
    const [device = '', ...fields] = wordsOf(line);
    const [major, minor] = device.split(':').map(Number);
    return fields.flatMap((field) => {
      const [name = '', value] = field.split('=');
      const operation = names[name];
      return operation === undefined || major === undefined || minor === undefined
        ? []
        : [{ major, minor, operation, value: Number(value) }];
    });
  });
}

/** Lines of a name and a number. */
function parsePairs(text = ''): Readonly<Record<string, number>> {
  const pairs: Record<string, number> = {};
  for (const line of text.split('\n')) {
    const blank = line.indexOf(' ');
    if (blank > 0) {
      pairs[line.slice(0, blank)] = Number(line.slice(blank + 1));
    }
  }
  return pairs;
}

/** 0 for `max`, which means no limit. */
function numberOf(text = ''): number {
  const number = Number(text);
  return Number.isFinite(number) ? number : 0;
}

function wordsOf(text = ''): readonly string[] {
  return text.split(/\s+/).filter((word) => word !== '');
}
