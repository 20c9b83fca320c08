// The leader's loop and its calls on a real store, with a virtual clock and channels in memory.
import { expect, it, onTestFinished } from 'vitest';
import { RELEASE_LABEL, RELEASE_STATE_LABEL } from '../../../shared/api/stack_history.ts';
import { checkChannels } from '../../../shared/doctor/alert_checks.ts';
import type { NodeFacts } from '../../../shared/doctor/facts.ts';
import { silentLogger } from '../../../shared/log.ts';
import { type ChannelKind, NEVER_ENDS, WHOLE_CLUSTER } from '../../../shared/model/alert.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import type { Node } from '../../../shared/model/node.ts';
import { HOOK_FAILED } from '../../../shared/model/task.ts';
import { grantOf } from '../../../test/support/grant_of.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import {
  cluster,
  config,
  containerSpec,
  node,
  service,
  serviceSpec,
  task,
  taskSpec,
} from '../../../test/support/objects.ts';
import { soundFacts } from '../../../test/support/sound_facts.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { FindingKeeper } from '../findings/keeper.ts';
import { type Happening, happeningsOf } from '../overview/happenings.ts';
import { VolumePlaces } from '../../store/volume_places.ts';
import type { Letter, Send } from './channels/api.ts';
import { bodyOf, titleOf } from './channels/words.ts';
import { channelFailed, messageRefused } from './errors.ts';
import { putWatch, skipUsedSerials, watchOf } from './records.ts';
import { outageReportOf } from './outage.ts';
import { AlertCalls } from './service.ts';
import { AlertWatcher } from './watcher.ts';

const CONTEXT = { peer: { kind: 'local' }, signal: new AbortController().signal } as const;
const FULL = 'CRITICAL: node h2 is short of disk space';
const ROOMY = 'Resolved: node h2 is short of disk space';

function upToDate(over: Parameters<typeof node>[0]): Node {
  const { description, ...rest } = node(over);
  return {
    ...rest,
    ...(description && {
      description: { ...description, engine: { ...description.engine, plugins: FEATURE_PLUGINS } },
    }),
  };
}

async function scene(...channels: readonly string[]) {
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  await store.update((tx) => {
    tx.create('cluster', cluster());
    tx.create('node', upToDate({ id: 'h1', role: 'manager' }));
    tx.create('node', upToDate({ id: 'h2' }));
  });
  const world = {
    moods: new Map<string, 'down' | 'hanging'>(),
    refuses: (_letter: Letter) => false,
    freeOnH1: undefined as number | undefined,
    factsOfH2: (): Partial<NodeFacts> | 'hanging' => ({}),
    questions: [] as string[],
    letters: [] as (readonly [channel: string, letter: Letter | undefined])[],
  };
  const hang = async (signal: AbortSignal): Promise<never> => {
    await clock.sleep(1e9, signal);
    throw new Error('it has hung long enough');
  };
  const send: Send = async ({ name }, letter, signal) => {
    if (world.moods.has(name)) {
      throw world.moods.get(name) === 'down' ? channelFailed('it is down') : await hang(signal);
    }
    if (letter !== undefined && world.refuses(letter)) {
      throw messageRefused('it is too long');
    }
    world.letters.push([name, letter]);
  };
  const findings = new FindingKeeper({
    store,
    clock,
    volumes: new VolumePlaces(),
    loneImages: async () => [],
    findImage: async () => ({ claims: [] }),
    askFacts: async (nodeId, { skipsLinks }, signal) => {
      world.questions.push(`${nodeId}${skipsLinks ? '' : ' links'}`);
      const over = nodeId === 'h2' ? world.factsOfH2() : {};
      return over === 'hanging'
        ? hang(signal)
        : { ...soundFacts(clock.now(), nodeId === 'h1' ? world.freeOnH1 : undefined), ...over };
    },
  });
  const logs = {
    async *subscribe() {
      const line = { nodeId: 'h2', serviceId: 'web', taskId: 't', timestamp: 0, nanos: 0 };
      yield { ...line, stream: 'stderr', data: Buffer.from('\u001b[31mno login with hunter22\n') } as const;
    },
  };
  const watcher = new AlertWatcher({ store, clock, log: silentLogger, send, findings, logs });
  await watcher.start();
  onTestFinished(() => watcher.stop());
  const calls = new AlertCalls({ store, raft: { readBarrier: async () => undefined }, send });
  const add = (name: string, type: ChannelKind = 'webhook') =>
    calls.addChannel({ name, type, address: 'https://a.test/sesame', rootPem: '' });
  for (const name of channels) {
    await add(name);
  }
  return {
    clock,
    store,
    world,
    calls,
    add,
    pass: async (seconds: number) => {
      await clock.advance(0);
      await clock.advance(seconds * 1_000);
    },
    fill: (freeBytes?: number) => {
      world.factsOfH2 = () => ({ disk: soundFacts(0, freeBytes).disk });
    },
    got: (channel: string) =>
      world.letters.filter(([name]) => name === channel).map(([, letter]) => letter && titleOf(letter)),
  };
}

