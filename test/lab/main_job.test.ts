// The main job on two machines with Debian's kernel, as people type it. Then a mirrored database outlives a power cut.
// The kernels themselves show that IPVS and VXLAN carry the requests. Each test goes on where the one before ended.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Background } from '../cluster/support/background.ts';
import { importWebImage, WEB_IMAGE } from '../cluster/support/cluster.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { addressOf, clientAddress, type Host, lab } from '../cluster/support/lab.ts';
import { askFromClient, parseWeb, type WebAnswer } from '../cluster/support/traffic.ts';
import { canMirror, MirrorScene, WAIT_MS } from './mirror/scene.ts';
import { ipvsOf, rulesOf, shellInNetworkOf } from './support/kernel.ts';
import { STEP_MS, skeinOn, useMixedLab } from './support/mixed_lab.ts';

const PORT = 8080;
const VXLAN_PORT = 4789;
const KERNEL_WAIT_MS = 20_000;
const ROWS_BEFORE_THE_CUT = 50;

const cluster = useMixedLab();
const skein = async (line: string) => (await skeinOn('h1', line.split(' '))).trim();

/** One round of IPVS on this machine must reach each replica once. The other machine's must answer through VXLAN. */
async function expectBalanced(host: Host, network: string, ask: () => Promise<WebAnswer>): Promise<void> {
  const id = await skein(`network inspect --format {{.Id}} ${network}`);
  const tasks = await cluster.running('web');
  const other = cluster.workers.find((worker) => worker !== host) ?? expect.fail('one machine');
  const before = await eventually(`IPVS of ${host} has all replicas`, KERNEL_WAIT_MS, async () => {
    const state = await ipvsOf(host, id);
    expect(new Set(state.services.map(({ destinations }) => destinations.length))).toEqual(
      new Set([tasks.length]),
    );
    return state.connections;
  });
  expect(await rulesOf(host, id)).not.toMatch(/dnat ip to/);

  const fromOther = `src ${addressOf(other)} and udp dst port ${VXLAN_PORT}`;
  const capture = await Background.start(
    host,
    ['tcpdump', '--immediate-mode', '-lnAi', 'eth0', fromOther],
    'listening on',
  );
  const answers: string[] = [];
  while (answers.length < tasks.length) {
    answers.push((await ask()).replica);
  }
  expect(answers.sort()).toEqual(tasks.map(({ Slot }) => String(Slot)).sort());

  const node = await cluster.node(other);
  const remote = tasks.filter(({ NodeID }) => NodeID === node?.ID).map(({ Slot }) => `replica=${Slot}`);
  expect(remote).not.toEqual([]);
  // The kernel adds its counters up every two seconds.
  await eventually('the kernel has seen those requests', KERNEL_WAIT_MS, async () => {
    expect(new Set((await capture.read()).match(/replica=\d+/g))).toEqual(new Set(remote));
    return (await ipvsOf(host, id)).connections >= before + tasks.length;
  });
  await capture.end();
}

function expectPublished(host: Host): Promise<void> {
  return expectBalanced(host, 'ingress', async () => {
    const answer = await askFromClient(host, PORT);
    expect(answer.client).toBe(clientAddress);
    return answer;
  });
}

describe('a service on two machines', { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    await importWebImage(...cluster.workers);
  });

  test('after init and join, three managers and both machines are ready', async () => {
    await expect
      .poll(async () => (await skein('node ls --format {{.Hostname}},{{.Status}}')).split('\n'), {
        timeout: WAIT_MS,
      })
      .toEqual(cluster.hosts.map((host) => `${host},Ready`));
    expect(await skein('node ls -f role=manager --format {{.Hostname}}')).toBe(cluster.managers.join('\n'));
  });

  test('three replicas spread over both machines', async () => {
    await skein('network create --driver overlay shop');
    const flags = `--network shop -p ${PORT}:80 -e TASK_SLOT={{.Task.Slot}} --stop-signal SIGKILL`;
    await skein(`service create --name web --replicas 3 --no-resolve-image ${flags} ${WEB_IMAGE}`);
    const tasks = await cluster.whole('web', 3);
    expect(new Set(await Promise.all(tasks.map((task) => cluster.hostOf(task))))).toEqual(
      new Set(cluster.workers),
    );
  });

  test('the published port leads to each replica, by IPVS and VXLAN', () => expectPublished('h4'));

  test('the virtual IP leads from a replica to each replica, by IPVS and VXLAN', async () => {
    const [task = expect.fail('no task')] = await cluster.running('web');
    const host = await cluster.hostOf(task);
    const wget = `busybox wget -qO- http://${await cluster.vip('web', 'shop')}/cgi-bin/index.cgi`;
    const pid = task.Status.ContainerStatus?.PID ?? 0;
    await expectBalanced(host, 'shop', async () => parseWeb(await shellInNetworkOf(host, pid, wget)));
  });

  test('scaled to five, the port of the other machine leads to all five', async () => {
    await skein('service scale web=5');
    await cluster.whole('web', 5);
    await expectPublished('h5');
  });

  test('removed, it leaves no task', () => cluster.remove('web'));
});

describe.runIf(canMirror)('a mirrored database', { timeout: STEP_MS }, () => {
  const scene = new MirrorScene(cluster);
  beforeAll(() => scene.open(), STEP_MS);
  afterAll(() => scene.writers.stop());

  test('its home loses power under writing clients, and the other machine serves every row', async () => {
    await eventually(
      'rows are written',
      WAIT_MS,
      () => scene.writers.acknowledged.length >= ROWS_BEFORE_THE_CUT,
    );
    const { Home, Mirror } = await scene.atRest();
    await lab.kill(Home);
    await scene.acknowledged(Home);
    expect(await scene.writers.lostOn(Mirror)).toEqual([]);
    expect(await scene.mirrors()).toMatchObject([{ Home: Mirror, State: 'alone' }]);
  });
});
