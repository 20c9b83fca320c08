import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { backupTags, partTags, readBackups } from './catalog.ts';

it('any name, path and mark survives in tags', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a/,=% \n2Cé'), minLength: 1 });
  await fc.assert(
    fc.property(fc.array(fc.tuple(text, text)), (pairs) => {
      const [paths, without] = [new Map(pairs), new Map(pairs.map(([name, path]) => [name, [path, name]]))];
      const part = { key: 'k', kind: 'files', nodeId: 'n', paths, marks: paths, without } as const;
      const snapshots = [
        { id: 'part', tags: partTags('s', part) },
        {
          id: 'b',
          tags: backupTags({ clusterId: 'c', series: 's', number: 1, time: 1, isComplete: true }, ['k']),
        },
      ];
      expect(snapshots.flatMap(({ tags }) => tags).join('')).not.toMatch(/[,\s]/);
      expect(readBackups(snapshots)[0]?.parts).toEqual([{ ...part, snapshotId: 'part' }]);
    }),
    { seed: 1 },
  );
});
