// The table of roles has a row for each route, and no other. `test/hostile/roles.test.ts` calls them all.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { allRoutes, type FoundRoute } from '../../../test/support/api/all_routes.ts';
import { type ApiBed, apiBed } from '../../../test/support/api/api_bed.ts';
import { ROUTE_RULES, ruleOf } from './route_rules.ts';

let bed: ApiBed;
beforeAll(async () => {
  bed = await apiBed();
});
afterAll(() => bed.close());

function withoutRow(routes: readonly FoundRoute[]): readonly string[] {
  return routes.map(({ key }) => key).filter((key) => !(key in ROUTE_RULES));
}

it('every route has a row in route_rules.ts', async () => {
  expect(withoutRow(await allRoutes(bed.backend))).toEqual([]);
});

it('every row has a route', async () => {
  const keys = (await allRoutes(bed.backend)).map(({ key }) => key);
  expect(Object.keys(ROUTE_RULES).filter((row) => !keys.includes(row.replace(/\*.*/, '*')))).toEqual([]);
});

it('a new route or upgrade is noticed, and is closed meanwhile', async () => {
  const routes = await allRoutes(bed.backend, [
    (app, _backend, { upgrades }) => {
      app.get('/skein/new', () => '');
      upgrades.add('POST', '/skein/new/:id', () => undefined);
    },
  ]);
  expect(withoutRow(routes)).toEqual(['GET /skein/new', 'POST /skein/new/:id']);
  expect(routes.map(({ method, path }) => ruleOf(method, path).role)).toEqual(['admin', 'admin']);
});
