import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { SKIPPED_JOBS_LABEL } from '../api/stack_labels.ts';
import { SkeinError } from '../errors.ts';
import type { Node } from '../model/node.ts';
import { node, service, serviceSpec, task, taskSpec } from '../../test/support/objects.ts';
import { checkCluster, checkImages, imagesFor } from './cluster_checks.ts';
import { type NodeFacts, readNodeFacts, type SilentPeer } from './facts.ts';
import { DAY_MS, type Finding, START_DAEMON } from './finding.ts';
import { checkClocks, checkPorts } from './link_checks.ts';
import { checkNode } from './node_checks.ts';
import { judgeServices } from './service_checks.ts';
import { checkFailedUpdates } from './stack_checks.ts';

const GIB = 1024 ** 3;
const WELL: NodeFacts = {
  beganAt: 0,
  endedAt: 0,
  disk: { bytes: 100 * GIB, freeBytes: 50 * GIB, inodes: 0, freeInodes: 0 },
  missingParts: [],
  certificates: [],
  silentPeers: [],
  networkNotes: [],
  isCutOff: false,
  networkProblems: [],
  missingImages: [],
};
const brief = (findings: readonly Finding[]) =>
  findings.map(({ severity, check, node }) => `${severity} ${check} ${node}`.trim()).join(', ');
const disk = (over: Partial<NodeFacts['disk']>) => ({ disk: { ...WELL.disk, ...over } });
const life = (kind: 'node' | 'api' | 'root', from: number, to: number) => ({
  certificates: [{ kind, notBefore: from * DAY_MS, notAfter: to * DAY_MS }],
});

it.each<[string, Partial<NodeFacts>]>([
  ['', {}],
  ['warning domains', { dnsHookProblem: 'acme.sh is missing' }],
  ['warning disk', disk({ freeBytes: 9 * GIB })],
  ['', disk({ bytes: 10_000 * GIB, freeBytes: 500 * GIB })],
  ['critical disk', disk({ freeBytes: GIB / 4 })],
  ['critical disk', disk({ inodes: 1_000, freeInodes: 3 })],
  ['critical kernel, note kernel', { missingParts: ['vxlan', 'ipvs'] }],
  ['', life('node', -72, 18)],
  ['warning certificates', life('node', -80, 10)],
  ['critical certificates', life('node', -91, -1)],
  ['critical clocks', life('node', 1, 91)],
  ['warning certificates', life('api', -1, 20)],
  ['warning certificates', life('root', -7_000, 100)],
])('a node gets "%s" for %j', (expected, over) => {
  expect(brief(checkNode('', { ...WELL, ...over }))).toBe(expected);
});

it.each([
  ['a slow answer is no skew', [0, 9_000, 0], 10_000, ''],
  ['the odd clock is named', [0, 9_000, 0], 10, 'warning clocks n1'],
  ['the node that asks may have the odd clock', [0, DAY_MS, DAY_MS], 10, 'critical clocks n0'],
])('%s', (_title, times, answeredAt, expected) => {
  const nodes = times.map((at, index) => ({
    name: `n${index}`,
    askedAt: 0,
    answeredAt,
    facts: { ...WELL, beganAt: at, endedAt: at },
  }));
  expect(brief(checkClocks(nodes))).toBe(expected);
});

it.each([[[0, DAY_MS]], [[-DAY_MS, 0]], [[0, 0, DAY_MS, DAY_MS]], [[0, DAY_MS, 2 * DAY_MS]]])(
  'clocks %j have no majority, so no node is blamed',
  (times) => {
    const nodes = times.map((at, index) => ({
      name: `n${index}`,
      askedAt: 0,
      answeredAt: 0,
      facts: { ...WELL, beganAt: at, endedAt: at },
    }));
    const both = new RegExp(`of n${times.length - 1} is .* ahead of that of n0. skein cannot tell`);
    expect(checkClocks(nodes)).toMatchObject([{ node: '', problem: expect.stringMatching(both) }]);
  },
);