it('without a channel, the leader has no timer and asks no node', async () => {
  const { clock, store, world, calls, add, pass } = await scene();
  await pass(60);
  expect([clock.timers, world.questions]).toEqual([0, []]);
  await add('phone');
  await pass(60);
  await calls.removeChannel({ ref: 'phone' });
  await pass(10);
  expect([clock.timers, store.view.count('alerting')]).toEqual([0, 0]);
});

it('a sound cluster costs no write, and a test of its networks every five minutes', async () => {
  const { store, world, add, pass, got } = await scene('phone');
  await add('pulse', 'heartbeat');
  const { version } = store;
  await pass(590);
  expect(store.version).toBe(version);
  expect(world.questions.filter((one) => one === 'h2 links')).toHaveLength(2);
  expect(world.questions.filter((one) => one === 'h2')).toHaveLength(28);
  expect(got('phone')).toEqual([]);
  expect(got('pulse').length).toBeGreaterThanOrEqual(10);
  expect(got('pulse').length).toBeLessThanOrEqual(11);
});

it('a channel that is down gets its messages later, and one that hangs delays no other', async () => {
  const { store, world, calls, clock, pass, fill, got } = await scene('a-hangs', 'b-down', 'c-works');
  world.moods.set('a-hangs', 'hanging').set('b-down', 'down');
  fill(0);
  await pass(90);
  expect(got('c-works')).toEqual([FULL]);
  fill();
  await pass(120);
  const { channels } = await calls.getStatus(CONTEXT);
  expect([...checkChannels(channels, clock.now())]).toMatchObject([
    {
      severity: 'warning',
      problem: expect.stringContaining('it is down'),
      command: 'skein alert test b-down',
    },
  ]);
  world.moods.delete('b-down');
  await pass(120);
  expect(got('b-down')).toEqual([FULL, ROOMY]);
  expect(got('c-works').toSorted()).toEqual(
    [
      FULL,
      ROOMY,
      'WARNING: channel b-down takes no alerts',
      'Resolved: channel b-down takes no alerts',
    ].toSorted(),
  );
  await calls.removeChannel({ ref: 'a-hangs' });
  expect([...store.view.all('alerting')].map(({ kind }) => kind)).toEqual(['channel', 'channel', 'watch']);
});

it('a channel that has failed a test stays named until it works', async () => {
  const { world, calls, pass, got } = await scene('mail', 'phone');
  world.moods.set('mail', 'down');
  await expect(calls.testChannel({ ref: 'mail' }, CONTEXT)).rejects.toThrow('channel mail fails: it is down');
  await pass(300);
  expect(got('phone')).toEqual(['WARNING: channel mail takes no alerts']);
  world.moods.clear();
  await calls.testChannel({ ref: 'mail' }, CONTEXT);
  await pass(60);
  expect([got('mail'), got('phone').length]).toEqual([['Test: channel mail works'], 2]);
});

