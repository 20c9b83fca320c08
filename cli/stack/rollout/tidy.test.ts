import { expect, it } from 'vitest';
import type { Client } from '../../client/client.ts';
import type { DataObject } from '../../client/types.ts';
import { releaseConfig } from '../releases.ts';
import { deployed, EMPTY, wantedOf } from '../test/project_bed.ts';
import { tidy } from './tidy.ts';

it('removes old releases with their files, but keeps the last good one', async () => {
  const config: DataObject[] = [];
  for (let Release = 1; Release <= 12; Release += 1) {
    const wanted = await wantedOf({ a: { volumes: ['./f:/f:ro'] } }, { files: { f: String(Release) } });
    const Spec = releaseConfig(
      's',
      { Release, State: Release <= 2 ? 'deployed' : 'failed', Cause: '', Changes: '' },
      wanted,
    );
    const files = deployed(wanted).data.config.map((one) => ({ ...one, ID: `file${Release}` }));
    config.push({ ID: `release${Release}`, Version: { Index: 1 }, Spec }, ...files);
  }
  const removed: string[] = [];
  const api = { delete: async (path: string) => removed.push(path.replace('/configs/', '')) };
  await tidy(api as unknown as Client, { ...EMPTY, data: { config, secret: [] } }, []);
  expect(removed.sort()).toEqual(['file1', 'file3', 'release1', 'release3']);
});
