// A node that could not enter a cluster is as it was before, and can try again.
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { saveIdentity } from '../../shared/identity/files.ts';
import type { Identity } from '../../shared/identity/identity.ts';
import { LOCK_KEY_BYTES, LockFile } from '../../shared/identity/lock_file.ts';
import { testCluster } from '../../shared/identity/test/test_cluster.ts';
import { makeUnlockKey } from '../../shared/identity/unlock_key.ts';
import { silentLogger } from '../../shared/log.ts';
import type { NodeDescription, NodeRole } from '../../shared/model/node.ts';
import type { ManagerStart } from '../../shared/protocol/manager_process.ts';
import { systemRandom } from '../../shared/random.ts';
import { node as nodeObject } from '../../test/support/objects.ts';
import type { InitRequest, JoinRequest } from '../api/backend.ts';
import type { AgentHandle } from './membership.ts';
import { SwarmNode } from './swarm_node.ts';

const addresses = { listenAddr: '127.0.0.1:2377', advertiseAddr: '127.0.0.1', dataPathAddr: '' };
const initRequest: InitRequest = {
  ...addresses,
  dataPathPort: 0,
  defaultAddressPool: [],
  subnetSize: 0,
  forceNewCluster: false,
  availability: 'active',
  spec: {},
};
const joinRequest: JoinRequest = {
  ...addresses,
  remoteAddrs: ['127.0.0.2:2377'],
  joinToken: 'token',
  availability: 'active',
};

let root = '';
let told: string[] = [];
/** What the next agent to start says. */
let problem: Error | undefined;
/** How a manager cannot start. */
let hopeless: ManagerStart['kind'] | undefined;
let role: NodeRole = 'worker';
let isRemoved = false;
let node: SwarmNode;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skt-node-'));
  told = [];
  hopeless = undefined;
  isRemoved = false;
  const cluster = await testCluster();
  const agent: AgentHandle = {
    onSession: (listener) => {
      // Another role would make the node renew its certificate while the simulated manager writes it.
      listener({ desiredRole: role, managers: [], rootCertPem: '' });
      return () => undefined;
    },
    connection: () => ({ state: 'disconnected', error: '', isRemoved }),
    checkNetworks: async () => [],
    homesOf: async () => [],
    isMounted: async () => false,
    move: () => undefined,
    start: async () => {
      if (problem !== undefined) {
        throw problem;
      }
      told.push('agent starts');
    },
    stop: async () => undefined,
    shutDown: async () => undefined,
    handOver: async () => undefined,
    leave: async () => {
      told.push('agent leaves');
    },
  };
  node = new SwarmNode(
    {
      clock: systemClock,
      log: silentLogger,
      random: systemRandom,
      enrolment: {
        join: (): Promise<Identity> => cluster.identity('worker'),
        renew: async (before) => before,
        renewAt: () => Number.MAX_SAFE_INTEGER,
      },
      createAgent: (identity) => {
        role = identity.get().role;
        return agent;
      },
      describe: () => nodeObject({ id: 'n1' }).description as NodeDescription,
      endRemains: async () => undefined,
      createManager: () => ({
        running: false,
        start: async ({ certificates, start }) => {
          if (start.kind === hopeless) {
            throw new Error('it cannot read its log');
          }
          const identity = await cluster.identity('manager');
          await saveIdentity(certificates, identity);
          return identity.nodeId;
        },
        stop: async () => {
          told.push('manager stops');
        },
      }),
      connectLocal: () => ({ close: () => undefined }) as never,
    },
    { root, managerSocket: '', logLevel: 'info', dataPathPort: 4789 },
  );
});
afterEach(async () => {
  await node.stop();
  await rm(root, { recursive: true, force: true });
});

it.each([
  ['init', () => node.init(initRequest)],
  ['join', () => node.join(joinRequest)],
])('%s that fails when the agent starts leaves nothing, and can be repeated', async (_, enter) => {
  problem = new Error('no room');
  await expect(enter()).rejects.toThrow('no room');
  expect(node.status()).toMatchObject({ state: 'inactive', nodeId: '', remoteManagers: [] });
  expect(told).toEqual(['manager stops', 'agent leaves']);
  expect(existsSync(join(root, 'certificates', 'node.key'))).toBe(false);
  await expect(node.checkNetworks()).rejects.toMatchObject({ code: 'not-a-manager' });
  problem = undefined;
  await enter();
  expect(node.status()).toMatchObject({ state: 'active', nodeId: expect.stringMatching(/./) });
});

it('a new cluster that cannot be forced leaves the manager as it was', async () => {
  await node.init(initRequest);
  const before = node.status();
  hopeless = 'force-new-cluster';
  const forced = node.init({ ...initRequest, advertiseAddr: '127.0.0.9', forceNewCluster: true });
  await expect(forced).rejects.toThrow('it cannot read its log');
  expect(node.status()).toMatchObject({ ...before, controlAvailable: true });
});

it('an unlocked manager accepts only its right key, and only with autolock', async () => {
  const key = makeUnlockKey(systemRandom);
  const lockKey = systemRandom.bytes(LOCK_KEY_BYTES);
  const lock = new LockFile({ random: systemRandom }, { directory: join(root, 'manager') });
  const isRefused = (given: string) =>
    expect(node.unlock(given)).rejects.toMatchObject({ code: 'not-locked' });
  await isRefused(key);
  await node.init(initRequest);
  await isRefused(key);

  await lock.write(lockKey, key);
  const before = [...told];
  await node.unlock(key);
  expect([node.status().state, told]).toEqual(['active', before]);
  await isRefused(makeUnlockKey(systemRandom));
  await isRefused('hunter2');

  await lock.write(lockKey, '');
  await isRefused(key);
});

it('a removed manager answers with the way back, which works', async () => {
  await node.init(initRequest);
  isRemoved = true;
  const wayBack = /was removed from the cluster.*skein swarm leave --force/;
  expect(() => node.control()).toThrow(wayBack);
  await expect(node.leave({ force: false })).rejects.toThrow(wayBack);
  await node.leave({ force: true });
  isRemoved = false;
  await node.join(joinRequest);
  expect(node.status().state).toBe('active');
});

it('a removed manager can still force a new cluster', async () => {
  await node.init(initRequest);
  isRemoved = true;
  await expect(node.init({ ...initRequest, forceNewCluster: true })).resolves.toMatch(/./);
});
