// For tests: finds every route of the API, also the upgrades, so that new ones are included.
import fastify from 'fastify';
import type { RouteGroup } from '../../../daemon/api/route_group.ts';
import { type Backend, ROUTE_GROUPS } from '../../../daemon/api/routes.ts';
import { Upgrades } from '../../../daemon/api/upgrades.ts';
import { silentLogger } from '../../../shared/log.ts';
import { seededRandom } from '../../../shared/random.ts';

export interface FoundRoute {
  /** Such as `GET /services/:id`. */
  readonly key: string;
  readonly method: string;
  readonly path: string;
  readonly isUpgrade: boolean;
}

export async function allRoutes(
  backend: Backend,
  groups: readonly RouteGroup<Backend>[] = ROUTE_GROUPS,
): Promise<readonly FoundRoute[]> {
  const found: FoundRoute[] = [];
  const note = (method: string, path: string, isUpgrade: boolean) =>
    found.push({ key: `${method} ${path}`, method, path, isUpgrade });
  const app = fastify({ exposeHeadRoutes: false });
  app.addHook('onRoute', ({ method, url }) => {
    for (const one of [method].flat()) {
      note(one, url, false);
    }
  });
  const upgrades = new Upgrades(
    { app, log: silentLogger },
    { serves: () => true, admit: async (one) => one },
  );
  upgrades.add = (method, path) => note(method, path, true);
  for (const routes of groups) {
    routes(app, backend, {
      log: silentLogger,
      random: seededRandom(1),
      upgrades,
      recorder: { noteRefusal: () => {} },
    });
  }
  await app.ready();
  await app.close();
  return found.toSorted((one, other) =>
    `${one.path} ${one.method}` < `${other.path} ${other.method}` ? -1 : 1,
  );
}
