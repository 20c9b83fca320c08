// A search through the API: this node and a second one have real files, and further nodes fail in their own ways.
import { createServer, type RequestListener } from 'node:http';
import { duplexPair } from 'node:stream';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { type LogRecord, linesOf } from '../../../shared/api/log_search.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import type { Node } from '../../../shared/model/node.ts';
import { apiBed, SELF } from '../../../test/support/api/api_bed.ts';
import { node, service, serviceSpec } from '../../../test/support/objects.ts';
import type { LogQuery } from '../../../worker/kept_logs/node_search.ts';
import { HOUR_AGO, NodeBed, piece } from '../../../worker/kept_logs/test/node_bed.ts';

type Kind = 'sound' | 'old' | 'down' | 'breaks' | 'lies';

function nodeOf(kind: Kind, base: Node = node({ id: kind })): Node {
  const { description, status } = base;
  const plugins = kind === 'old' ? [] : FEATURE_PLUGINS;
  return {
    ...base,
    ...(kind === 'old' && { proxy: { problem: '', thumbprint: '' } }),
    status: { ...status, state: kind === 'down' ? 'down' : 'ready' },
    ...(description && {
      description: {
        ...description,
        hostname: base.id === SELF ? 'h1' : kind,
        engine: { ...description.engine, plugins },
      },
    }),
  };
}

async function cluster(...kinds: readonly Kind[]) {
  const [here, there] = [new NodeBed(), new NodeBed()];
  const running = here.add('running', { serviceId: 'web' });
  const removed = there.add('removed', { serviceId: 'web', labels: { [STACK_LABEL]: 'bank' } });
  await here.write(running, piece(0, 'a') + piece(2, 'c') + piece(3, 'unfin', 'P'));
  await there.write(removed, piece(1, 'b'));
  await there.remove(removed);
  const bed = await apiBed((tx) => {
    tx.update('node', nodeOf('sound', tx.get('node', SELF)));
    tx.create('service', service({ id: 'web', spec: serviceSpec({ name: 'web' }) }));
    for (const kind of kinds) {
      tx.create('node', nodeOf(kind));
    }
  });
  onTestFinished(() => bed.close());
  Object.assign(bed.backend.logSearch, { searchNode: here.search.bind(here) });
  const head = '{"Services":[],"FollowAfter":1}\n';
  const answers: Readonly<Record<string, RequestListener>> = {
    sound: async (request, response) => {
      for await (const record of there.search((await json(request)) as LogQuery)) {
        response.write(`${JSON.stringify(record)}\n`);
      }
      response.end();
    },
    breaks: (_request, response) => response.write(head, () => response.socket?.end()),
    lies: (_request, response) => response.end(`${head}{"Lines":[{"Task":7}]}\n`),
  };
  bed.node.channelTo = (id) => {
    const [near, far] = duplexPair();
    createServer(answers[id]).emit(
      'connection',
      far.on('error', () => undefined),
    );
    return near;
  };
  const ask = async (query: string) => {
    const { statusCode, body } = await bed.app.inject(`/skein/logs?${query}`);
    const records: readonly LogRecord[] = body
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    const lines = records.flatMap(linesOf).map(({ Task, Text }) => `${Task.NodeName} ${Text}`);
    return { statusCode, body, lines, warnings: records.flatMap(({ Warning }) => Warning ?? []).sort() };
  };
  return { bed, there, running, ask };
}

it('merges the nodes by time, and names each one whose lines are missing', async () => {
  const { ask } = await cluster('sound', 'old', 'down', 'breaks', 'lies');
  const { lines, warnings } = await ask('service=web&grep=^[abc]');
  expect(lines).toEqual(['h1 a', 'sound b', 'h1 c']);
  expect(warnings).toEqual([
    expect.stringMatching(/node breaks: .*; its log lines are missing/),
    expect.stringContaining('node down: the node is down'),
    expect.stringContaining('node lies: its answer ended early (it sent a malformed line)'),
    expect.stringContaining('node old: its release cannot search'),
  ]);
});