it('a channel hears how many messages it has missed', async () => {
  const { store, world, pass } = await scene('phone');
  const notice = { event: 'end', at: 1, report: outageReportOf('h1', 1) } as const;
  world.moods.set('phone', 'down');
  for (const count of [150, 60, 0]) {
    await store.update((tx) => putWatch(tx, watchOf(tx), Array(count).fill(notice)));
  }
  await pass(1);
  world.moods.clear();
  await pass(10);
  expect(world.letters.slice(0, 2).map(([, letter]) => [letter?.serial, letter?.missed])).toEqual([
    [11, 10],
    [12, 0],
  ]);
});

it('a refused message is left out and counted, and the next ones arrive', async () => {
  const { store, world, pass } = await scene('phone');
  const notice = { event: 'begin', at: 1, report: outageReportOf('h1', 1) } as const;
  world.refuses = ({ serial }) => serial === 1;
  await store.update((tx) => putWatch(tx, watchOf(tx), [notice]));
  await pass(50);
  await store.update((tx) => putWatch(tx, watchOf(tx), [{ ...notice, event: 'end' }, notice]));
  await pass(10);
  expect(world.letters.map(([, letter]) => [letter?.serial, letter?.missed])).toEqual([
    [2, 1],
    [3, 0],
  ]);
});

it('the heartbeat stops while no channel delivers', async () => {
  const { world, calls, clock, add, pass, fill, got } = await scene('mail', 'phone');
  const beatsIn = async (seconds: number) => {
    const before = got('pulse').length;
    await pass(seconds);
    return got('pulse').length - before;
  };
  await add('pulse', 'heartbeat');
  world.moods.set('mail', 'down');
  fill(0);
  await pass(100);
  expect(await beatsIn(70)).toBeGreaterThan(0);
  world.moods.set('phone', 'down');
  fill();
  await pass(100);
  expect(await beatsIn(200)).toBe(0);
  const [finding] = checkChannels((await calls.getStatus(CONTEXT)).channels, clock.now());
  expect(finding?.problem).toContain('No heartbeat is sent');
  world.moods.delete('phone');
  expect(await beatsIn(70)).toBeGreaterThan(0);
});

it('a channel gets no end of an alert whose begin was before its time', async () => {
  const { add, pass, fill, got } = await scene('phone');
  fill(0);
  await pass(100);
  await add('late');
  fill();
  await pass(100);
  expect([got('phone'), got('late')]).toEqual([[FULL, ROOMY], []]);
});

it('only the channels that were told of a lost majority get its end', async () => {
  const { calls, pass, got } = await scene('mail', 'phone');
  await calls.endOutage({ hostname: 'h1', since: 1, until: 2, told: ['phone'] });
  await pass(10);
  expect([got('mail').length, got('phone').length]).toEqual([0, 1]);
  // A manager of 1.2.0 names no channel.
  await calls.endOutage({ hostname: 'h1', since: 3, until: 4, told: [] });
  await pass(10);
  expect([got('mail').length, got('phone').length]).toEqual([1, 2]);
});

it('alerts and mutes follow the clock after it was two years ahead', async () => {
  const { clock, world, calls, pass, fill, got } = await scene('phone');
  clock.aheadMs = 730 * 86_400_000;
  await calls.mute({ subject: { kind: 'node', name: 'h1' }, forMs: 60_000_000 }, CONTEXT);
  fill(0);
  await pass(40);
  clock.aheadMs = 0;
  await pass(70);
  expect([got('phone'), (await calls.getStatus(CONTEXT)).mutes]).toEqual([[FULL], []]);
  expect(world.letters[0]?.[1]?.report.since).toBeLessThan(clock.now());
  fill();
  await pass(60);
  expect(got('phone')).toEqual([FULL, ROOMY]);
});

it('a node that hangs is an alert, and its full disk is not over meanwhile', async () => {
  const { world, pass, fill, got } = await scene('phone');
  fill(0);
  await pass(90);
  world.factsOfH2 = () => 'hanging';
  await pass(300);
  expect(got('phone')).toEqual([FULL, 'WARNING: node h2 was not examined']);
});

it('the only manager tells of its full disk without a write', async () => {
  const { store, world, pass, got } = await scene('phone');
  const { version } = store;
  world.freeOnH1 = 0;
  await pass(200);
  expect([got('phone'), store.version]).toEqual([[FULL.replace('h2', 'h1')], version]);
  world.freeOnH1 = undefined;
  await pass(100);
  expect(got('phone')).toEqual([FULL, ROOMY].map((title) => title.replace('h2', 'h1')));
});

