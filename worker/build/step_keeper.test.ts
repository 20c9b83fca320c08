import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { tarOfFiles } from '../../test/support/images/tar.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { LocalImageStore } from '../image/local_store.ts';
import { BUILD_RESULT } from '../image/store/removal.ts';
import { stepKey } from './step_cache.ts';
import { StepKeeper } from './step_keeper.ts';

const { signal } = new AbortController();

async function bed() {
  const root = mkdtempSync(join(tmpdir(), 'skt-steps-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const clock = new VirtualClock();
  const images = new LocalImageStore(
    { clock, log: silentLogger },
    { directory: root, insecure: [], defaultRegistry: '', dockerHub: '127.0.0.1:1' },
  );
  await images.start();
  const step = async (name: string) => {
    const image = await images.import(Readable.from([tarOfFiles({ name })]), {
      reference: '',
      changes: [],
      message: '',
      signal,
    });
    await images.hold(image.id, stepKey([name]));
    await clock.advance(1000);
    return image;
  };
  const keeper = new StepKeeper({ clock, images }, { root, stepsMax: 1, freeMinBytes: 0 });
  return { images, keeper, first: await step('first'), second: await step('second') };
}

it('a cache that is too large loses the steps that were not used for longest', async () => {
  const { images, keeper, first } = await bed();
  keeper.noteUse(first);
  await keeper.trim();
  await keeper.trim();
  expect(images.list()).toEqual([first]);
});

it('a prune leaves the steps of a running build', async () => {
  const { keeper, first, second } = await bed();
  await keeper.during(async () => {
    keeper.noteUse(first);
    expect((await keeper.prune()).deleted).toEqual([second.id]);
  });
});

it('the result of a build is an image like any other, and df tells what each prune frees', async () => {
  const { images, keeper, first, second } = await bed();
  await images.hold(second.id, BUILD_RESULT + second.id);
  const { totalBytes, steps } = await images.diskUsage();
  expect(await keeper.prune(() => true)).toMatchObject({
    deleted: [first.id],
    reclaimedBytes: steps.get(first.id),
  });
  expect(await images.prune(() => true)).toMatchObject({ deleted: [second.id], reclaimedBytes: totalBytes });
  expect(images.cachedSteps().size).toBe(0);
});
