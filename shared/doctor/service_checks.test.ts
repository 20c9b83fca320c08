// The checks of services, schedules and sites, on the tasks of one service.
import { expect, test } from 'vitest';
import { containerSpec, node, service, serviceSpec, task, taskSpec } from '../../test/support/objects.ts';
import type { DomainList, ListedDomain } from '../api/domain_list.ts';
import { STOPPED_LABEL } from '../api/stack_labels.ts';
import { DEPENDS_ON_LABEL, STACK_LABEL } from '../model/dependency.ts';
import type { Service, ServiceSpec } from '../model/service.ts';
import type { JobRun } from '../model/service_progress.ts';
import type { Release } from '../model/stack.ts';
import {
  CONTAINER_LOST,
  type ContainerTask,
  isServing,
  PASSING_WAIT,
  type TaskState,
} from '../model/task.ts';
import { WAITS_FOR_DATA } from '../model/volumes/volume.ts';
import { checkCluster } from './cluster_checks.ts';
import { checkAnswers } from './site_checks.ts';
import { titleOf } from './title.ts';

const NOW = 100_000_000;
const ago = (seconds: number) => NOW - seconds * 1_000;
const JOB = { mode: { kind: 'replicated-job', maxConcurrent: 1, totalCompletions: 1 } } as const;
const MAY_END = { task: taskSpec({ restart: { condition: 'on-failure', delayMs: 0, maxAttempts: 0 } }) };
const PORT = { name: '', protocol: 'tcp', target: 80, published: 8080, mode: 'ingress' } as const;
const PUBLISHED = { endpoint: { mode: 'vip', ports: [PORT] } } as const;

/** A task that was made a second before it reached its state. */
function since(
  seconds: number,
  state: TaskState,
  status: Partial<ContainerTask['status']> = {},
): ContainerTask {
  const one = task({ id: `${state}${seconds}`, nodeId: 'h1' });
  const meta = { version: 1, createdAt: ago(seconds + 1), updatedAt: ago(seconds) };
  return { ...one, meta, status: { ...one.status, state, timestamp: ago(seconds), ...status } };
}

function ended(seconds: number, state: TaskState, ranSeconds = 1, errorCode = ''): ContainerTask {
  const one = since(seconds, state, { errorCode });
  return { ...one, desiredState: 'shutdown', meta: { ...one.meta, createdAt: ago(seconds + ranSeconds) } };
}

const web = (spec: Partial<ServiceSpec>, over: Partial<Service> = {}) =>
  service({ id: 'web', spec: serviceSpec(spec), ...over });

function found(services: readonly Service[], tasks: readonly ContainerTask[], domains?: DomainList) {
  const cluster = { nodes: [node({ id: 'h1' })], services, tasks, ...(domains && { domains }) };
  return checkCluster(cluster, NOW).filter(({ check }) =>
    ['services', 'data', 'sites', 'domains'].includes(check),
  );
}

const crashes = (...seconds: number[]) => seconds.map((one) => ended(one, 'failed', 95));
const mended = { ...since(5, 'running'), spec: taskSpec({ forceUpdate: 1 }) };
const onDeadHost = { ...since(30, 'running'), desiredState: 'shutdown' } as const;
const awaitsData = since(30, 'pending', { error: 'waits', errorCode: WAITS_FOR_DATA });
const awaitsOther = since(30, 'pending', { error: 'waits for db', errorCode: PASSING_WAIT });
const rebooted = (seconds: number) => ended(seconds, 'failed', 100, CONTAINER_LOST);

