// Networks without a leader, with real packets: dead replicas are skipped, and a new daemon takes up the last views. Root only.
import { cpSync, existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, Socket } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { homeNamespace } from '../../kernel/namespace.ts';
import { connectSocket, openSocket } from '../../kernel/sockets/socket.ts';
import { missingForEncryption } from '../encryption/probe.ts';
import { applyView, ask, call, checkNetworks, Fabric, identityOf, sh } from './fabric.ts';
import { requestOf, serviceOf, type TestTask, viewOf } from './views.ts';

const isRoot = process.getuid?.() === 0;
const canEncrypt = isRoot && missingForEncryption(homeNamespace()) === undefined;
const never = new AbortController().signal;
const NET = 'netlonely001';
const VIP = '10.5.0.2';
const ECHO_PORT = 7;
/** Emulated processors are slow. */
const CALL_MS = 20_000;
const TASKS: readonly TestTask[] = [1, 2, 2, 3].map((host, at) => ({
  id: `task${at + 1}0000000`,
  host,
  address: `10.5.0.1${at + 1}`,
}));
const CALLER = requestOf('caller000000', [[NET, '10.5.0.9']]);
const CALLERS = serviceOf('caller', '10.5.0.3', [{ id: CALLER.taskId, host: 1, address: '10.5.0.9' }]);

