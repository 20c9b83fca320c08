// skein update: other limits for a container, also while it runs.
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { UsageError } from '../errors.ts';
import { bytes, cpus, integer, text, unsigned } from '../flags/flag.ts';
import { parseBytes } from '../flags/bytes.ts';
import { containerPath } from './copy/container_path.ts';
import { parseRestartPolicy } from './options/restart_policy.ts';

export const command = defineCommand({
  usage: 'container update [OPTIONS] CONTAINER [CONTAINER...]',
  summary: 'Update configuration of one or more containers',
  aliases: ['container update', 'update'],
  examples: [
    ['update --memory 1g --memory-swap 2g db', 'give it more memory'],
    ['update --restart unless-stopped web db', 'start them again when they end'],
  ],
  flags: {
    'blkio-weight': unsigned('Block IO (relative weight), between 10 and 1000, or 0 to disable (default 0)'),
    'cpu-period': integer('Limit CPU CFS (Completely Fair Scheduler) period'),
    'cpu-quota': integer('Limit CPU CFS (Completely Fair Scheduler) quota'),
    'cpu-rt-period': integer('Limit the CPU real-time period in microseconds'),
    'cpu-rt-runtime': integer('Limit the CPU real-time runtime in microseconds'),
    'cpu-shares': integer('CPU shares (relative weight)', 'c'),
    cpus: cpus('Number of CPUs'),
    'cpuset-cpus': text('CPUs in which to allow execution (0-3, 0,1)'),
    'cpuset-mems': text('MEMs in which to allow execution (0-3, 0,1)'),
    memory: { ...bytes('Memory limit'), short: 'm' },
    'memory-reservation': bytes('Memory soft limit'),
    'memory-swap': text(
      "Swap limit equal to memory plus swap: '-1' to enable unlimited swap",
      undefined,
      'bytes',
    ),
    'pids-limit': integer('Tune container pids limit (set -1 for unlimited)'),
    restart: text('Restart policy to apply when a container exits'),
  },
  args: { min: 1 },
  run({ api, stdout, stderr }, { flags, args }) {
    if (Object.values(flags).every((value) => value === undefined)) {
      throw new UsageError('you must provide one or more flags when using this command');
    }
    const swap = flags['memory-swap'];
    const body = {
      BlkioWeight: flags['blkio-weight'],
      CpuPeriod: flags['cpu-period'],
      CpuQuota: flags['cpu-quota'],
      CpuRealtimePeriod: flags['cpu-rt-period'],
      CpuRealtimeRuntime: flags['cpu-rt-runtime'],
      CpuShares: flags['cpu-shares'],
      NanoCpus: flags.cpus,
      CpusetCpus: flags['cpuset-cpus'],
      CpusetMems: flags['cpuset-mems'],
      Memory: flags.memory,
      MemoryReservation: flags['memory-reservation'],
      MemorySwap: swap === undefined || swap === '-1' ? swap && -1 : parseBytes(swap),
      PidsLimit: flags['pids-limit'],
      RestartPolicy: flags.restart === undefined ? undefined : parseRestartPolicy(flags.restart),
    };
    return forEach(args, async (name) => {
      const answer = await api.post<{ readonly Warnings?: readonly string[] | null }>(
        containerPath(name, 'update'),
        { body },
      );
      stderr.write((answer?.Warnings ?? []).map((warning) => `${warning}\n`).join(''));
      stdout.write(`${name}\n`);
    });
  },
});
