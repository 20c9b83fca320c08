import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Clock, systemClock } from '../shared/clock.ts';
import { enroll, renew } from '../shared/enrolment/enroll.ts';
import { loadIdentity, saveIdentity } from '../shared/identity/files.ts';
import { silentLogger } from '../shared/log.ts';
import type { ManagerStart } from '../shared/protocol/manager_process.ts';
import { systemRandom } from '../shared/random.ts';
import { caMethods } from '../shared/wire/methods/ca.ts';
import { freePort } from '../test/hostile/support/running_manager.ts';
import { Manager } from './manager.ts';
import type { RunningManager } from './running_manager.ts';

const DAY_MS = 24 * 60 * 60_000;
const FOUND: ManagerStart = {
  kind: 'bootstrap',
  availability: 'active',
  defaultAddressPool: ['10.0.0.0/8'],
  subnetSize: 24,
  dataPathPort: 4789,
  settings: {},
};

interface Machine {
  readonly address: string;
  readonly directory: string;
  readonly certificates: string;
}

let directory: string;
let running: Manager[];
let passedMs: number;
const clock: Clock = {
  now: () => systemClock.now() + passedMs,
  slices: systemClock.slices,
  monotonic: () => systemClock.monotonic(),
  after: (delayMs, callback) => systemClock.after(delayMs, callback),
  sleep: (delayMs, signal) => systemClock.sleep(delayMs, signal),
};

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'skt-managers-'));
  running = [];
  passedMs = 0;
});
afterEach(async () => {
  await switchOff();
  await rm(directory, { recursive: true, force: true });
});

async function machine(name: string): Promise<Machine> {
  const own = join(directory, name);
  return {
    address: `127.0.0.1:${await freePort()}`,
    directory: own,
    certificates: join(own, 'certificates'),
  };
}

async function run(
  { address, directory: own, certificates }: Machine,
  start: ManagerStart,
): Promise<RunningManager> {
  const onFatal = (error: unknown): void => {
    throw error;
  };
  const manager = new Manager(
    { clock, random: systemRandom, log: silentLogger, onFatal, onLock: () => undefined },
    {
      directory: join(own, 'manager'),
      certificates,
      socket: join(own, 'manager.sock'),
      listenAddress: address,
      advertiseAddress: address,
      logLevel: 'error',
      start,
    },
  );
  running.push(manager);
  await manager.start();
  return Reflect.get(manager, 'running') as RunningManager;
}

async function switchOff(): Promise<void> {
  await Promise.all(running.splice(0).map((each) => each.stop()));
}

it('managers that were off for longer than their certificates live come back and renew them', async () => {
  const [one, two] = [await machine('one'), await machine('two')];
  const addresses = [one.address, two.address];
  const { raft, store } = await run(one, FOUND);
  const [cluster] = store.view.all('cluster');
  const token = cluster?.rootCa.joinTokens.manager ?? '';
  const signal = AbortSignal.timeout(60_000);
  const joined = await enroll(
    { clock, caMethods },
    { addresses: [one.address], token, availability: 'active', signal },
  );
  await saveIdentity(two.certificates, joined);
  await run(two, { kind: 'join', managers: [one.address] });
  const voters = () => raft?.status().members.filter(({ learner }) => !learner).length;
  await expect.poll(voters).toBe(2);
  await switchOff();

  passedMs = 100 * DAY_MS;
  await Promise.all([one, two].map((each) => run(each, { kind: 'restart', managers: [] })));
  for (const { certificates } of [one, two]) {
    const identity = await loadIdentity(certificates, clock.now());
    const renewed = await renew({ clock, caMethods }, { identity, addresses, signal });
    expect(renewed).toMatchObject({ nodeId: identity.nodeId, role: 'manager' });
  }
});
