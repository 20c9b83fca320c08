// Translates the limits that only plain containers have: processor shares and sets, swap, and disk throughput. A value that
// cannot work on this host is an error with Docker's sentence. Pure.
import { badSpec, limitUnsupported } from '../errors.ts';
import type { FoundDevices } from '../host/device_nodes.ts';
import type { HostFacts } from '../host/host_facts.ts';
import type { DeviceLimit, HostLimits } from '../host_options.ts';
import { readNumberList } from './number_list.ts';
import type { OciBlockIo, OciCpu, OciMemory } from './oci_spec.ts';

/** Docker's minimum. */
const RESERVATION_MIN_BYTES = 6 * 1024 * 1024;
const PERIOD_US = { min: 1000, max: 1_000_000 } as const;
const WEIGHT = { min: 10, max: 1000 } as const;

export type LimitHost = Pick<HostFacts, 'cgroupMode' | 'controllers' | 'memorySwapLimit' | 'limitSupport'>;

/** @param nanoCpus `--cpus`, which sets quota and period by itself */
export function cpuOptions(limits: HostLimits, nanoCpus: number, host: LimitHost): Partial<OciCpu> {
  const { cpuShares = 0, cpuPeriodUs = 0, cpuQuotaUs = 0, cpuSet = '', memoryNodes = '' } = limits;
  const { realtimePeriodUs = 0, realtimeRuntimeUs = 0 } = limits;
  if (cpuShares < 0) {
    throw badSpec(`invalid CPU shares (${cpuShares}): value must be a positive integer`);
  }
  if (nanoCpus > 0 && (cpuPeriodUs !== 0 || cpuQuotaUs > 0)) {
    const other = cpuPeriodUs !== 0 ? 'Period' : 'Quota';
    throw badSpec(`Conflicting options: Nano CPUs and CPU ${other} cannot both be set.`);
  }
  if (cpuPeriodUs !== 0 && (cpuPeriodUs < PERIOD_US.min || cpuPeriodUs > PERIOD_US.max)) {
    throw badSpec('CPU cfs period can not be less than 1ms (i.e. 1000) or larger than 1s (i.e. 1000000)');
  }
  if (cpuQuotaUs > 0 && cpuQuotaUs < PERIOD_US.min) {
    throw badSpec('CPU cfs quota can not be less than 1ms (i.e. 1000)');
  }
  if (realtimePeriodUs !== 0 || realtimeRuntimeUs !== 0) {
    if (!host.limitSupport.files.has('cpu.rt_runtime_us')) {
      throw badSpec('Your kernel does not support CPU real-time scheduler');
    }
    if (realtimePeriodUs !== 0 && realtimeRuntimeUs > realtimePeriodUs) {
      throw badSpec('cpu real-time runtime cannot be higher than cpu real-time period');
    }
  }
  need(host, 'the cpu limit', 'cpu', cpuShares + cpuPeriodUs + Math.max(cpuQuotaUs, 0) > 0);
  need(host, 'the set of processors', 'cpuset', cpuSet + memoryNodes !== '');
  checkList('CPUs', 'cpuset cpus', cpuSet, host.limitSupport.cpuList);
  checkList('memory nodes', 'cpuset mems', memoryNodes, host.limitSupport.memoryNodeList);
  return {
    ...(cpuShares > 0 && { shares: cpuShares }),
    ...(cpuPeriodUs > 0 && { period: cpuPeriodUs }),
    ...(cpuQuotaUs !== 0 && { quota: cpuQuotaUs }),
    ...(realtimePeriodUs > 0 && { realtimePeriod: realtimePeriodUs }),
    ...(realtimeRuntimeUs !== 0 && { realtimeRuntime: realtimeRuntimeUs }),
    ...(cpuSet !== '' && { cpus: cpuSet }),
    ...(memoryNodes !== '' && { mems: memoryNodes }),
  };
}

function checkList(what: string, name: string, asked: string, available: string): void {
  if (asked === '') {
    return;
  }
  const numbers = readNumberList(asked);
  if (numbers === undefined) {
    throw badSpec(`Invalid value ${asked} for ${name}`);
  }
  const present = readNumberList(available);
  if ([...numbers].some((number) => present?.has(number) !== true)) {
    throw badSpec(`Requested ${what} are not available - requested ${asked}, available: ${available}`);
  }
}