it('a closed port is tested in each round until it is open', async () => {
  const { world, pass, got } = await scene('phone');
  world.factsOfH2 = () => ({
    silentPeers:
      world.questions.at(-1) === 'h2 links' ? [{ nodeId: 'h1', protocol: 'udp', port: 1, address: '' }] : [],
  });
  await pass(200);
  world.factsOfH2 = () => ({});
  await pass(60);
  expect(got('phone')).toEqual([
    'CRITICAL: node h1 has trouble with the network',
    'Resolved: node h1 has trouble with the network',
  ]);
});

it('a mute holds back the alerts of its stack until it is ended', async () => {
  const { store, calls, pass, got } = await scene('phone');
  const spec = serviceSpec({ name: 'shop_web', labels: { [STACK_LABEL]: 'shop' } });
  await store.update((tx) => tx.create('service', service({ id: 'web', spec })));
  await calls.mute({ subject: { kind: 'stack', name: 'shop' }, forMs: 3_600_000 }, CONTEXT);
  await pass(300);
  expect(got('phone')).toEqual([]);
  await calls.mute({ subject: WHOLE_CLUSTER, forMs: 0 }, CONTEXT);
  await pass(70);
  expect(got('phone')).toEqual(['WARNING: service shop_web has a fault']);
});

/** A service of the stack with a published port, whose only task on h2 has failed. */
function breakSite(store: Awaited<ReturnType<typeof scene>>['store'], stack: string) {
  const port = { name: '', protocol: 'tcp', target: 80, published: 8080, mode: 'ingress' } as const;
  const spec = serviceSpec({
    name: `${stack}_web`,
    labels: { [STACK_LABEL]: stack },
    endpoint: { mode: 'vip', ports: [port] },
  });
  const one = task({
    id: 't',
    nodeId: 'h2',
    spec: taskSpec({ container: containerSpec({ env: ['KEY=hunter22'] }) }),
  });
  const container = { containerId: 'c', pid: 0, exitCode: 1 };
  const record = config({ id: 'release' });
  const labels = { [STACK_LABEL]: stack, [RELEASE_LABEL]: '1', [RELEASE_STATE_LABEL]: 'failed' };
  return store.update((tx) => {
    tx.create('service', service({ id: 'web', spec }));
    tx.create('task', { ...one, status: { ...one.status, state: 'failed', error: 'exit 1', container } });
    tx.create('config', { ...record, spec: { ...record.spec, labels } });
  });
}

it('a broken release of a site is one critical message, whose log no role can read in the cluster', async () => {
  const { store, world, calls, pass, got } = await scene('phone');
  await breakSite(store, 'shop');
  await pass(120);
  expect(got('phone')).toEqual(['CRITICAL: port 8080 is down']);
  expect(bodyOf(world.letters[0]?.[1] ?? expect.fail())).toMatch(
    /^port 8080 is down\. .*\nRun: skein service logs .*\n\| no login with <hidden>\n.*`skein stack rm shop`.*\nRun: skein stack logs shop/s,
  );
  expect(JSON.stringify(await calls.getStatus(CONTEXT))).not.toContain('no login');
});

it('a site that was down is back when it serves, and not when it starts', async () => {
  const { store, pass, got } = await scene('phone');
  await breakSite(store, 'shop');
  await pass(120);
  const next = task({ id: 'next', nodeId: 'h2' });
  await store.update((tx) => {
    tx.remove('task', 't');
    tx.create('task', next);
  });
  await pass(200);
  expect(got('phone')).toEqual(['CRITICAL: port 8080 is down']);
  await store.update((tx) =>
    tx.update('task', { ...(tx.get('task', 'next') ?? next), status: { ...next.status, state: 'running' } }),
  );
  await pass(45);
  expect(got('phone')).toEqual(['CRITICAL: port 8080 is down', 'Resolved: port 8080 is down']);
});

