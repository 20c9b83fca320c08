import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ListedDomain } from '../../shared/api/domain_list.ts';
import type { FindingJson } from '../../shared/api/findings.ts';
import type { NodeSummary, OverviewLine, ServiceSummary, TaskSummary } from '../../shared/api/overview.ts';
import { applyLine, NO_CLUSTER } from './cluster.ts';
import { markGroups, pointNear, stretches, topOf } from './curves.ts';
import { domainHealth, entryOf, faultsById, verdictHealth } from './findings.ts';
import { boxHealth, nodeHealth, serviceHealth, unreplaced } from './states.ts';
import { lastWords, MAX_LOG_LINES, merged } from './log_lines.ts';
import { reference } from './words.ts';
import { rangeFlags } from './log_range.ts';

const LINE: OverviewLine = {
  Time: 0,
  HasLeader: true,
  More: false,
  Nodes: [],
  Services: [],
  Tasks: [],
  Networks: [],
  Removed: [],
  Moments: [],
};
const TASK: TaskSummary = {
  ID: 't',
  ServiceID: 's',
  NodeID: 'a',
  Slot: 1,
  State: 'running',
  DesiredState: 'running',
  Since: 0,
};
const WEB: ServiceSummary = {
  ID: 's',
  Name: 'web',
  Stack: '',
  Image: 'web:1',
  Mode: 'replicated',
  Wanted: 2,
  Running: 1,
  Completed: 0,
  Ports: [],
  Networks: [],
  Constraints: [],
};

test('every task is under its node and no other, whatever moves or goes', async () => {
  const step = fc.record({
    ID: fc.constantFrom('t1', 't2', 't3'),
    NodeID: fc.constantFrom('', 'a', 'b', 'gone'),
  });
  const holds = fc.property(fc.array(step), (steps) => {
    const { tasksByNode } = steps
      .map((each) =>
        each.NodeID === 'gone' ? { ...LINE, Removed: [each.ID] } : { ...LINE, Tasks: [{ ...TASK, ...each }] },
      )
      .reduce(applyLine, NO_CLUSTER);
    const expected = [...new Map(steps.map(({ ID, NodeID }) => [ID, NodeID]))].filter(
      ([, node]) => node !== 'gone',
    );
    expect([...tasksByNode].flatMap(([node, tasks]) => tasks.map(({ ID }) => [ID, node])).sort()).toEqual(
      expected.sort(),
    );
  });
  await fc.assert(holds, { seed: 1 });
});

test('a change on one node leaves the other columns and the names as they are', () => {
  const before = applyLine(NO_CLUSTER, { ...LINE, Services: [WEB], Tasks: [TASK] });
  const after = applyLine(before, { ...LINE, Services: [WEB], Tasks: [{ ...TASK, ID: 'u', NodeID: 'b' }] });
  expect(after.tasksByNode.get('a')).toBe(before.tasksByNode.get('a'));
  expect(after.names).toBe(before.names);
});

test.each<[string, Partial<ServiceSummary>, Partial<TaskSummary>[]]>([
  ['running', { Running: 2 }, [{ State: 'failed' }, {}, { Slot: 2 }]],
  ['stopped', { Wanted: 0, Running: 0 }, []],
  ['stopped', { Stopped: true, Mode: 'replicated-job' }, [{ State: 'failed' }]],
  ['failed', { Wanted: 1, Running: 0 }, [{ State: 'failed' }]],
  ['complete', { Wanted: 1, Running: 0 }, [{ State: 'complete' }]],
  ['starting', {}, [{ State: 'failed' }, {}, { Slot: 2, State: 'preparing' }]],
  ['update stopped', { Running: 2, Update: { State: 'paused', Message: '' } }, []],
  ['working', { Mode: 'global-job' }, [{ DesiredState: 'complete' }]],
  ['complete', { Mode: 'replicated-job' }, [{ State: 'failed' }, { State: 'complete', Since: 1 }]],
])('a service without a finding is called %s', (word, service, tasks) => {
  const Tasks = tasks.map((task, at) => ({ ...TASK, ID: `t${at}`, ...task }));
  expect(
    serviceHealth(applyLine(NO_CLUSTER, { ...LINE, Tasks }), { ...WEB, ...service }, undefined).word,
  ).toBe(word);
});