test.each<[string, string, Partial<ServiceSpec>, ContainerTask[]]>([
  ['starts', '', {}, [since(200, 'preparing')]],
  ['never ends its start', 'its start does not end', {}, [since(400, 'starting')]],
  ['waits for a dependency that starts', '', {}, [awaitsOther]],
  ['ended with 0', 'ends with 0', {}, [ended(1, 'complete'), since(0, 'ready')]],
  ['may end with 0', '', MAY_END, [ended(1, 'complete')]],
  ['failed for good', 'failing', MAY_END, [ended(900, 'failed')]],
  [
    'runs between two ends',
    'failing',
    {},
    [ended(20, 'complete'), ended(6, 'complete'), since(1, 'running')],
  ],
  ['runs after one crash', '', {}, [...crashes(900, 6), since(1, 'running')]],
  ['has left a fast loop', '', {}, [...crashes(70, 61), since(56, 'running')]],
  ['crashes every 100 seconds', 'failing', {}, [...crashes(199, 99), since(94, 'running')]],
  ['has outlived that rhythm twice', '', {}, [...crashes(301, 201), since(196, 'running')]],
  ['crashes each hour', 'failing', {}, [...crashes(10_000, 6_400, 2_800), since(2_795, 'running')]],
  ['was mended in its loop', '', {}, [...crashes(110, 10), mended]],
  ['comes back from two reboots', '', {}, [rebooted(300), rebooted(90), since(80, 'starting')]],
  ['crashed before its host died', 'waiting for data', {}, [...crashes(300, 290), onDeadHost, awaitsData]],
  ['was scaled away', '', { mode: { kind: 'replicated', replicas: 0 } }, [ended(1, 'failed')]],
  ['has no task', 'did not start again', {}, []],
  ['finds no node', 'waiting: no node', {}, [since(1, 'pending', { error: 'no node' })]],
  ['waits for the one before', '', {}, [since(1, 'pending', { error: 'port in use', blockedBy: 't' })]],
  ['fails a check', 'unhealthy', {}, [since(1, 'running', { error: 'readiness check fails' })]],
  ['failed its job', 'failing', JOB, [ended(9, 'complete'), ended(1, 'failed')]],
  ['did its job', '', JOB, [ended(9, 'failed'), ended(1, 'complete')]],
  ['retries its job again and again', 'failing', JOB, [...crashes(130, 30), since(25, 'running')]],
])('a replica that %s has the fault "%s"', (_what, expected, spec, tasks) => {
  const problems = found([web(spec)], tasks).map(({ problem }) => problem);
  expect(problems).toEqual(expected === '' ? [] : [expect.stringContaining(expected)]);
});

test('a replica without a task is no fault during an update', () => {
  expect(found([web({}, { updateStatus: { state: 'updating', message: '' } })], [])).toEqual([]);
});

function run(state: JobRun['state'], seconds: number, tookSeconds = 20): JobRun {
  const end = state === 'running' ? {} : { endedAt: ago(seconds - tookSeconds) };
  return { iteration: 1, cause: 'schedule', state, startedAt: ago(seconds), error: 'exit 3', ...end };
}

test.each<[string, string, JobRun[], number?]>([
  ['runs again after a failure', 'job-fails', [run('running', 5), run('failed', 65)]],
  ['has worked after a failure', '', [run('running', 5), run('complete', 65), run('failed', 125)]],
  ['hangs', 'job-hangs', [run('running', 130), run('complete', 190)], 10],
  ['takes long, and skips no time', '', [run('running', 9_000)], 10_000],
  ['always takes longer than its period', '', [run('running', 130), run('complete', 400, 150)], 10],
  ['is always cut short', 'job-hangs', [60, 120, 180].map((seconds) => run('replaced', seconds))],
])('a scheduled job that %s has the finding "%s"', (_what, expected, runs, skippedSeconds) => {
  const schedule = { nextAt: NOW, ...(skippedSeconds && { skippedAt: ago(skippedSeconds) }) };
  const findings = found([web({ ...JOB, ...PUBLISHED }, { runs, schedule })], []);
  expect(findings.map(({ kind }) => kind).join()).toBe(expected);
});

function listed(Replicas: number, over: Partial<DomainList> = {}): DomainList {
  const domain = (Name: string): ListedDomain => ({
    Name,
    URL: '',
    ServiceID: 'web',
    Service: 'web',
    Port: 80,
    Replicas,
    WantedReplicas: 1,
    Certificate: null,
    Order: null,
  });
  const Nodes = [{ ID: 'h1', Name: 'h1', Address: '', State: 'serving' }] as const;
  return { Domains: [domain('a.test'), domain('b.test')], Nodes, Faults: [], ...over };
}

