import { expect, it } from 'vitest';
import { HIDDEN } from '../../../shared/api/access.ts';
import { RELEASE_LABEL, RELEASE_STATE_LABEL } from '../../../shared/api/stack_history.ts';
import type { DataObject } from '../../client/types.ts';
import { STACK_LABEL } from '../model.ts';
import { packedSpecs, releasesAmong, specsOf } from '../releases.ts';
import { deployed, EMPTY, wantedOf } from '../test/project_bed.ts';
import { oldObjects, ownImagePaths } from './old_releases.ts';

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

it("never counts another stack's build among the images to remove", async () => {
  const wanted = await wantedOf({ a: {}, b: {} });
  const images = ['s-a:build-0123456789ab', 't-b:build-0123456789ab'];
  const services = wanted.services.map((spec, index) => ({
    ...spec,
    TaskTemplate: { ContainerSpec: { Image: images[index] ?? '' } },
  }));
  expect(services.flatMap(ownImagePaths)).toEqual([expect.stringContaining('s-a')]);
});

it('takes a release that a role may not read for no damaged one', () => {
  const Labels = { [RELEASE_LABEL]: '1', [STACK_LABEL]: 's' };
  const Spec = { Name: 's.release.1', Labels, Data: Buffer.from(HIDDEN).toString('base64') };
  expect(() => releasesAmong([{ ID: 'a', Version: { Index: 1 }, Spec }]).map(specsOf)).toThrow(
    'needs the role deploy',
  );
});
