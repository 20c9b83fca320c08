// Networks work after they came and went while the host was slow, and after somebody removed their namespace. Root
// only.
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { isNamespace, removeNamespace } from '../../kernel/namespace.ts';
import { Fabric, call, checkNetworks } from './fabric.ts';
import { requestOf, serviceOf, viewOf } from './views.ts';

const never = new AbortController().signal;
const [NET, OTHER] = ['netflap00001', 'netflap00002'];
const TASKS = [11, 12].map((last) => ({ id: `taskflap${last}01`, host: 1, address: `10.9.4.${last}` }));

describe.runIf(process.getuid?.() === 0)('a network', () => {
  const fabric = new Fabric(1);
  const path = process.env['PATH'] ?? '';
  const { plane, execRoot } = fabric.host(1);
  const namespace = join(execRoot, 'netns', `net-${NET}`);
  let version = 0;

  beforeAll(async () => {
    const programs = join(fabric.directory, 'programs');
    mkdirSync(programs);
    writeFileSync(join(programs, 'nft'), `#!/bin/sh\nsleep 0.3\nPATH='${path}' exec nft "$@"\n`);
    chmodSync(join(programs, 'nft'), 0o755);
    await fabric.start();
    process.env['PATH'] = `${programs}${delimiter}${path}`;
  });

  afterAll(async () => {
    process.env['PATH'] = path;
    await fabric.destroy();
  });

  /** The view has a published port, so the host's table changes when the network comes and goes. */
  function setView(networkId: string, subnet: string, vni: number): void {
    version += 1;
    const ports = [
      { name: '', protocol: 'tcp' as const, target: 80, published: vni, mode: 'ingress' as const },
    ];
    const services = [serviceOf('web', subnet.replace('.0/24', '.2'), TASKS, { ports })];
    plane.setView(viewOf(fabric.hosts, networkId, subnet, services, { version, vni, ingress: true }));
  }

  async function attach({ id, address }: (typeof TASKS)[number]): Promise<string> {
    return (await plane.attach(requestOf(id, [[NET, address]]), never)).netnsPath;
  }

  it('that is removed again while its last removal is under way keeps the namespace of its third life', async () => {
    setView(NET, '10.9.4.0/24', 5001);
    setView(OTHER, '10.9.5.0/24', 5002);
    await expect.poll(() => checkNetworks(plane)).toEqual({});
    expect(isNamespace(namespace)).toBe(true);
    plane.removeView(NET);
    setView(NET, '10.9.4.0/24', 5001);
    plane.removeView(NET);
    // The second removal has to wait for the host's table when the first is over.
    plane.removeView(OTHER);
    const signal = AbortSignal.timeout(10_000);
    while (isNamespace(namespace)) {
      await systemClock.sleep(1, signal);
    }
    setView(NET, '10.9.4.0/24', 5001);
    const [server = '', client = ''] = await Promise.all(TASKS.map(attach));
    fabric.serve(server, 'first', 80);
    expect(await call(client, '10.9.4.11', 80)).toContain('first');
    await checkNetworks(plane);
    expect(isNamespace(namespace)).toBe(true);
  });

  it('whose namespace somebody unpinned gets another, with all its tasks', async () => {
    removeNamespace(namespace);
    expect((await checkNetworks(plane))[NET]).toContain('put namespace');
    expect(isNamespace(namespace)).toBe(true);
    const [, client = ''] = await Promise.all(TASKS.map(attach));
    expect(await call(client, '10.9.4.11', 80)).toContain('first');
    expect((await plane.report()).flatMap(({ problems }) => problems)).toEqual([]);
  });
});
