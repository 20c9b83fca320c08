import { expect, it } from 'vitest';
import { RELEASE_LABEL, RELEASE_STATE_LABEL } from '../../../shared/api/stack_history.ts';
import type { DataObject } from '../../client/types.ts';
import { packedSpecs } from '../releases.ts';
import { deployed, EMPTY, wantedOf } from '../test/project_bed.ts';
import { oldObjects } from './old_releases.ts';

it('removes old releases with their files, but keeps the last good one', async () => {
  const config: DataObject[] = [];
  for (let Release = 1; Release <= 12; Release += 1) {
    const wanted = await wantedOf({ a: { volumes: ['./f:/f:ro'] } }, { files: { f: String(Release) } });
    const Labels = {
      [RELEASE_LABEL]: String(Release),
      [RELEASE_STATE_LABEL]: Release <= 2 ? 'deployed' : 'failed',
    };
    const Spec = { Name: `s.release.${Release}`, Labels, Data: packedSpecs(wanted) };
    const files = deployed(wanted).data.config.map((one) => ({ ...one, ID: `file${Release}` }));
    config.push({ ID: `release${Release}`, Version: { Index: 1 }, Spec }, ...files);
  }
  const { ids } = oldObjects({ ...EMPTY, data: { config, secret: [] } }, []);
  expect(ids.toSorted()).toEqual(['file1', 'file3', 'release1', 'release3']);
});
