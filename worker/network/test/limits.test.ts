// The load that one node must bear: 200 services with 1,000 endpoints on the mesh. Some are published, and some
// endpoints are this node's own. Root only.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { Fabric, applyView, checkNetworks } from './fabric.ts';
import { requestOf, serviceOf, viewOf } from './views.ts';

const root = process.getuid?.() === 0;
const SERVICES = 200;
const ENDPOINTS = 5;
/** One service in so many is published, and one in so many has an endpoint on this node. */
const PUBLISHED_EVERY = 4;
const LOCAL_EVERY = 10;
const NET = 'netlimits001';
const PORT = { name: '', protocol: 'tcp', target: 80, mode: 'ingress' } as const;
const never = new AbortController().signal;

const local = Array.from({ length: SERVICES / LOCAL_EVERY }, (_, index) => ({
  id: `task${index * LOCAL_EVERY}x1`,
  address: `10.20.${index * LOCAL_EVERY}.11`,
}));

describe.runIf(root)('1,000 endpoints on one network', () => {
  let fabric: Fabric;
  let version = 0;

  beforeAll(async () => {
    fabric = new Fabric(1);
    await fabric.start();
  });

  afterAll(async () => {
    await fabric.destroy();
  });

  function view(count: number, moved: number): NetworkView {
    version += 1;
    const peer = { name: 'h2', index: 2, address: '10.77.0.2' };
    const services = Array.from({ length: count }, (_, number) =>
      serviceOf(
        `s${number}`,
        `10.20.${number}.2`,
        Array.from({ length: ENDPOINTS }, (_unused, index) => ({
          id: `task${number}x${index}`,
          host: index === 1 && number % LOCAL_EVERY === 0 ? 1 : 2,
          // One endpoint of the first service is another task each time.
          address: `10.20.${number}.${10 + index + (number === 0 && index === 0 ? 100 + moved : 0)}`,
        })),
        { ports: number % PUBLISHED_EVERY === 0 ? [{ ...PORT, published: 8_000 + number }] : [] },
      ),
    );
    return viewOf([...fabric.hosts, peer], NET, '10.20.0.0/16', services, { version, ingress: true });
  }

  async function expectApplied(next: NetworkView): Promise<void> {
    await applyView(fabric.host(1), next);
    expect(await checkNetworks(fabric.host(1).plane)).toEqual({});
  }

  it('the kernel follows the change of one endpoint, and of most services', async () => {
    await expectApplied(view(SERVICES, 0));
    for (const { id, address } of local) {
      await fabric.host(1).plane.attach(requestOf(id, [[NET, address]]), never);
    }
    await expectApplied(view(SERVICES, 1));
    await expectApplied(view(2, 1));
  });

  it('all endpoints go at once, as when their host dies', async () => {
    const full = view(SERVICES, 0);
    await expectApplied(full);
    version += 1;
    const services = full.services.map((service) => ({ ...service, endpoints: [] }));
    await expectApplied({ ...full, version, services });
  });

  it('the network is set up anew after its removal', async () => {
    const { plane } = fabric.host(1);
    for (const { id } of local) {
      await plane.detach(id);
    }
    plane.removeView(NET);
    await expectApplied(view(SERVICES, 0));
  });
});