/** @param limit bytes of memory, 0: no limit */
export function memoryOptions(limits: HostLimits, limit: number, host: LimitHost): OciMemory {
  const { memoryReservationBytes: reservation = 0, memorySwapBytes = 0, isOomKillDisabled = false } = limits;
  if (limit === 0 && memorySwapBytes > 0) {
    throw badSpec('You should always set the Memory limit when using Memoryswap limit, see usage');
  }
  if (memorySwapBytes > 0 && memorySwapBytes < limit) {
    throw badSpec('Minimum memoryswap limit should be larger than memory limit, see usage');
  }
  if (memorySwapBytes < -1) {
    throw badSpec(`invalid memory swap ${memorySwapBytes}: write -1 for unlimited swap`);
  }
  if (reservation > 0 && reservation < RESERVATION_MIN_BYTES) {
    throw badSpec('Minimum memory reservation allowed is 6MB');
  }
  if (limit > 0 && reservation > limit) {
    throw badSpec('Minimum memory limit can not be less than memory reservation limit, see usage');
  }
  need(host, 'the memory reservation', 'memory', reservation > 0);
  need(host, '--oom-kill-disable', 'memory', isOomKillDisabled);
  if (isOomKillDisabled && host.cgroupMode === 'v2') {
    throw badSpec('the OOM killer cannot be disabled for one container: this host has cgroups v2');
  }
  if (memorySwapBytes !== 0 && memorySwapBytes !== limit * 2 && limit > 0 && !host.memorySwapLimit) {
    throw badSpec(
      'this kernel does not count swap for each container: boot it with swapaccount=1, or drop --memory-swap',
    );
  }
  return {
    ...(limit > 0 && { limit }),
    // Memory and swap together are limited to twice the memory, as in Docker, if the kernel counts swap.
    ...(limit > 0 && host.memorySwapLimit && { swap: memorySwapBytes === 0 ? limit * 2 : memorySwapBytes }),
    ...(reservation > 0 && { reservation }),
    ...(isOomKillDisabled && { disableOOMKiller: true }),
  };
}

export function blockIoOptions(
  { ioWeight = 0, ioWeights = [], io = {} }: HostLimits,
  host: LimitHost,
  { limited }: Pick<FoundDevices, 'limited'>,
): OciBlockIo | undefined {
  for (const weight of [ioWeight, ...ioWeights.map(({ value }) => value)].filter((one) => one !== 0)) {
    if (weight < WEIGHT.min || weight > WEIGHT.max) {
      throw badSpec(`Range of blkio weight is from ${WEIGHT.min} to ${WEIGHT.max}`);
    }
    if (!hasIoWeights(host)) {
      throw badSpec('Your kernel does not support Block I/O weight or the cgroup is not mounted');
    }
  }
  const throttled = (list: readonly DeviceLimit[] = []) =>
    list.map(({ path, value: rate }) => ({ ...numbersOf(path, limited), rate }));
  const all = {
    ...(ioWeight > 0 && { weight: ioWeight }),
    weightDevice: ioWeights.map(({ path, value }) => ({ ...numbersOf(path, limited), weight: value })),
    throttleReadBpsDevice: throttled(io.readBytes),
    throttleWriteBpsDevice: throttled(io.writeBytes),
    throttleReadIOPSDevice: throttled(io.readOperations),
    throttleWriteIOPSDevice: throttled(io.writeOperations),
  };
  const set = Object.entries(all).filter(([, value]) => typeof value === 'number' || value.length > 0);
  need(host, 'the disk limit', host.cgroupMode === 'v2' ? 'io' : 'blkio', set.length > 0);
  return set.length === 0 ? undefined : Object.fromEntries(set);
}

export function hasIoWeights({ limitSupport }: LimitHost): boolean {
  return ['blkio.weight', 'blkio.bfq.weight', 'io.weight', 'io.bfq.weight'].some((name) =>
    limitSupport.files.has(name),
  );
}

function numbersOf(path: string, devices: FoundDevices['limited']) {
  const { major = 0, minor = 0 } = devices.get(path) ?? {};
  return { major, minor };
}

function need(host: LimitHost, limit: string, controller: string, isAsked: boolean): void {
  if (isAsked && !host.controllers.has(controller)) {
    throw limitUnsupported(limit, controller);
  }
}