it('a site that stays down under a new name of its service gives no further message', async () => {
  const { store, world, pass, got } = await scene('phone');
  await breakSite(store, 'shop');
  await pass(120);
  const { spec } = store.view.get('service', 'web') ?? expect.fail();
  const next = task({ id: 'next', serviceId: 'app', nodeId: 'h2' });
  await store.update((tx) => {
    tx.remove('task', 't');
    tx.remove('service', 'web');
    tx.create('service', service({ id: 'app', spec: { ...spec, name: 'shop_app' } }));
    tx.create('task', next);
  });
  await pass(100);
  await store.update((tx) =>
    tx.update('task', { ...(tx.get('task', 'next') ?? next), status: { ...next.status, state: 'failed' } }),
  );
  await pass(200);
  expect(got('phone')).toEqual(['CRITICAL: port 8080 is down']);
  await store.update((tx) => {
    tx.remove('task', 'next');
    tx.remove('service', 'app');
  });
  await pass(45);
  expect(bodyOf(world.letters[1]?.[1] ?? expect.fail())).toMatch(/^It is over: either .* or removed\./);
});

it.each([
  { state: 'failed', unhealthy: true },
  { state: 'failed', errorCode: HOOK_FAILED },
  { state: 'starting' },
] as const)('what a check or a hook has printed leaves the cluster without secrets: %j', async (status) => {
  const { store, world, pass } = await scene('phone');
  await breakSite(store, 'shop');
  await store.update((tx) => {
    const one = tx.get('task', 't') ?? expect.fail();
    tx.update('task', { ...one, status: { ...one.status, ...status, error: 'it fails: wrong hunter22' } });
  });
  await pass(120);
  expect(bodyOf(world.letters[0]?.[1] ?? expect.fail())).toContain('it fails: wrong <hidden>');
  expect(JSON.stringify(world.letters)).not.toContain('hunter22');
});

it('the role deploy mutes its previews for good, and nothing else', async () => {
  const { store, calls, pass, got } = await scene('phone');
  const grant = grantOf('ci', { role: 'deploy', stacks: ['shop-*', 'blog'] });
  await store.update((tx) => {
    tx.create('access', grant);
    tx.create(
      'service',
      service({
        id: 'other',
        spec: serviceSpec({ name: 'other', mode: { kind: 'replicated', replicas: 0 } }),
      }),
    );
  });
  const mute = (kind: string, name: string, forMs: number) =>
    calls.mute(
      { subject: { kind, name }, forMs },
      { ...CONTEXT, peer: { kind: 'local', grantId: grant.id } },
    );
  const foreign = [
    'stack shop',
    'stack shop*',
    'stack blog*',
    'stack *',
    'service other',
    'node h2',
    'cluster ',
  ];
  for (const [kind = '', name = ''] of foreign.map((text) => text.split(' '))) {
    await expect(mute(kind, name, 1_000)).rejects.toMatchObject({ kind: 'denied' });
    await expect(mute(kind, name, 0)).rejects.toMatchObject({ kind: 'denied' });
  }
  await mute('stack', 'shop-*', NEVER_ENDS);
  await calls.mute({ subject: WHOLE_CLUSTER, forMs: 0 }, CONTEXT);
  await breakSite(store, 'shop-cart');
  await pass(300);
  expect(got('phone')).toEqual([]);
  await mute('stack', 'shop-*', 0);
  await pass(70);
  expect(got('phone')).toEqual(['CRITICAL: port 8080 is down']);
});

it('a failed release is an alert until a later one is good, or its stack is removed', async () => {
  const { store, pass, got } = await scene('phone');
  const deploy = (number: number, state: string) => {
    const labels = { [STACK_LABEL]: 'shop', [RELEASE_LABEL]: String(number), [RELEASE_STATE_LABEL]: state };
    const record = config({ id: `release${number}` });
    return store.update((tx) => tx.create('config', { ...record, spec: { ...record.spec, labels } }));
  };
  const pair = ['WARNING: stack shop has a failed deploy', 'Resolved: stack shop has a failed deploy'];
  const told: number[] = [];
  for (const [index, state] of [
    'deployed',
    'failed',
    'interrupted',
    'failed',
    'deploying',
    'deployed',
    'failed',
  ].entries()) {
    await deploy(index + 1, state);
    await pass(90);
    told.push(got('phone').length);
  }
  expect(told).toEqual([0, 1, 1, 1, 1, 2, 3]);
  await store.update((tx) => {
    for (const { id } of [...tx.all('config')]) {
      tx.remove('config', id);
    }
  });
  await pass(330);
  expect(got('phone')).toEqual([...pair, ...pair]);
});

