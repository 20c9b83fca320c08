// Tasks come and go between the slices of long work on a network's namespace. The work must not undo that, and must not
// take it for drift. Root only.
import { closeSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import { atOnce } from '../../../shared/async/slices.ts';
import { createNamespace, openNamespace, removeNamespace } from '../../kernel/namespace.ts';
import { addVeth, addVxlan } from '../../kernel/netlink/rtnetlink.ts';
import { taskLinkName } from '../desired/addressing.ts';
import { type LocalAttachment, taskObjects } from '../desired/network_state.ts';
import { NetworkStateCache } from '../desired/state_cache.ts';
import { sh } from '../test/fabric.ts';
import { serviceOf, viewOf } from '../test/views.ts';
import { AppliedState } from './applied_state.ts';
import { RefusedLinks } from './refused_links.ts';

const MTU = 1450;
const hosts = Array.from({ length: 150 }, (_, at) => ({
  name: `h${at + 1}`,
  index: at + 1,
  address: `192.0.2.${at + 1}`,
}));

describe.runIf(process.getuid?.() === 0)('tasks that come and go between slices', () => {
  const cache = new NetworkStateCache();
  let directory: string;
  let path: string;
  let outside: number;
  let applied: AppliedState;
  let locals: readonly LocalAttachment[] = [];
  let made = 0;

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    path = join(directory, 'network');
    createNamespace(path);
    createNamespace(join(directory, 'outside'));
    outside = openNamespace(join(directory, 'outside'));
    applied = new AppliedState({
      refused: new RefusedLinks(silentLogger),
      makeLink: (kernel, { name, mac, mtu, vxlan }) => {
        const near = { name, mac, mtu, index: kernel.claimIndex(name), up: true };
        const far = { ...near, index: 0, namespaceFd: outside };
        kernel.socket.execute([
          vxlan === undefined ? addVeth(near, far) : addVxlan(near, vxlan.vni, vxlan.local, vxlan.port),
        ]);
      },
    });
    atOnce(applied.open(path));
    atOnce(applied.follow(step(1)));
  });

  afterAll(() => {
    applied.close();
    closeSync(outside);
    removeNamespace(path);
    removeNamespace(join(directory, 'outside'));
    rmSync(directory, { recursive: true, force: true });
  });

  /** @param remote addresses of tasks on the second node */
  function step(nodes: number, remote: readonly string[] = []) {
    const tasks = remote.map((address) => ({ id: address, host: 2, address }));
    return cache.next({
      view: viewOf(hosts.slice(0, nodes), 'net1', '10.5.0.0/16', [serviceOf('web', '10.5.0.2', tasks)], {
        ingress: true,
      }),
      identity: { nodeId: 'h1', overlayIndex: 1, vtepAddress: '192.0.2.1', dataPathPort: 4789 },
      locals,
      transfer: undefined,
      mtu: MTU,
      uplinkMtu: 1500,
      connectionsPerTask: undefined,
    });
  }

  function add(address: string): void {
    made += 1;
    const local = { taskId: `task${made}`, address, hostPorts: [], otherSubnets: [] };
    locals = [...locals, local];
    applied.addTask(taskObjects(local, MTU));
  }

  /** A task comes. The oldest goes, and leaves its link for the end of its namespace. */
  function churn(): void {
    add(`10.5.1.${made}`);
    const [oldest, ...others] = locals;
    if (oldest !== undefined && others.length >= 2) {
      locals = others;
      applied.removeTask(taskLinkName(oldest.taskId), taskObjects(oldest, MTU), false);
    }
  }

  function expectOwnRoutes(): void {
    const routes = sh(path, "ip route | grep -o '^[0-9.]* dev t-task[0-9]*'").trim().split('\n');
    expect(routes.sort()).toEqual(locals.map(({ taskId, address }) => `${address} dev t-${taskId}`).sort());
  }

  it.each([
    ['nodes join', () => undefined],
    ['the kernel is read again', () => applied.forget()],
  ])('keep their routes while %s', (_, prepare) => {
    const before = made;
    prepare();
    atOnce(applied.follow(step(hosts.length)), churn);
    expect(made - before).toBeGreaterThan(2);
    expectOwnRoutes();
  });

  it('are no drift', () => {
    const before = made;
    expect(atOnce(applied.compare(step(hosts.length)), churn).changes).toEqual([]);
    expect(made - before).toBeGreaterThan(2);
    expect(atOnce(applied.compare(step(hosts.length))).changes).toEqual([]);
  });

  it('keep an address whose old route waits for its removal', () => {
    const remote = Array.from({ length: 100 }, (_, at) => `10.5.2.${at + 1}`);
    atOnce(applied.follow(step(hosts.length, remote)));
    const free = remote.slice(-1);
    atOnce(applied.follow(step(hosts.length)), () => free.splice(0).map(add));
    expect(free).toEqual([]);
    expectOwnRoutes();
  });
});