const LOGS = 'skein service logs --tail 20 web';
const EXPLAIN = 'skein service ps --explain web';

test.each<[string, string, Partial<ServiceSpec>, ContainerTask[]]>([
  ['serves', '', {}, [since(1, 'running')]],
  ['is stopped', '', { labels: { [STOPPED_LABEL]: 'true' } }, [ended(90, 'shutdown')]],
  ['is scaled to 0', '', { mode: { kind: 'replicated', replicas: 0 } }, []],
  ['is updated stop-first', '', {}, [...crashes(900), ended(90, 'shutdown'), since(90, 'starting')]],
  ['is between two tasks', '', {}, [ended(1, 'shutdown')]],
  ['moves off a dead host', '', {}, [onDeadHost, since(30, 'preparing')]],
  ['comes back from a reboot', '', {}, [rebooted(90), since(80, 'starting')]],
  ['serves between slow crashes', '', {}, [...crashes(106, 6), since(1, 'running')]],
  ['ended with 0', 'skein service update --force web', MAY_END, [ended(1, 'complete')]],
  ['starts after a crash', LOGS, {}, [...crashes(6), since(1, 'starting')]],
  ['runs for a moment in a loop', LOGS, {}, [ended(12, 'failed'), ended(6, 'failed'), since(1, 'running')]],
  ['is not ready', LOGS, {}, [since(9, 'running', { error: 'check fails', unready: true })]],
  ['never ends its pull', EXPLAIN, {}, [since(400, 'preparing')]],
  ['finds no node', EXPLAIN, {}, [onDeadHost, since(1, 'pending', { error: 'no node' })]],
])('a site that %s gets the advice "%s"', (_what, command, spec, tasks) => {
  const domains = listed(tasks.filter((one) => one.desiredState === 'running' && isServing(one)).length);
  const ofSites = (...inputs: Parameters<typeof found>) =>
    found(...inputs)
      .filter(({ check }) => check === 'sites')
      .map((finding) => [
        finding.severity,
        titleOf(finding),
        finding.problem.split('. ')[0],
        finding.command,
      ]);
  const down = (title: string, opening: string) =>
    command === '' ? [] : [['critical', title, opening, command]];
  expect(ofSites([web(spec)], tasks, domains)).toEqual(
    down('a.test is down', 'a.test is down, and so is b.test'),
  );
  expect(ofSites([web({ ...spec, ...PUBLISHED })], tasks)).toEqual(
    down('port 8080 is down', 'port 8080 is down'),
  );
});

test('a slow crash loop says how often it repeats, and advises the log', () => {
  expect(found([web({})], [...crashes(199, 99), since(94, 'running')])).toMatchObject([
    { problem: expect.stringContaining('That repeats about every 100 seconds.'), command: LOGS },
  ]);
});

test('a site that its health check stops says so, and no advice is the log or the placement', () => {
  const stopped = since(60, 'failed', { error: 'unhealthy container: no db', unhealthy: true });
  const next = since(30, 'starting', { error: 'health check has not passed yet' });
  const findings = found([web(PUBLISHED)], [stopped, next]);
  expect(findings[0]?.problem).toContain(
    'its health check fails, so skein stops it (unhealthy container: no db)',
  );
  expect(findings.map(({ command }) => command)).toEqual(Array(3).fill('skein service ps --no-trunc web'));
});

test.each([
  [590, []],
  [1_000, ['site-down', 'service-fault']],
])('a site with a start period of ten minutes has after %i seconds the findings %j', (seconds, kinds) => {
  const healthcheck = {
    test: ['CMD', 'check'],
    intervalMs: 0,
    timeoutMs: 0,
    retries: 0,
    startPeriodMs: 600_000,
    startIntervalMs: 0,
  };
  const slow = {
    ...since(seconds, 'starting'),
    spec: taskSpec({ container: containerSpec({ healthcheck }) }),
  };
  expect(found([web({})], [slow], listed(0)).map(({ kind }) => kind)).toEqual(kinds);
});