it.each<[string, Kind, number, string]>([
  ['service=web&requests=true', 'old', 200, 'node old: its release keeps no access log'],
  ['service=web', 'old', 501, 'upgrade old first'],
  ['service=wbe', 'sound', 404, 'no such task or service wbe'],
  ['stack=shop', 'sound', 404, 'no such stack shop'],
  ['service=wbe', 'down', 503, 'unless its logs are on down'],
  ['service=web&grep=(', 'sound', 400, 'invalid pattern'],
  ['tail=1', 'sound', 400, 'name one service'],
  ['service=removed00000', 'sound', 200, '"Text":"b"'],
])('?%s with a node that is %s gets %d', async (query, kind, statusCode, text) => {
  const { ask } = await cluster(kind);
  expect(await ask(query)).toMatchObject({ statusCode, body: expect.stringContaining(text) });
});

it.each([
  ['bank', 200],
  ['shop*', 404],
])('a grant for %s gets %d for a removed task of the stack bank', async (stack, status) => {
  const { bed } = await cluster('sound');
  await bed.addGrant({ name: 'ana', role: 'view', stacks: [stack] });
  const answer = await bed.app.inject({
    url: '/skein/logs?service=removed00000',
    headers: { 'skein-as': 'ana' },
  });
  expect([answer.statusCode, answer.body.includes('"Text":"b"')]).toEqual([status, status === 200]);
});

it("a new service has none of the lines of a removed one with its name, and a search names that one's id", async () => {
  const { there, ask } = await cluster('sound');
  const former = there.add('former', { serviceId: 'oldweb' });
  await there.write(former, piece(0, 'passed'));
  await there.remove(former);
  const own = ['h1 a', 'sound b', 'h1 c', 'h1 unfin'];
  expect(await ask('service=web')).toMatchObject({ lines: own, warnings: [] });
  expect(await ask('service=web&tail=9')).toMatchObject({ lines: own, warnings: [] });
  expect(await ask('service=web&grep=a$')).toMatchObject({ lines: ['h1 a'], warnings: [] });
  const { lines, warnings } = await ask('service=web&grep=passed');
  const advised = /`skein service logs (\w+)`/.exec(warnings.join())?.[1];
  expect(lines).toEqual([]);
  expect((await ask(`service=${advised}&grep=passed`)).lines).toEqual(['sound passed']);
});

it('follows on where the search has ended, with the pattern and an unfinished line', async () => {
  const { bed, running, ask } = await cluster();
  const source = { nodeId: SELF, serviceId: 'web', taskId: running, nanos: 0, stream: 'stdout' } as const;
  const later = Date.now() + 60_000;
  for (const [timestamp, text] of [
    [HOUR_AGO + 2_000, 'c'],
    [HOUR_AGO + 3_000, 'unfinished'],
    [later, 'x'],
    [later, 'new'],
  ] as const) {
    bed.node.logMessages.push({ ...source, timestamp, data: Buffer.from(text) });
  }
  bed.node.logMessages.push({ ...source, timestamp: later, data: Buffer.from('gone\n'), isWarning: true });
  bed.node.logMessages.close();
  const { lines, warnings } = await ask('service=web&follow=1&tail=2&grep=^[^x]');
  expect(lines).toEqual(['h1 c', 'h1 unfinished', 'h1 new']);
  expect(warnings).toEqual(['gone']);
});

it.each<[Kind, object, number, string]>([
  ['sound', { 'skein.log-keep': '30d', 'skein.log-keep-size': '0' }, 200, ''],
  ['sound', { 'skein.log-keep': '14' }, 400, 'write a time such as 14d'],
  ['sound', { 'skein.log-keep-size': '500' }, 400, 'at least 64k'],
  ['old', { 'skein.log-keep': '30d' }, 501, 'upgrade old first'],
])('with a node that is %s, the limits %j get %d', async (kind, labels, statusCode, text) => {
  const { app } = (await cluster(kind)).bed;
  const { Version } = (await app.inject('/swarm')).json();
  const url = `/swarm/update?version=${Version.Index}`;
  const answer = await app.inject({ method: 'POST', url, payload: { Labels: labels } });
  expect([answer.statusCode, answer.body]).toEqual([statusCode, expect.stringContaining(text)]);
});
