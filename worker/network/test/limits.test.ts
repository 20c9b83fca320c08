// The load that one node must bear: 200 services with 1,000 endpoints on the mesh. Some are published, and some
// endpoints are this node's own. One change costs little, and hardly more than in a small network. A full comparison
// ends within two seconds. Root only.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { NetworkView } from '../../../shared/model/view.ts';
import { Fabric, checkNetworks } from './fabric.ts';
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
/** This process's own CPU time for one change, without that of nft. A slow machine needs 20 ms also for two services. */
const CHANGE_LIMIT_MS = 50;
/** So much more may the same change cost with a hundred times as many services. */
const GROWTH_LIMIT_MS = 8;
const FULL_LIMIT_MS = 2_000;
const ROUNDS = 30;
/** All endpoints must be handled by one look at the connections, not by one each. */
const ALL_GONE_LIMIT_MS = 1_000;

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

  /**
   * Milliseconds from the new view until the kernel matches it, and how much of them is this process's own CPU time.
   */
  async function apply(next: NetworkView): Promise<{ readonly wall: number; readonly own: number }> {
    const { plane } = fabric.host(1);
    const start = performance.now();
    const cpu = process.cpuUsage();
    await new Promise<void>((resolve) => {
      const off = plane.onApplied((_, seen) => {
        if (seen >= next.version) {
          off();
          resolve();
        }
      });
      plane.setView(next);
    });
    const { user, system } = process.cpuUsage(cpu);
    return { wall: performance.now() - start, own: (user + system) / 1000 };
  }

  async function changes(count: number): Promise<{ readonly wall: number; readonly own: number }> {
    await apply(view(count, 0));
    const taken = [];
    for (let round = 1; round <= ROUNDS; round += 1) {
      taken.push(await apply(view(count, round)));
    }
    // The rounds that were disturbed least, because other load makes our own work longer, too.
    const quartile = (values: number[]): number =>
      values.toSorted((a, b) => a - b)[Math.floor(ROUNDS / 4)] ?? 0;
    return { wall: quartile(taken.map(({ wall }) => wall)), own: quartile(taken.map(({ own }) => own)) };
  }

  it('one change costs little', async () => {
    const { plane } = fabric.host(1);
    await apply(view(SERVICES, 0));
    for (const { id, address } of local) {
      await plane.attach(requestOf(id, [[NET, address]]), never);
    }
    const small = await changes(2);
    const large = await changes(SERVICES);
    process.stdout.write(
      `one change: 2 services ${small.own.toFixed(1)} ms own, ${small.wall.toFixed(1)} ms in all; ${SERVICES} services ${large.own.toFixed(1)} ms own, ${large.wall.toFixed(1)} ms in all\n`,
    );
    expect(large.own).toBeLessThan(CHANGE_LIMIT_MS);
    expect(large.own - small.own).toBeLessThan(GROWTH_LIMIT_MS);
  });

  it('all endpoints go at once, as when their host dies', async () => {
    const full = view(SERVICES, 0);
    await apply(full);
    version += 1;
    const services = full.services.map((service) => ({ ...service, endpoints: [] }));
    const { own, wall } = await apply({ ...full, version, services });
    process.stdout.write(`all go at once: ${own.toFixed(0)} ms own, ${wall.toFixed(0)} ms in all\n`);
    expect(own).toBeLessThan(ALL_GONE_LIMIT_MS);
  });

  it('a full comparison, and a full setup, end within two seconds', async () => {
    const { plane } = fabric.host(1);
    const start = performance.now();
    expect(await checkNetworks(plane)).toEqual({});
    const checked = performance.now() - start;
    for (const { id } of local) {
      await plane.detach(id);
    }
    plane.removeView(NET);
    const { wall } = await apply(view(SERVICES, 0));
    process.stdout.write(`compared in ${checked.toFixed(0)} ms, made anew in ${wall.toFixed(0)} ms\n`);
    expect(checked).toBeLessThan(FULL_LIMIT_MS);
    expect(wall).toBeLessThan(FULL_LIMIT_MS);
  });
});
