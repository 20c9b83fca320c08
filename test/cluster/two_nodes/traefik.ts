// The real Traefik routes to a service by its labels. With the label that the doctor advises, updates drop no request.
// Each test continues from the one before.
import { beforeAll, describe, expect, test } from 'vitest';
import { condaTool } from '../../support/conda_tools.ts';
import { addressOf, lab, namespaceOf } from '../support/lab.ts';
import { Load, type LoadReport, loadService } from '../support/load.ts';
import { SECOND, service, withContainer } from '../support/services.ts';
import { cluster } from './cluster.ts';

const traefik = condaTool('traefik-3');
const PORT = 8080;
const REPLICAS = 3;
/** Traefik reads the cluster every 15 s. */
const PATIENCE = { timeout: 90_000, interval: 200 };
const FLAGS = [
  '--providers.swarm.exposedByDefault=false',
  '--entryPoints.web.address=:80',
  '--api=true',
  '--global.checkNewVersion=false',
  '--global.sendAnonymousUsage=false',
];
const LABELS = {
  'traefik.enable': 'true',
  'traefik.http.routers.web.rule': 'Path(`/`)',
  'traefik.http.services.web.loadbalancer.server.port': '80',
};
const OWN_LABELS = {
  'traefik.enable': 'true',
  'traefik.http.routers.api.rule': 'PathPrefix(`/api`)',
  'traefik.http.routers.api.service': 'api@internal',
  'traefik.http.services.unused.loadbalancer.server.port': '1',
};

const doctor = async () => (await lab.exec('h1', ['skein', 'doctor'], { mayFail: true })).stdout;

async function ask(path: string): Promise<string> {
  const url = `http://${addressOf('h1')}:${PORT}${path}`;
  return (await fetch(url, { signal: AbortSignal.timeout(10_000) })).text();
}

async function targets(): Promise<readonly string[]> {
  return Object.keys(JSON.parse(await ask('/api/http/services/web@swarm')).serverStatus);
}

describe.runIf(traefik)('behind Traefik', () => {
  const engine = cluster.on('h1');

  beforeAll(async () => {
    const networks = ['front'];
    await engine.createNetwork('front');
    await engine.createService({
      ...service('web', loadService({ replicas: REPLICAS, networks })),
      Labels: LABELS,
    });
    await cluster.whole('web', REPLICAS, 60_000);
    const container = {
      Command: ['/traefik', ...FLAGS],
      Mounts: [
        // For the loader that conda-forge's build names.
        ...['/usr', '/lib', '/lib64'].map((path) => ({
          Type: 'bind',
          Source: path,
          Target: path,
          ReadOnly: true,
        })),
        { Type: 'bind', Source: traefik, Target: '/traefik', ReadOnly: true },
        { Type: 'bind', Source: '/var/run/docker.sock', Target: '/var/run/docker.sock', ReadOnly: true },
      ],
    };
    const placement = { Constraints: ['node.role==manager'] };
    await engine.createService({
      ...service('proxy', { networks, publish: PORT, container, placement }),
      Labels: OWN_LABELS,
    });
    await cluster.whole('proxy', 1);
  });

  test('default labels lead to the address of each task', async () => {
    await expect.poll(targets, PATIENCE).toHaveLength(REPLICAS);
    expect(await ask('/')).toMatch(/^[0-9a-f]{12}$/);
  });

  test("the doctor's command leads to the virtual IP", async () => {
    const [command] = /skein service update .*lbswarm.* web/.exec(await doctor()) ?? expect.unreachable();
    await lab.exec('h1', command.split(' '));
    await expect.poll(targets, PATIENCE).toEqual([`http://${await cluster.vip('web', 'front')}:80`]);
    expect(await doctor()).not.toContain('lbswarm');
  });

  test.each(['start-first', 'stop-first'])('a %s update then drops no request', async (Order) => {
    const running = async () => (await cluster.running('web')).map(({ ID }) => ID);
    const old = await running();
    const target = { from: namespaceOf('client'), address: addressOf('h1'), port: PORT, connections: 2 };
    const loads = [true, false].map((keepAlive) => new Load({ ...target, keepAlive }));
    let reports: readonly LoadReport[];
    try {
      await engine.updateService('web', (spec) => ({
        ...withContainer({ Env: [`ORDER=${Order}`] })(spec),
        UpdateConfig: { Order, Parallelism: 1, Monitor: SECOND },
      }));
      const isReplaced = async () =>
        (await engine.tasks('web')).every(
          ({ ID, Status }) => !old.includes(ID) || Status.State === 'shutdown',
        );
      await expect.poll(isReplaced, PATIENCE).toBe(true);
      await cluster.whole('web', REPLICAS);
    } finally {
      reports = await Promise.all(loads.map((load) => load.end()));
    }
    expect(reports.flatMap(({ failures }) => failures)).toEqual([]);
    expect(Math.min(...reports.map(({ answered }) => answered))).toBeGreaterThan(0);
  });
});
