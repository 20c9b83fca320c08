// How many requests the names of many objects cost.
import { expect, it } from 'vitest';
import { ManyById } from './many_by_id.ts';

it('thousands of objects cost one list, and a newer one is still found', async () => {
  const objects = Array.from({ length: 5_000 }, (_, at) => ({ ID: `id${at}` }));
  const requests = { single: 0, lists: 0 };
  const many = new ManyById(
    async (ID) => {
      requests.single += 1;
      return { ID };
    },
    async () => {
      requests.lists += 1;
      return objects;
    },
  );
  expect(await Promise.all(objects.map(({ ID }) => many.get(ID)))).toEqual(objects);
  expect(await many.get('newer')).toEqual({ ID: 'newer' });
  expect(requests).toEqual({ single: 51, lists: 1 });
});
