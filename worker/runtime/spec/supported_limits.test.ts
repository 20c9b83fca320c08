import { expect, it } from 'vitest';
import { supportedLimits } from './supported_limits.ts';

it('drops the limits that the kernel lacks, and names them', () => {
  const host = {
    cgroupMode: 'v2',
    controllers: new Set(['cpu', 'memory', 'io']),
    memorySwapLimit: true,
    limitSupport: { cpuList: '0', memoryNodeList: '0', files: new Set<string>() },
  } as const;
  const { kept, warnings } = supportedLimits(
    { memorySwappiness: 0, limits: { ioWeight: 300, isOomKillDisabled: true, cpuShares: 5 } },
    host,
  );
  expect(kept).toEqual({ limits: { cpuShares: 5 } });
  expect(warnings.map((one) => one.split(' ')[0])).toEqual([
    '--oom-kill-disable',
    '--blkio-weight',
    '--memory-swappiness',
  ]);
});