it('a closed tunnel is blamed on the node that all others miss', () => {
  const missing = (name: string, ...others: string[]) => ({
    name,
    facts: {
      ...WELL,
      silentPeers: others.map(
        (nodeId): SilentPeer => ({ nodeId, protocol: 'esp', port: 0, address: 'fd00::1' }),
      ),
    },
  });
  expect(
    checkPorts([missing('b', 'a', 'c'), missing('a', 'b'), missing('c', 'b')], ({ nodeId }) => nodeId),
  ).toMatchObject([{ node: 'b', command: 'ip6tables -I INPUT -s NODES_SUBNET -p esp -j ACCEPT' }]);
});

const manager = (id: string, reachability: 'reachable' | 'unreachable' = 'reachable'): Node =>
  node({ id, role: 'manager', managerStatus: { raftId: 1, address: '', leader: id === 'a', reachability } });

it('two managers without a worker are first offered a third', () => {
  expect(checkCluster({ nodes: [manager('a'), manager('b')], services: [], tasks: [] }, 0)).toMatchObject([
    { command: 'skein swarm join-token manager', otherwise: ['skein node demote b'] },
  ]);
});

it('a fourth manager that is lost is the one to demote', () => {
  const nodes = [manager('a'), manager('b'), manager('c'), manager('d', 'unreachable')];
  const findings = checkCluster({ nodes, services: [], tasks: [] }, 0);
  expect(brief(findings)).toBe('critical managers d, warning managers');
  expect(findings[1]?.command).toBe('skein node demote d');
});

it.each([
  [2, ''],
  [3, 'warning memory'],
  [5, 'critical memory'],
])('%i tasks of half a node each on two nodes give "%s"', (count, expected) => {
  const nodes = [manager('a'), node({ id: 'b' })];
  const memoryBytes = (nodes[0]?.description?.resources.memoryBytes ?? 0) / 2;
  const spec = taskSpec({
    resources: {
      limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 },
      reservations: { nanoCpus: 0, memoryBytes, generic: [] },
    },
  });
  const tasks = Array.from({ length: count }, (_, index) => task({ id: `t${index}`, spec }));
  expect(brief(checkCluster({ nodes, services: [], tasks }, 0))).toBe(expected);
});

it.each([
  ['any', 1, ''],
  ['any', 0, 'warning services'],
  ['none', 0, ''],
] as const)(
  'a global service with restart condition %s and %i tasks gives "%s"',
  (condition, count, expected) => {
    const restart = { condition, delayMs: 0, maxAttempts: 0 };
    const spec = serviceSpec({ name: 'web', mode: { kind: 'global' }, task: taskSpec({ restart }) });
    const cluster = {
      nodes: [manager('a')],
      services: [service({ id: 'web', spec })],
      tasks: [task({ id: 't' })].slice(0, count),
    };
    expect(brief(checkCluster(cluster, 0).filter(({ check }) => check === 'services'))).toBe(expected);
  },
);

it('a name stays one word in a command', () => {
  expect(checkImages(node({ id: 'a' }), ["it's $HOME"])[0]?.command).toBe("skein pull 'it'\\''s $HOME'");
});

it('damaged facts are refused or judged, and break nothing', async () => {
  expect(readNodeFacts(WELL)).toEqual(WELL);
  await fc.assert(
    fc.property(fc.constantFrom(...Object.keys(WELL)), fc.jsonValue(), (field, value) => {
      try {
        checkNode('a', readNodeFacts({ ...WELL, [field]: value }));
      } catch (error) {
        expect(error).toBeInstanceOf(SkeinError);
      }
    }),
    { seed: 1, numRuns: 300 },
  );
});

