// What a container uses, as the columns of `skein stats`: docker's arithmetic.
import type { RowFields } from '../../format/list.ts';
import { binarySize, humanSize, shortId } from '../../../shared/formats/units.ts';

interface Cpu {
  readonly cpu_usage: { readonly total_usage: number; readonly percpu_usage?: readonly number[] | null };
  readonly system_cpu_usage?: number;
  readonly online_cpus?: number;
}

export interface Stats {
  readonly id: string;
  readonly name: string;
  readonly cpu_stats: Cpu;
  readonly precpu_stats: Cpu;
  readonly memory_stats: {
    readonly usage?: number;
    readonly limit?: number;
    readonly stats?: Readonly<Record<string, number>>;
  };
  readonly pids_stats?: { readonly current?: number };
  readonly blkio_stats?: {
    readonly io_service_bytes_recursive?: readonly { readonly op: string; readonly value: number }[] | null;
  };
  readonly networks?: Readonly<Record<string, { readonly rx_bytes: number; readonly tx_bytes: number }>>;
}

export function statsRow(asked: string, stats: Stats, isWhole: boolean): RowFields {
  const { memory_stats: memory, networks = {}, blkio_stats, pids_stats } = stats;
  const { usage = 0, limit = 0 } = memory;
  // The kernel drops cached files when it needs their memory.
  const cached = memory.stats?.['total_inactive_file'] ?? memory.stats?.['inactive_file'] ?? 0;
  const used = cached < usage ? usage - cached : usage;
  const interfaces = Object.values(networks);
  const disk = (letter: string) =>
    (blkio_stats?.io_service_bytes_recursive ?? [])
      .filter(({ op }) => op.toLowerCase().startsWith(letter))
      .map(({ value }) => value);
  const sizes = (one: readonly number[], other: readonly number[]) =>
    `${humanSize(sum(one))} / ${humanSize(sum(other))}`;
  return {
    Container: asked,
    ID: isWhole ? stats.id : shortId(stats.id),
    Name: stats.name.replace(/^\//, ''),
    CPUPerc: percent(cpuShare(stats)),
    MemUsage: `${binarySize(used)} / ${binarySize(limit)}`,
    MemPerc: percent(limit === 0 ? 0 : used / limit),
    NetIO: sizes(
      interfaces.map(({ rx_bytes }) => rx_bytes),
      interfaces.map(({ tx_bytes }) => tx_bytes),
    ),
    BlockIO: sizes(disk('r'), disk('w')),
    PIDs: String(pids_stats?.current ?? 0),
  };
}

/** 1 is one processor. */
function cpuShare({ cpu_stats: now, precpu_stats: before }: Stats): number {
  const used = now.cpu_usage.total_usage - before.cpu_usage.total_usage;
  const all = (now.system_cpu_usage ?? 0) - (before.system_cpu_usage ?? 0);
  const processors = now.online_cpus ?? now.cpu_usage.percpu_usage?.length ?? 0;
  return used > 0 && all > 0 ? (used / all) * processors : 0;
}

function percent(share: number): string {
  return `${(share * 100).toFixed(2)}%`;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}