const NODE: NodeSummary = {
  ID: 'a',
  Name: 'h1',
  Role: 'worker',
  State: 'ready',
  Availability: 'active',
  Address: '',
  Version: '',
  Platform: '',
  Resources: { NanoCPUs: 0, MemoryBytes: 0 },
  Labels: {},
};
const SITE: ListedDomain = {
  Name: 'shop.test',
  URL: 'https://shop.test',
  ServiceID: 's',
  Service: 'web',
  Port: 80,
  Replicas: 0,
  WantedReplicas: 1,
  Certificate: null,
  Order: null,
};

function finding(Severity: FindingJson['Severity'], Kind: string, Name: string): FindingJson {
  const Node = Kind === 'node' ? 'h1' : '';
  return {
    Severity,
    Check: '',
    Kind: '',
    Title: `${Name} suffers`,
    Subject: { Kind, Name },
    Node,
    Problem: '',
    Command: 'mend',
  };
}

test.each([
  ['nothing', [], {}],
  ['a note', [finding('note', 'service', 'web')], {}],
  ['a stack of the same name', [finding('warning', 'stack', 'web')], {}],
  ['a node by its name', [finding('critical', 'node', 'h1')], { a: 'bad' }],
  ['a port', [{ ...finding('critical', 'port', '80'), Site: { Service: 'web', Domains: [] } }], { s: 'bad' }],
  ['a node by its id', [finding('warning', 'node', 'a')], { a: 'warn' }],
  [
    'a domain',
    [finding('critical', 'domain', 'shop.test'), finding('warning', 'service', 'web')],
    { s: 'bad' },
  ],
])('a finding colours only its subject: %s', (_, Findings, tones) => {
  const Domains = { Domains: [SITE], Nodes: [], Faults: [] };
  const cluster = applyLine(NO_CLUSTER, { ...LINE, Nodes: [NODE], Services: [WEB], Domains });
  const faults = faultsById({ Findings, Unknown: '' }, cluster);
  expect(Object.fromEntries([...faults].map(([id, { tone }]) => [id, tone]))).toEqual(tones);
});

test('nothing that has a fault is green, although it runs', () => {
  const fault = { tone: 'bad', word: 'critical' } as const;
  expect(nodeHealth(NODE, fault)).toEqual(fault);
  expect(nodeHealth({ ...NODE, State: 'down' }, fault)).toEqual({ tone: 'bad', word: 'down' });
  expect(serviceHealth(NO_CLUSTER, { ...WEB, Running: 2 }, fault)).toEqual(fault);
  expect(boxHealth(TASK, NODE, fault)).toEqual(fault);
});

test('a domain without a replica is red with a finding, and amber while it starts', () => {
  const down = { Findings: [finding('critical', 'domain', 'shop.test')], Unknown: '' };
  expect(domainHealth(down, SITE, undefined)).toEqual({ tone: 'bad', word: '0 of 1' });
  expect(domainHealth({ Findings: [], Unknown: '' }, SITE, undefined).tone).toBe('busy');
});

test.each([
  ['good', 'no faults', [finding('note', 'cluster', '')], ''],
  ['warn', 'faults not known', [], 'no leader'],
  ['warn', 'faults not known', [{ ...finding('note', 'node', 'h1'), Kind: 'node-unexamined' }], ''],
  ['bad', '2 faults', [finding('critical', 'node', 'h1'), finding('warning', 'data', 'db')], ''],
])('the map says in the tone %s: %s', (tone, word, Findings, Unknown) => {
  expect(verdictHealth({ Findings, Unknown })).toEqual({ tone, word });
});

