// A service that publishes a port on every node, and a container of this node, want the same port. The first one gets
// it, and the other is told. Root only.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { PortConfig, PublishMode } from '../../../shared/model/networks/endpoint.ts';
import type { LinuxNetworkPlane } from '../plane.ts';
import { Fabric, call, identityOf, checkNetworks } from './fabric.ts';
import { requestOf, serviceOf, viewOf } from './views.ts';

const never = new AbortController().signal;
const INGRESS = 'ingress00001';
const replica = { id: 'taskmesh0001', host: 1, address: '10.4.0.11' };
const port = (published: number, mode: PublishMode = 'host'): PortConfig => ({
  name: '',
  protocol: 'tcp',
  target: 80,
  published,
  mode,
});

describe.runIf(process.getuid?.() === 0)('a port of a host that two want', () => {
  let fabric: Fabric;
  let plane: LinuxNetworkPlane;
  let version = 0;

  /** The service publishes these ports from now on. */
  function publish(...published: readonly number[]): void {
    version += 1;
    const ports = published.map((one) => port(one, 'ingress'));
    const service = serviceOf('web', '10.4.0.2', [replica], { ports });
    const more = { version, vni: 4096, ingress: true };
    plane.setView(viewOf(fabric.hosts, INGRESS, '10.4.0.0/24', [service], more));
  }

  /** Who answers a caller from outside. */
  const answer = async (published: number): Promise<string> =>
    (await call(fabric.client, fabric.host(1).address, published)).split(' ')[0] ?? '';

  beforeAll(async () => {
    fabric = new Fabric(1);
    await fabric.start();
    plane = fabric.host(1).plane;
    publish();
    const { netnsPath } = await plane.attach(requestOf(replica.id, [[INGRESS, replica.address]]), never);
    fabric.serve(netnsPath, replica.id, 80);
  });

  afterAll(async () => {
    await fabric.destroy();
  });

  it('the service was first: a container is refused, and one that takes any port gets another', async () => {
    publish(8080, 32_768);
    await checkNetworks(plane);
    const refused = plane.attach(requestOf('wants0000001', [], { hostPorts: [port(8080)] }), never);
    await expect(refused).rejects.toMatchObject({ code: 'host-port-taken' });
    const { ports } = await plane.attach(requestOf('wants0000002', [], { hostPorts: [port(0)] }), never);
    expect(ports).toEqual([port(32_769)]);
    expect([await answer(8080), await answer(32_768)]).toEqual([replica.id, replica.id]);
    await plane.detach('wants0000002');
  });

  it('the service has just given the port up: a container gets it at once', async () => {
    publish(8080);
    await checkNetworks(plane);
    publish();
    const { netnsPath } = await plane.attach(
      requestOf('follows00001', [], { hostPorts: [port(8080)] }),
      never,
    );
    fabric.serve(netnsPath, 'follows00001', 80);
    expect(await answer(8080)).toBe('follows00001');
    await plane.detach('follows00001');
  });

  it.each([
    ['on no network of the cluster', 'first0000001', []],
    ["on the mesh's own network", 'first0000002', [[INGRESS, '10.4.0.12']]],
  ] as const)('a container %s was first: it keeps the port while it runs', async (_, id, networks) => {
    publish();
    const { netnsPath } = await plane.attach(requestOf(id, networks, { hostPorts: [port(8081)] }), never);
    fabric.serve(netnsPath, id, 80);
    publish(8081);
    const [host] = await plane.report();
    expect(host?.problems).toEqual([expect.stringContaining("port 8081/tcp of this host is a container's")]);
    expect(await answer(8081)).toBe(id);
    await plane.detach(id);
    expect(await answer(8081)).toBe(replica.id);
    expect((await plane.report())[0]?.problems).toEqual([]);
  });

  it('both keep their ports after a restart of the daemon, even before a manager sends the service', async () => {
    publish(8080);
    const first = requestOf('stays0000001', [], { hostPorts: [port(8081)] });
    const { netnsPath } = await plane.attach(first, never);
    fabric.serve(netnsPath, first.taskId, 80);
    publish(8080, 8081);
    await checkNetworks(plane);
    await plane.stop();

    const host = fabric.host(1);
    plane = fabric.makePlane(host.namespace, host.execRoot);
    host.plane = plane;
    await plane.start();
    plane.setIdentity(identityOf(host));
    await plane.readopt([requestOf(replica.id, [[INGRESS, replica.address]]), first]);
    const refused = plane.attach(requestOf('wants0000003', [], { hostPorts: [port(8080)] }), never);
    await expect(refused).rejects.toMatchObject({ code: 'host-port-taken' });
    expect([await answer(8080), await answer(8081)]).toEqual([replica.id, first.taskId]);
    publish(8080, 8081);
    await checkNetworks(plane);
    expect([await answer(8080), await answer(8081)]).toEqual([replica.id, first.taskId]);
  });
});
