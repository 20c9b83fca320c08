// skein system df: what images, containers and volumes take on the disk.
import type { DiskUsage } from '../client/disk_usage.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { printList, type RowFields } from '../format/list.ts';
import { totalSize } from '../../shared/formats/units.ts';
import { printDetails } from './df_details.ts';

/** Smaller logs fill no disk, and are not worth a note. */
const NOTED_LOG_BYTES = 10_000_000;

const HEADERS = {
  Type: 'TYPE',
  TotalCount: 'TOTAL',
  Active: 'ACTIVE',
  Size: 'SIZE',
  Reclaimable: 'RECLAIMABLE',
};

export const command = defineCommand({
  usage: 'system df [OPTIONS]',
  summary: 'Show disk usage',
  examples: [
    ['system df', 'see what takes the disk, and what prune would free'],
    ['system df --verbose', 'each image, container and volume'],
  ],
  flags: {
    format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE'),
    verbose: toggle('Show detailed information on space usage', 'v'),
  },
  args: { min: 0, max: 0 },
  async run({ api, stdout, stderr, now }, { flags }) {
    if (flags.verbose && flags.format !== undefined) {
      throw new UsageError('the verbose and the format options conflict');
    }
    const usage = await api.get<DiskUsage>('/system/df');
    if (flags.verbose) {
      printDetails(stdout, usage, now());
    } else {
      const columns = { headers: HEADERS, table: Object.keys(HEADERS), quiet: 'Type' };
      printList(stdout, columns, { format: flags.format, quiet: false }, summaryRows(usage));
      // The table keeps Docker's four rows, because programs read them.
      const logBytes = sum((usage.Containers ?? []).map(({ SizeLog = 0 }) => SizeLog));
      if (flags.format === undefined && logBytes >= NOTED_LOG_BYTES) {
        stderr.write(`Logs of containers take ${totalSize(logBytes)} more: --verbose lists them.\n`);
      }
    }
    return 0;
  },
});

function summaryRows(usage: DiskUsage): readonly RowFields[] {
  const images = usage.Images ?? [];
  const containers = (usage.Containers ?? []).map(({ State, SizeRw = 0 }) => ({
    isActive: ['running', 'paused', 'restarting'].includes(State),
    bytes: SizeRw,
  }));
  const volumes = (usage.Volumes ?? []).map(({ UsageData }) => ({
    isActive: (UsageData?.RefCount ?? 0) > 0,
    bytes: Math.max(0, UsageData?.Size ?? 0),
  }));
  const used = images.filter(({ Containers }) => Containers > 0);
  const usedBytes = sum(used.map(({ Size, SharedSize }) => Size - SharedSize));
  const cache = (usage.BuildCache ?? []).map(({ Size, InUse }) => ({ isActive: InUse, bytes: Size }));
  const idleBytes = sum(cache.map(({ isActive, bytes }) => (isActive ? 0 : bytes)));
  const layers = usage.LayersSize ?? 0;
  return [
    row('Images', images.length, used.length, layers, layers - usedBytes),
    rowOf('Containers', containers),
    rowOf('Local Volumes', volumes),
    { ...rowOf('Build Cache', cache), Reclaimable: totalSize(idleBytes) },
  ];
}

function rowOf(
  type: string,
  objects: readonly { readonly isActive: boolean; readonly bytes: number }[],
): RowFields {
  const unused = objects.filter(({ isActive }) => !isActive);
  const bytes = sum(objects.map((one) => one.bytes));
  return row(
    type,
    objects.length,
    objects.length - unused.length,
    bytes,
    sum(unused.map((one) => one.bytes)),
  );
}

function row(type: string, total: number, active: number, bytes: number, reclaimable: number): RowFields {
  const share = bytes > 0 ? ` (${Math.floor((reclaimable * 100) / bytes)}%)` : '';
  return {
    Type: type,
    TotalCount: String(total),
    Active: String(active),
    Size: totalSize(bytes),
    Reclaimable: `${totalSize(reclaimable)}${share}`,
  };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}
