// GET /system/df from API 1.52 on: sums for each kind of object, made of the lists that earlier versions get.
import { compact, Fields } from '../../fields.ts';

interface Share {
  readonly isActive: boolean;
  /** What its removal would free. */
  readonly bytes: number;
}

/** @param isVerbose each kind has its list too */
export function writeUsageSums(lists: object, isVerbose: boolean): Record<string, unknown> {
  const json = new Fields(lists, 'DiskUsage');
  const sums = (name: string, shareOf: (item: Fields) => Share, totalBytes?: number) => {
    if (!Array.isArray(json.anything(name))) {
      return undefined;
    }
    const shares = json.objects(name).map(shareOf);
    const unused = shares.filter(({ isActive }) => !isActive);
    return {
      TotalCount: shares.length,
      ActiveCount: shares.length - unused.length,
      TotalSize: totalBytes ?? sum(shares),
      Reclaimable: sum(unused),
      ...(isVerbose && { Items: json.anything(name) }),
    };
  };
  return compact({
    ImageUsage: sums(
      'Images',
      (image) => ({
        isActive: image.number('Containers') > 0,
        bytes: image.number('Size') - image.number('SharedSize'),
      }),
      json.number('LayersSize'),
    ),
    ContainerUsage: sums('Containers', (container) => ({
      isActive: ['running', 'paused', 'restarting'].includes(container.string('State')),
      bytes: container.number('SizeRw'),
    })),
    VolumeUsage: sums('Volumes', (volume) => ({
      isActive: volume.section('UsageData').number('RefCount') > 0,
      bytes: Math.max(volume.section('UsageData').number('Size'), 0),
    })),
    BuildCacheUsage: sums('BuildCache', (entry) => ({
      isActive: entry.boolean('InUse'),
      bytes: entry.number('Size'),
    })),
  });
}

function sum(shares: readonly Share[]): number {
  return shares.reduce((total, { bytes }) => total + bytes, 0);
}