test.each<[string, Release['state'][], 'paused' | 'updating', string[]]>([
  ['a release', ['failed', 'deployed'], 'paused', ['skein stack rollback shop']],
  ['a release that ran out of time', ['failed', 'deployed'], 'updating', ['skein stack rollback shop']],
  ['an update by hand', ['deployed'], 'paused', ['skein service rollback web']],
  [
    'a stack that never worked',
    ['failed', 'failed'],
    'paused',
    [LOGS, 'skein stack logs shop', 'skein service ps --no-trunc web'],
  ],
])('the findings of %s agree on the way out', (_what, states, state, commands) => {
  const spec = { ...PUBLISHED, labels: { [STACK_LABEL]: 'shop' } };
  const releases = states.map((one, index) => ({
    id: `r${index}`,
    meta: { version: 1, createdAt: 0, updatedAt: 0 },
    stack: 'shop',
    number: states.length - index,
    state: one,
    cause: '',
    changes: '',
    author: '',
    origin: { folder: '', repository: '', commit: '', isModified: false },
    images: [],
    operationId: '',
  }));
  const services = [web(spec, { updateStatus: { state, message: 'update paused' } })];
  const findings = checkCluster({ nodes: [node({ id: 'h1' })], services, tasks: crashes(6), releases }, NOW);
  expect([...new Set(findings.map(({ command }) => command))]).toEqual(commands);
});

test('a site that waits for a broken dependency is down', () => {
  const services = [web({ ...PUBLISHED, labels: { [DEPENDS_ON_LABEL]: 'db' } }), service({ id: 'db' })];
  expect(found(services, [awaitsOther, { ...ended(1, 'failed'), serviceId: 'db' }])[0]).toMatchObject({
    problem: 'port 8080 is down. web waits for db, which has a fault.',
    command: 'skein service ps --no-trunc db',
  });
});

test.for([
  ['is scaled to 0', { mode: { kind: 'replicated', replicas: 0 } }, 'skein service scale db=1'],
  [
    'is stopped',
    { labels: { [STOPPED_LABEL]: 'true', [STACK_LABEL]: 'shop' } },
    'skein stack start --stack shop db',
  ],
] as const)('a site that waits for a dependency which %s is down at once', ([state, spec, command]) => {
  const waiter = web({ ...PUBLISHED, labels: { [DEPENDS_ON_LABEL]: 'db' } });
  const db = service({ id: 'db', spec: serviceSpec({ name: 'db', ...spec }) });
  expect(found([waiter, db], [awaitsOther])).toMatchObject([
    { problem: `port 8080 is down. web waits for db, which ${state}.`, command },
  ]);
});

test('a closed port is one finding about the site', () => {
  const closed = {
    Severity: 'critical',
    Kind: 'closed',
    Nodes: [],
    Problem: 'Closed.',
    Command: 'look',
  } as const;
  const Faults = ['a.test', 'b.test'].map((name) => ({ ...closed, Domains: [name] }));
  expect(found([web({})], [since(30, 'running')], listed(0, { Faults }))).toMatchObject([
    {
      problem: 'a.test is down, and so is b.test. Closed.',
      site: { service: 'web', domains: ['a.test', 'b.test'] },
    },
  ]);
});

test('a site is down with its last entry node', () => {
  const Nodes = [{ ID: 'h2', Name: 'h2', Address: '', State: 'down' }] as const;
  expect(found([web({})], [since(30, 'running')], listed(1, { Nodes }))).toMatchObject([
    { kind: 'site-down', node: 'h2' },
  ]);
});

test.each([
  [
    'mostly fail',
    1,
    [
      [10, 9],
      [4, 0],
    ],
    ['a.test answers with errors'],
  ],
  [
    'fail at a small entry node only',
    1,
    [
      [10, 9],
      [90, 0],
    ],
    [],
  ],
  ['are few', 1, [[4, 4]], []],
  ['fail while no replica runs', 0, [[10, 10]], []],
])('requests that %s', (_what, replicas, counts, titles) => {
  const tallies = counts.map(([answers = 0, errors = 0]) => ({ service: 'web', answers, errors }));
  expect(checkAnswers(listed(replicas), tallies).map(titleOf)).toEqual(titles);
});
