// The daemons load the libraries of rare features only when a feature is used. Node.js logs each file that it loads.
import { stat } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { useCluster } from './support/cluster.ts';
import { logOf, projectRoot } from './support/lab.ts';
import { MIB, service } from './support/services.ts';

beforeAll(() => void vi.stubEnv('NODE_DEBUG', 'module'));
afterAll(() => void vi.unstubAllEnvs());

const cluster = useCluster({ managers: 1 });
const engine = cluster.on('h1');

const LOADED =
  /^MODULE (\d+): load ".*\/(?:libraries\/([\w-]+)\.cjs|node_modules\/@?([\w-]+)\/.*)" for module/;

/** The libraries that each process has loaded beside its bundle. skeind comes first. */
async function libraries(): Promise<readonly (readonly string[])[]> {
  const byProcess = new Map<string, Set<string>>();
  for (const line of await logOf('h1')) {
    const [, pid, own, installed = ''] = LOADED.exec(line) ?? [];
    if (pid !== undefined) {
      byProcess.set(pid, (byProcess.get(pid) ?? new Set<string>()).add(own ?? installed));
    }
  }
  // koromix has koffi's binary.
  return Array.from(byProcess.values(), (names) => [...names].filter((name) => name !== 'koromix').sort());
}

test('a manager that runs a service needs koffi and certificates, and no other library', async () => {
  await engine.createNetwork('back');
  await engine.createService(service('web', { networks: ['back'] }));
  await cluster.whole('web', 1);
  // skeind needs certificates for the list of nodes.
  expect(await libraries()).toEqual([['koffi', 'peculiar-x509'], ['peculiar-x509']]);
});

test('the first use of a feature loads its library', async () => {
  const filters = encodeURIComponent(JSON.stringify({ name: ['^web\\.\\d'] }));
  expect(await engine.call('GET', `/containers/json?filters=${filters}`)).toHaveLength(1);
  const job = { Labels: { 'skein.schedule': '@yearly' }, Mode: { ReplicatedJob: {} } };
  await engine.createService({ ...service('yearly'), ...job });
  const [skeind, manager] = await libraries();
  expect(skeind).toContain('re2js');
  expect(manager).toContain('croner');
});

test.each([
  ['daemon', 4],
  ['manager', 2.75],
])('the bundle of the %s, whose text stays in memory, has less than %d MiB', async (folder, mebibytes) => {
  const { size } = await stat(`${projectRoot}dist/${folder}/bundle.js`);
  expect(size / MIB, 'add a large library to deploy/build/on_demand.ts').toBeLessThan(mebibytes);
});