it('the begin and the end of an alert are on the timeline', async () => {
  const { store, pass, fill } = await scene('phone');
  const happenings: Happening[] = [];
  store.watch((event) => {
    const changes = event.kind === 'commit' ? event.commit.changes : [];
    happenings.push(...changes.flatMap((change) => happeningsOf(store.view, change)));
  });
  fill(0);
  await pass(90);
  fill();
  await pass(60);
  expect(happenings).toEqual([
    {
      Kind: 'alert',
      ID: 'h2',
      Name: 'h2',
      Fault: true,
      Text: 'has an alert: node h2 is short of disk space',
    },
    {
      Kind: 'alert',
      ID: 'h2',
      Name: 'h2',
      Fault: false,
      Text: 'has its alert resolved: node h2 is short of disk space',
    },
  ]);
});

it('the first channel hears of what began while only a heartbeat existed', async () => {
  const { add, pass, fill, got } = await scene();
  await add('pulse', 'heartbeat');
  fill(0);
  await pass(100);
  await add('phone');
  await pass(10);
  expect(got('phone')).toEqual([FULL]);
});

it('wrong calls say what to do, and no answer has an address', async () => {
  const { store, calls, add } = await scene('phone');
  const mute = (kind: string, name: string, forMs = 1) =>
    calls.mute({ subject: { kind, name }, forMs }, CONTEXT);
  await expect(add('phone')).rejects.toThrow('skein alert rm phone');
  await expect(add('https://a.test/sesame')).rejects.toThrow(/^the name of a channel has/);
  await expect(calls.removeChannel({ ref: 'other' })).rejects.toThrow('there is no channel other');
  await expect(mute('node', 'h9')).rejects.toThrow('h9 not found');
  await expect(mute('stack', 'shop')).rejects.toThrow('shop not found');
  await expect(mute('node', 'h2', 0)).rejects.toThrow('has no mute');
  await expect(mute('cluster', '', NEVER_ENDS)).rejects.toThrow('Only one of stacks');
  await expect(mute('node', 'h2', 1e12)).rejects.toThrow('at most 30 days');
  await store.update((tx) => tx.create('node', node({ id: 'old', role: 'manager' })));
  await expect(add('mail')).rejects.toThrow('upgrade old first');
  expect(JSON.stringify(await calls.getStatus(CONTEXT))).not.toMatch(/sesame|a\.test/);
});

it('a restored cluster repeats no serial, and sends no heartbeat until its backups resume', async () => {
  const { store, clock, world, add, pass, fill, got } = await scene('phone');
  await pass(1_000);
  const pause = (isPaused: boolean) =>
    store.update((tx) => {
      const target = { repository: '/r', environment: {}, sshKey: '', knownHosts: '', caCert: '' };
      const settings = { target, passphrase: 'p', schedule: '0 3 * * *', keep: 1, maxPauseMs: 1 };
      const outcome = { goodAt: 0, oldAt: 0, error: '' };
      const backups = { settings, series: 's', isPaused, dueAt: 0, outcome, pruneError: '' };
      for (const stored of [...tx.all('cluster')]) {
        tx.update('cluster', { ...stored, backups });
      }
    });
  await pause(true);
  await store.update(skipUsedSerials);
  const restoredAt = clock.now();
  await add('pulse', 'heartbeat');
  fill(0);
  await pass(120);
  const [, letter] = world.letters.find(([, one]) => one && titleOf(one) === FULL) ?? [];
  expect(letter?.serial).toBeGreaterThan(restoredAt / 1_000 - 1);
  expect([letter?.missed, got('pulse')]).toEqual([0, []]);
  await pause(false);
  await pass(10);
  expect(got('pulse')).toHaveLength(1);
});