test("an entry has the leader's title, and says where each command runs", () => {
  expect(
    entryOf(
      { ...finding('critical', 'node', 'h1'), Command: 'skein info', Otherwise: ['skein a && skein b'] },
      'skein -H far',
    ),
  ).toMatchObject({
    title: 'h1 suffers',
    route: ['node', 'h1'],
    advice: [
      { label: 'Run on h1', command: 'skein info' },
      { label: 'Or run', command: 'skein -H far a && skein -H far b' },
    ],
  });
});

test('the last words of a crash loop are those of its last try that wrote any', () => {
  const line = (taskId: string) => ({
    time: '',
    serviceId: '',
    taskId,
    nodeId: '',
    isError: false,
    text: taskId,
  });
  const lines = ['first', 'second', 'second', 'sound'].map(line);
  expect(lastWords(lines, ['silent', 'second', 'first'], 10)).toEqual([line('second'), line('second')]);
  expect(lastWords(lines, [], 1)).toEqual([line('sound')]);
});

test('a replica between two tries keeps its last task, while the service lacks replicas', () => {
  const failed = { ...TASK, ID: 'f', Slot: 2, State: 'failed', DesiredState: 'shutdown' };
  const cluster = applyLine(NO_CLUSTER, { ...LINE, Tasks: [TASK, failed] });
  expect(unreplaced(cluster, WEB)).toEqual([failed]);
  expect(unreplaced(cluster, { ...WEB, Wanted: 1 })).toEqual([]);
});

test('a late log line takes its place in time, and the oldest line goes', () => {
  const line = (time: string) => ({
    time,
    serial: 0,
    serviceId: '',
    taskId: '',
    nodeId: '',
    isError: false,
    text: '',
  });
  const kept = [line('1'), ...Array.from({ length: MAX_LOG_LINES - 1 }, () => line('3'))];
  expect(merged(kept, [line('2')])[0]?.time).toBe('2');
});

test.each([
  ['h1', 'h1'],
  ['twin', 'id'],
  ['a; b', 'id'],
  ['--help', 'id'],
])('a command line calls the node %s %s', (Name, expected) => {
  expect(reference({ ID: 'id', Name }, [{ Name }, { Name: 'twin' }])).toBe(expected);
});

const AXIS = { since: 0, until: 1000, gapMs: 10 };

test('a curve breaks where a step has no point, and the pointer reads nothing there', () => {
  const points = [0, 10, 30, 100, 110].map((time) => ({ time, value: 1 }));
  expect(stretches(points, AXIS).map((part) => part.map(({ time }) => time))).toEqual([
    [0, 10],
    [30],
    [100, 110],
  ]);
  expect([7, 20, 104].map((time) => pointNear(points, time, AXIS)?.time)).toEqual([10, undefined, 100]);
});

test('marks that would cover each other share a place, and those beyond the axis are left out', () => {
  const mark = { Kind: 'service', ID: 's', Name: 'web', Text: '', Fault: false } as const;
  const marks = [-1, 1, 2, 500, 1001].map((Time) => ({ ...mark, Time }));
  expect(markGroups(marks, AXIS).map((group) => group.map(({ Time }) => Time))).toEqual([[1, 2], [500]]);
});

test.each([
  [0, 1000, 50],
  [1.3e9, 1000, 2e9],
  [150 * 2 ** 20, 1024, 200 * 2 ** 20],
  [900 * 2 ** 20, 1024, 2 ** 30],
] as const)('a curve with the peak %d has a round top', (peak, unit, top) => {
  expect(topOf([{ time: 0, value: 0, peak }], 50, unit)).toBe(top);
});

test('a range of logs becomes flags that a shell reads as they were typed', () => {
  const until = new Date('2027-01-31T14:00').toISOString();
  expect(rangeFlags({ since: ' 3d', until: '2027-01-31 14:00', grep: "can't $x" })).toBe(
    `--since 3d --until ${until} --grep 'can'\\''t $x'`,
  );
});