describe.skipIf(!isRoot)('a node without a leader', () => {
  let fabric: Fabric;
  let caller: string;
  const sandboxes: string[] = [];
  const closers: (() => unknown)[] = [];
  const viewsDirectory = () => join(fabric.host(1).execRoot, 'network', 'views');
  const routes = () => sh(join(fabric.host(1).execRoot, 'netns', `net-${NET}`), 'ip route');
  const requestFor = ({ id, address }: TestTask) => requestOf(id, [[NET, address]]);

  afterEach(async () => {
    for (const close of closers.splice(0)) {
      close();
    }
    await fabric.destroy();
  });

  /** Four replicas on three hosts, and a caller on the first. */
  async function raise(isEncrypted = false): Promise<NetworkView> {
    fabric = new Fabric(3);
    await fabric.start();
    const plain = viewOf(fabric.hosts, NET, '10.5.0.0/24', [CALLERS, serviceOf('web', VIP, TASKS)]);
    const view = isEncrypted ? encrypted(plain) : plain;
    await Promise.all(fabric.hosts.map((host) => applyView(host, view)));
    for (const [at, task] of TASKS.entries()) {
      const { netnsPath } = await fabric.host(task.host).plane.attach(requestFor(task), never);
      sandboxes[at] = netnsPath;
      fabric.serve(netnsPath, `${at + 1}`, 80);
    }
    caller = (await fabric.host(1).plane.attach(CALLER, never)).netnsPath;
    return view;
  }

  function encrypted(view: NetworkView): NetworkView {
    const nodes = view.nodes.map((node) => {
      let incarnation = '';
      fabric.host(node.overlayIndex).plane.onEncryption((state) => {
        incarnation = state.incarnation;
      });
      return { ...node, incarnation };
    });
    const encryption = { keys: [{ epoch: 1, secret: Buffer.alloc(32, 1) }], sending: 1 };
    return { ...view, nodes, driverOptions: { encrypted: '' }, encryption };
  }

  /** Of the first host. No leader speaks to the new daemon. */
  async function restart(meanwhile: () => void = () => undefined): Promise<void> {
    const host = fabric.host(1);
    await host.plane.stop();
    meanwhile();
    host.plane = fabric.makePlane(host.namespace, host.execRoot);
    await host.plane.start();
    await host.plane.readopt([CALLER, ...TASKS.filter((task) => task.host === 1).map(requestFor)]);
    host.plane.absence.begin();
  }

  /** The numbers of the replicas that the name server names. */
  async function named(): Promise<string> {
    const { output } = await ask(caller, 'busybox nslookup -type=a tasks.web 127.0.0.11');
    return Array.from(output.matchAll(/10\.5\.0\.1(\d)/g), ([, number]) => number)
      .sort()
      .join(' ');
  }

  /** What a whole round robin answers. */
  async function balanced(): Promise<string> {
    const answers = await Promise.all(TASKS.map(() => call(caller, VIP, 80)));
    return [...new Set(answers.map((answer) => answer.split(' ')[0]))].sort().join(' ');
  }

  async function expectReplicas(numbers: string): Promise<void> {
    await expect.poll(named).toBe(numbers);
    await expect.poll(balanced).toBe(numbers);
  }

  /** Opens a connection through the virtual IP. @returns a function that sends a text and waits for its echo */
  function openConnection(): (text: string) => Promise<void> {
    for (const path of sandboxes) {
      const server = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
      server.listen({ fd: openSocket(path, 'tcp', '0.0.0.0', ECHO_PORT) });
      closers.push(() => server.close());
    }
    const socket = new Socket({ fd: connectSocket(caller, VIP, ECHO_PORT) });
    closers.push(() => socket.destroy());
    let heard = '';
    socket.on('data', (chunk) => {
      heard = String(chunk);
    });
    socket.on('error', (error) => {
      heard = error.message;
    });
    return async (text) => {
      socket.write(text);
      await expect.poll(() => heard, { timeout: CALL_MS }).toBe(text);
    };
  }

  it('skips dead hosts and containers until they answer, or until a leader speaks', async () => {
    const view = await raise();
    const { plane } = fabric.host(1);
    // A container's own firewall must not make it look dead.
    sh(sandboxes[1] ?? '', 'echo 1 > /proc/sys/net/ipv4/icmp_echo_ignore_all');
    sh(fabric.host(3).namespace, 'ip link set eth0 down');
    await fabric.host(2).plane.detach(TASKS[2]?.id ?? '');
    await plane.detach(TASKS[0]?.id ?? '');
    plane.absence.begin();
    await expectReplicas('2');
    sh(fabric.host(3).namespace, 'ip link set eth0 up');
    await expectReplicas('2 4');

    plane.absence.end();
    await applyView(fabric.host(1), view);
    expect(await named()).toBe('1 2 3 4');
    const probers = () => sh(join(fabric.host(1).execRoot, 'netns', `net-${NET}`), 'cat /proc/net/packet');
    await expect.poll(() => probers().trim().split('\n')).toHaveLength(1);
    expect(await checkNetworks(plane)).toEqual({});
  });

  async function goOnAfterRestart(isEncrypted: boolean): Promise<void> {
    await raise(isEncrypted);
    const associations = () => sh(fabric.host(1).namespace, 'ip xfrm state | grep spi; ip xfrm policy');
    const before = associations();
    const echo = openConnection();
    await echo('before');
    await restart();
    await expect.poll(named).toBe('1 2 3 4');
    await echo('with names');
    // Only a table that follows the recalled view can skip a replica. This host's kernel still serves the connection.
    const namespace = join(fabric.host(3).execRoot, 'netns', `net-${NET}`);
    sh(namespace, 'echo 0 > /proc/sys/net/ipv4/conf/all/proxy_arp');
    await expectReplicas('1 2 3');
    await echo('after');
    expect(associations()).toBe(before);
    const { plane } = fabric.host(1);
    await plane.detach(CALLER.taskId);
    await plane.detach(TASKS[0]?.id ?? '');
    await plane.destroyOverlays();
    expect(existsSync(viewsDirectory())).toBe(false);
  }

  it('resolves names and skips replicas after a restart, and keeps open connections', () =>
    goOnAfterRestart(false));

  it.skipIf(!canEncrypt)('does so on an encrypted network, without its keys', () => goOnAfterRestart(true));

  it.each([
    ['was killed before it wrote', 'outdated'],
    ['kept no views', 'current'],
  ])('leaves the kernel alone if the last daemon had a later view and %s', async (_, ending) => {
    const view = await raise();
    const [old, lost] = [join(fabric.directory, 'old'), TASKS[2]?.id ?? ''];
    await restart(() => cpSync(join(viewsDirectory(), `${NET}.current`), old));
    const host = fabric.host(1);
    host.plane.absence.end();
    host.plane.setIdentity(identityOf(host));
    // Only an added task shows in the routes. For a removed one, the file's name has to tell.
    const tasks = ending === 'current' ? [...TASKS, { id: 'young', host: 3, address: '10.5.0.25' }] : [];
    await applyView(host, { ...view, version: 2, services: [CALLERS, serviceOf('web', VIP, tasks)] });
    const later = routes();
    await fabric.host(2).plane.detach(lost);
    await restart(() => {
      rmSync(join(viewsDirectory(), `${NET}.current`));
      cpSync(old, join(viewsDirectory(), `${NET}.${ending}`));
    });
    await expect.poll(named).toBe('1 2 4');
    expect(await checkNetworks(host.plane)).toEqual({});
    expect(routes()).toBe(later);
  });

  it('ignores a damaged file, and takes up the other networks', async () => {
    const view = await raise();
    const host = fabric.host(1);
    const other = viewOf(fabric.hosts, 'netdamaged01', '10.6.0.0/24', [], { vni: 4098 });
    await applyView(host, other);
    await restart(() => writeFileSync(join(viewsDirectory(), 'netdamaged01.current'), 'skein-views 1 '));
    await expect.poll(() => host.plane.views()).toEqual([view]);
    await host.plane.retainViews(new Set([NET]));
    expect(readdirSync(viewsDirectory()).sort()).toEqual(['identity', `${NET}.current`]);
  });
});
