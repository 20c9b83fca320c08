// What waits for the search for a gone endpoint's connections. ../test/node.test.ts shows the search on a real kernel.
import { expect, it } from 'vitest';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { viewOf } from '../test/views.ts';
import { GoneEndpoints } from './gone_endpoints.ts';

const SEARCH_MS = 3_000;
const view = viewOf([], 'net1', '10.5.0.0/24', []);

/** @param failures so many searches fail at first */
async function goneEndpoints(failures = 0) {
  const clock = new VirtualClock();
  const told: string[] = [];
  let failed = 0;
  const gone = new GoneEndpoints({
    forget: async (addresses) => {
      await clock.sleep(SEARCH_MS);
      if (failed < failures) {
        failed += 1;
        throw new Error('no memory');
      }
      told.push(`forgot ${addresses.join()}`);
    },
    forgetWhere: () => Promise.resolve(),
    onFailure: () => told.push('failed'),
  });
  const apply = async (addresses: string[], balanced: string[] = []): Promise<void> => {
    gone.note({ gone: addresses, balanced: new Set(balanced) });
    await gone.beforeBalancing();
    told.push(...balanced.map((address) => `balanced ${address}`));
    await gone.follow(view, { vips: [], ports: [] });
  };
  await apply([]);
  return { clock, gone, told, apply };
}

it('later views do not wait for a search, and share the next one', async () => {
  const { clock, told, apply } = await goneEndpoints();
  await apply(['a']);
  await apply(['b'], ['x']);
  await apply(['c']);
  await clock.advance(3 * SEARCH_MS);
  expect(told).toEqual(['balanced x', 'forgot a', 'forgot b,c']);
});

it('an address is balanced again only after its old connections are forgotten', async () => {
  const { clock, told, apply } = await goneEndpoints();
  await apply(['a']);
  await apply(['b']);
  await Promise.all([apply([], ['b']), clock.advance(3 * SEARCH_MS)]);
  expect(told).toEqual(['forgot a', 'forgot b', 'balanced b']);
});

it('a failed search is reported, and repeated with the next view', async () => {
  const { clock, told, apply } = await goneEndpoints(1);
  await apply(['a']);
  await clock.advance(SEARCH_MS);
  await apply([]);
  await clock.advance(SEARCH_MS);
  expect(told).toEqual(['failed', 'forgot a']);
});

it('a stop waits for the search', async () => {
  const { clock, gone, told, apply } = await goneEndpoints();
  await apply(['a']);
  await Promise.all([gone.stop().then(() => told.push('stopped')), clock.advance(SEARCH_MS)]);
  expect(told).toEqual(['forgot a', 'stopped']);
});
