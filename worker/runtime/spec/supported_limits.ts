// Leaves out the limits that this kernel does not have, each with a warning, as dockerd does. Pure.
import type { DesiredContainer } from '../api.ts';
import type { HostLimits } from '../host_options.ts';
import { hasIoWeights, type LimitHost } from './host_limits.ts';

export type Limited = Partial<Pick<DesiredContainer, 'limits' | 'memorySwappiness'>>;

export interface Supported<T> {
  readonly kept: T;
  readonly warnings: readonly string[];
}

export function supportedLimits<T extends Limited>(asked: T, host: LimitHost): Supported<T> {
  const has = (controller: string): boolean => host.controllers.has(controller);
  const hasOldMemory = has('memory') && host.cgroupMode !== 'v2';
  const hasDisk = has(host.cgroupMode === 'v2' ? 'io' : 'blkio');
  const table: readonly (readonly [keyof HostLimits, flag: string, isThere: boolean])[] = [
    ['cpuShares', '--cpu-shares', has('cpu')],
    ['cpuPeriodUs', '--cpu-period', has('cpu')],
    ['cpuQuotaUs', '--cpu-quota', has('cpu')],
    ['cpuSet', '--cpuset-cpus', has('cpuset')],
    ['memoryNodes', '--cpuset-mems', has('cpuset')],
    ['memoryReservationBytes', '--memory-reservation', has('memory')],
    ['memorySwapBytes', '--memory-swap', host.memorySwapLimit],
    ['isOomKillDisabled', '--oom-kill-disable', hasOldMemory],
    ['ioWeight', '--blkio-weight', hasDisk && hasIoWeights(host)],
    ['ioWeights', '--blkio-weight-device', hasDisk && hasIoWeights(host)],
    ['io', 'the rate of a block device', hasDisk],
  ];
  const limits = { ...asked.limits };
  const flags: string[] = [];
  for (const [name, flag, isThere] of table) {
    if (!isThere && limits[name] !== undefined) {
      delete limits[name];
      flags.push(flag);
    }
  }
  let kept = flags.length === 0 ? asked : { ...asked, limits };
  if (asked.memorySwappiness !== undefined && !hasOldMemory) {
    kept = { ...kept, memorySwappiness: undefined };
    flags.push('--memory-swappiness');
  }
  return {
    kept,
    warnings: flags.map((flag) => `${flag} is ignored, because the cgroups of this host lack it`),
  };
}