it('a drained node is not told to pull an image that only the cluster has', () => {
  const imagePin = { id: 'sha256:1', likeness: '', architecture: '', nodeId: 'a', namedAt: 0 };
  const { container } = taskSpec();
  const services = [
    { ...container, image: 'pulled:1' },
    { ...container, image: 'built:1', imagePin },
  ].map((one) => service({ id: one.image, spec: serviceSpec({ task: taskSpec({ container: one }) }) }));
  const base = node({ id: 'b' });
  expect(imagesFor({ ...base, spec: { ...base.spec, availability: 'drain' } }, services)).toEqual([
    'pulled:1',
  ]);
});

it.each([
  [{}, 'warning services'],
  [{ [SKIPPED_JOBS_LABEL]: 'seed,migrate' }, 'note services'],
])('a failed job beside a service with the labels %j is a %s', (labels, expected) => {
  const mode = { kind: 'replicated-job', maxConcurrent: 1, totalCompletions: 1 } as const;
  const job = service({ id: 'j', spec: serviceSpec({ name: 'migrate', mode }) });
  const web = service({ id: 'w', spec: serviceSpec({ labels, mode: { kind: 'replicated', replicas: 0 } }) });
  const failed = task({ id: 't', serviceId: 'j', status: { ...task({ id: 't' }).status, state: 'failed' } });
  expect(brief(judgeServices([job, web], [failed], [], 0).flatMap(({ findings }) => findings))).toBe(
    expected,
  );
});

it.each([
  ['by the managers is a warning', {}, [], 1],
  ['by a person is none', { previousSpec: serviceSpec({}) }, [], 0],
  ['after the last release is a warning', {}, [5], 1],
  ['in a release is left to that', {}, [5, 20], 0],
])('a rollback %s', (_, more, releasedAt, count) => {
  const updateStatus = { state: 'rollback_completed', startedAt: 10, message: '' } as const;
  const spec = serviceSpec({ labels: { 'com.docker.stack.namespace': 'shop' } });
  const releases = releasedAt.map((updatedAt) => ({ stack: 'shop', state: 'failed', meta: { updatedAt } }));
  expect(
    checkFailedUpdates([service({ id: 'w', spec, updateStatus, ...more })], releases as never),
  ).toHaveLength(count);
});

it.each([
  ['unknown', 'a', false],
  ['unknown', 'b', false],
  ['down', 'b', false],
  ['down', 'a', true],
] as const)(
  'b is %s and %s answers: advice to start or remove b is %s',
  (state, answeringNodeId, expected) => {
    const nodes = [manager('a'), node({ id: 'b', status: { state, message: '', address: '' } })];
    const findings = checkCluster({ nodes, answeringNodeId, services: [], tasks: [] }, 0);
    const text = JSON.stringify(findings);
    expect(text).toContain(`The node is ${state}`);
    expect([text.includes('node rm'), text.includes('systemctl start')]).toEqual([expected, expected]);
  },
);

it.each([
  ['10.0.0.1', 'skein node ls'],
  ['10.0.0.2', START_DAEMON],
])('a down node with a namesake at %s gets the advice %s', (address, command) => {
  const now = node({ id: 'h3', status: { state: 'ready', message: '', address } });
  const former: Node = { ...now, id: 'old', status: { state: 'down', message: '', address: '10.0.0.1' } };
  const findings = checkCluster({ nodes: [now, former], services: [], tasks: [] }, 0);
  expect(findings.find(({ kind }) => kind === 'node-absent')).toMatchObject({
    problem: expect.stringContaining('skein node rm --force old'),
    command,
  });
});

it('a third namesake that is down elsewhere is still told to start', () => {
  const at = (id: string, state: 'ready' | 'down', address: string): Node => ({
    ...node({ id: 'h3', status: { state, message: '', address } }),
    id,
  });
  const nodes = [
    at('new', 'ready', '10.0.0.1'),
    at('old', 'down', '10.0.0.1'),
    at('third', 'down', '10.0.0.2'),
  ];
  const findings = checkCluster({ nodes, services: [], tasks: [] }, 0);
  expect(findings.find(({ problem }) => problem.includes('--force third'))?.command).toBe(START_DAEMON);
});
