// The images that services need, while tasks come and go.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { RELEASE_IMAGES_LABEL } from '../../shared/api/stack_history.ts';
import type { KeptImage } from '../../shared/model/image.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import { config, containerSpec, service, task, taskSpec } from '../../test/support/objects.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { ImageNeeds, isLiving } from './needs.ts';

const IMAGES = ['a', 'b', 'c'].map((digit) => `sha256:${digit.repeat(64)}`);
/** More than one step of the first reading takes. */
const OTHER_TASKS = 300;

const change = fc.record({
  id: fc.constantFrom('t1', 't2', 't3'),
  image: fc.constantFrom(...IMAGES),
  state: fc.constantFrom('running', 'starting', 'failed', 'removed'),
});

it('the needs are those of the living tasks, also when tasks change during the first reading', async () => {
  const changes = fc.array(change, { maxLength: 6 });
  await fc.assert(
    fc.property(changes, changes, changes, async (before, during, after) => {
      const clock = new VirtualClock();
      clock.sliceMs = 0;
      const store = memoryStore();
      await store.update((tx) => {
        tx.create('service', service({ id: 'web' }));
        for (let number = 0; number < OTHER_TASKS; number += 1) {
          tx.create('task', task({ id: `other${number}`, serviceId: 'web' }));
        }
      });
      const apply = ({ id, image, state }: (typeof before)[number]) =>
        store.update((tx) => {
          const stored = tx.get('task', id);
          const one =
            stored ?? task({ id, serviceId: 'web', spec: taskSpec({ container: containerSpec({ image }) }) });
          if (state !== 'removed') {
            tx[stored === undefined ? 'create' : 'update']('task', {
              ...one,
              status: { ...one.status, state },
            });
          } else if (stored !== undefined) {
            tx.remove('task', id);
          }
        });
      const check = async (): Promise<void> => {
        const needOf = await needs.current();
        const used = [...store.view.all('task')].filter(isLiving).map(({ spec }) => spec.container.image);
        expect(IMAGES.filter((id) => needOf(kept(id), () => false).service !== '')).toEqual(
          IMAGES.filter((id) => used.includes(id)),
        );
      };

      await Promise.all(before.map(apply));
      const needs = new ImageNeeds({ store, clock });
      store.watch((event) => {
        for (const one of event.kind === 'commit' ? event.commit.changes : []) {
          needs.follow(one);
        }
      });
      await Promise.all(during.map(apply));
      await clock.advance(10);
      await check();
      for (const one of after) {
        await apply(one);
        await check();
      }
    }),
    { seed: 1, numRuns: 40 },
  );
});

it('the node that made an image keeps it while a release names it', async () => {
  const store = memoryStore();
  const needs = new ImageNeeds({ store, clock: new VirtualClock() });
  store.watch((event) => {
    for (const one of event.kind === 'commit' ? event.commit.changes : []) {
      needs.follow(one);
    }
  });
  const [id = ''] = IMAGES;
  const users = async () => {
    const needOf = await needs.current();
    return (['made', 'copied'] as const).map(
      (origin) => needOf({ ...kept(id), origin }, () => false).service,
    );
  };
  const release = config({ id: 'release' });
  const labels = { [RELEASE_IMAGES_LABEL]: `db other:1\nweb ${id}` };
  expect(await users()).toEqual(['', '']);
  await store.update((tx) => tx.create('config', { ...release, spec: { ...release.spec, labels } }));
  expect(await users()).toEqual(['web', '']);
  await store.update((tx) => tx.remove('config', release.id));
  expect(await users()).toEqual(['', '']);
});

function kept(id: string): KeptImage {
  return { id, likeness: '', architecture: 'amd64', origin: 'pulled', names: [] };
}
