import { PassThrough } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { NO_DOMAINS } from '../../shared/api/domain_list.ts';
import type { FindingJson } from '../../shared/api/findings.ts';
import { Client } from '../client/client.ts';
import { DOCTOR_PACE_MS, FindingsReader } from '../client/findings_reader.ts';
import { run } from '../run.ts';
import { FakeDaemon, NOW, skein } from '../test/fake_daemon.ts';
import { node, service, task } from '../test/objects.ts';
import { keysIn } from './keys.ts';
import { Page } from './page.ts';
import { type Effect, press } from './press.ts';
import { rowsOf } from './rows.ts';
import { screenOf } from './screen.ts';
import { tableLines } from './table.ts';
import type { View } from './view.ts';

const GIB = 1024 ** 3;
const [h1, web, db] = [node('h1', true), service('web', 2), service('db', 3)];
const reserving = { ...web.Spec.TaskTemplate, Resources: { Reservations: { NanoCPUs: 1e9 } } };
const replica = task(web, 1, 'running', { Spec: reserving });
const use = { NanoCPUs: 5e8, MemoryBytes: GIB };
const totals = { TotalNanoCPUs: 2e9, TotalMemoryBytes: 2 * GIB, TotalDiskBytes: 10 };
const ABSENT: FindingJson = {
  Severity: 'critical',
  Check: 'nodes',
  Kind: 'node-absent',
  Title: 'node h2 does not answer',
  Subject: { Kind: 'node', Name: node('h2').ID },
  Node: 'h2',
  Problem: 'The node is down.',
  Command: 'systemctl start skeind',
};
const WAITING: FindingJson = {
  Severity: 'warning',
  Check: 'services',
  Kind: 'service-fault',
  Title: 'service db has a fault',
  Subject: { Kind: 'service', Name: 'db' },
  Node: '',
  Problem: 'no \u001b[2Jnode.',
  Command: 'skein service ps db',
};
const snapshot = {
  findings: [ABSENT, WAITING],
  nodes: [h1, { ...node('h2'), Status: { State: 'down' } }],
  services: [web, db],
  tasks: [
    replica,
    task(web, 2, 'running', { NodeID: node('h2').ID }),
    task(db, 1, 'pending', { error: 'no \u001b[2Jnode' }),
  ],
  domains: NO_DOMAINS,
  figures: {
    Nodes: [{ ID: h1.ID, Read: '', Load: 0, DiskBytes: 4, ...use, ...totals }],
    Tasks: [{ ID: replica.ID, NodeID: h1.ID, ServiceID: web.ID, ...use }],
  },
};
const rows = rowsOf(snapshot, NOW);

function typed(input: string): { view: View; effects: Effect[] } {
  let view: View = { order: 'name', filter: '', faultsOnly: false };
  const effects = keysIn(input).flatMap((key) => {
    const outcome = press(key, view, rows, 10);
    view = { ...view, ...outcome.view };
    return outcome.effect ?? [];
  });
  return { view, effects };
}

let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
  daemon.answers = {
    'GET /nodes': { json: snapshot.nodes },
    'GET /services': { json: snapshot.services },
    'GET /services/web': { json: web },
    [`POST /services/${web.ID}/update`]: {},
    'GET /tasks': { json: snapshot.tasks },
    'GET /skein/findings': { json: { Scope: 'cluster', Findings: snapshot.findings } },
    'GET /skein/figures': { json: snapshot.figures },
    'GET /containers/web/top': { json: { Titles: ['PID'], Processes: [['7']] } },
  };
});
afterEach(() => daemon.stop());

it('prints use, reservations and faults in 80 columns', async () => {
  const { stdout } = await skein(['top', '--no-stream'], {
    host: daemon.host,
    terminal: { columns: 80, rows: 24 },
  });
  expect(`\n${stdout}`).toMatchInlineSnapshot(`
    "
      NODE  STATE   TASKS  CPU USE/RES               MEM USE/RES               DISK
      h1    leader      1  [###====      ]   25/50%  [#######      ]    50/0%   40%
     !h2    down        0  [             ]     -/0%  [             ]     -/0%     -

      SERVICE  REPLICAS     CPU    MEMORY  NOTE
     !db       2/3            -         -  no  [2Jnode. Run: skein service ps db
      web      2/2        50.0%      1GiB  web:1

     !critical: node h2 does not answer. Run on h2: systemctl start skeind
     !warning: service db has a fault. Run: skein service ps db
    "
  `);
});

const SIZE = { columns: 80, rows: 12 };

it('marks no row by itself', () => {
  const { Nodes, Services } = rowsOf({ ...snapshot, findings: [{ ...WAITING, Severity: 'note' }] }, NOW);
  expect([...Nodes, ...Services].filter(({ Fault }) => Fault !== '')).toEqual([]);
});

it('opens with the worst findings, and counts the others', () => {
  const findings = { Findings: [ABSENT, WAITING, WAITING, WAITING], Unknown: '' };
  const lines = screenOf({ rows, findings, problem: '' }, typed('').view, SIZE).map(({ text }) => text);
  expect(lines.slice(0, 3)).toEqual([
    'skein top: 2 nodes, 2 services, 4 faults | by name',
    ' !critical: node h2 does not answer. Run on h2: systemctl start skeind',
    '  and 3 more: skein doctor has all',
  ]);
});

it.each([403, 503])('says that faults are not known after the status %i', async (status) => {
  daemon.answers = { ...daemon.answers, 'GET /skein/findings': { status, json: { message: 'not now' } } };
  const { code, stdout, stderr } = await skein(['top', '--format', 'json'], { host: daemon.host });
  expect({ code, stderr }).toEqual({
    code: 0,
    stderr: expect.stringMatching(/^Faults are not known.*not now/),
  });
  const { Findings, FindingsUnknown: Unknown } = JSON.parse(stdout);
  const [title] = screenOf({ rows, findings: { Findings, Unknown }, problem: '' }, typed('').view, SIZE);
  expect(title?.text).toContain('faults not known');
});

it.each([404, 501])('asks the doctor of an earlier release once a minute: status %i', async (status) => {
  const { Kind: _kind, Title: _title, Subject: _subject, ...earlier } = ABSENT;
  daemon.answers = {
    'GET /skein/findings': { status, json: { message: 'no such call' } },
    'POST /skein/doctor': { json: { Scope: 'cluster', Findings: [earlier] } },
  };
  let now = NOW;
  const api = new Client({ kind: 'unix', path: daemon.socket, address: daemon.host });
  const reader = new FindingsReader({ api, now: () => now });
  const examinations = () => daemon.asked.filter(({ path }) => path === '/skein/doctor').length;
  await reader.read();
  now += DOCTOR_PACE_MS - 1;
  expect(await reader.read()).toMatchObject({
    Findings: [{ Title: 'nodes on h2', Subject: { Kind: 'node', Name: 'h2' } }],
    Unknown: '',
  });
  expect(examinations()).toBe(1);

  daemon.answers = { ...daemon.answers, 'POST /skein/doctor': { status: 403, json: { message: 'refused' } } };
  now += 1;
  await expect.poll(async () => (await reader.read()).Unknown).toContain('refused');
  expect(examinations()).toBe(2);
});

it('keeps the ends of long names', () => {
  const named = rows.Services.map((row) => ({
    ...row,
    Name: `shop-fix-the-cart-0123456789abcdef_${row.Name}`,
  }));
  const names = tableLines({ kind: 'service', rows: named }, 60).map((line) => line.slice(2).split(' ')[0]);
  expect(names).toEqual(['SERVICE', 'shop-fix-th~89abcdef_web', 'shop-fix-th~789abcdef_db']);
});

it('shortens the bars for a long state', () => {
  const draining = rows.Nodes.map((row) => ({ ...row, State: 'draining' }));
  expect(tableLines({ kind: 'node', rows: draining }, 80)[0]?.length).toBeLessThanOrEqual(80);
});

it("is docker's top when a container is named", async () => {
  expect((await skein(['top', 'web', '--sort', 'rss'], { host: daemon.host })).stdout).toBe('PID\n7\n');
  expect(daemon.request('GET /containers/web/top').query.get('ps_args')).toBe('--sort rss');
});

it.each([
  ['dy', `node drain --detach ${h1.ID}`],
  ['d\r', ''],
  ['\t\u001b[Bry', 'service update --detach --force web'],
  ['/we\rs1x23\u007f\r', 'service scale --detach web=12'],
  ['/we\rs\r', ''],
  ['fGw', 'service ps --explain db'],
  ['o\tl', 'service logs -f -n 100 --no-task-ids web'],
  ['G\ri', `task inspect ${replica.ID}`],
  ['G\r\u001bi', `service inspect --pretty ${web.ID}`],
  ['\te', ''],
])('the keys %j run "%s"', (input, line) => {
  expect(
    typed(input)
      .effects.flatMap((effect) => ('words' in effect ? effect.words : []))
      .join(' '),
  ).toBe(line);
});

it('fills the screen and shows the cursor after any keys, at any size', async () => {
  const input = fc.string({ unit: fc.constantFrom(...'jkGfosd1[B~漢\t\r\u001b\u007f'), maxLength: 30 });
  const sizes = fc.record({
    columns: fc.integer({ min: 40, max: 200 }),
    rows: fc.integer({ min: 10, max: 14 }),
  });
  await fc.assert(
    fc.property(input, sizes, (keys, size) => {
      const lines = screenOf(
        { rows, findings: { Findings: snapshot.findings, Unknown: 'old' }, problem: '' },
        typed(keys).view,
        size,
      );
      expect(lines).toHaveLength(size.rows);
      expect(lines.some(({ text }) => text.startsWith('>') || text.includes('(none)'))).toBe(true);
    }),
    { seed: 1 },
  );
});

it('a page follows the end, holds still when scrolled, and forgets the oldest lines', () => {
  const size = { columns: 40, rows: 4 };
  const page = new Page('logs', { follows: true });
  const shown = () =>
    page
      .screen(size)
      .slice(1, -1)
      .map(({ text }) => text);
  page.add(Array.from({ length: 6_000 }, (_, index) => `\u001b[31m${index}\n`).join(''));
  expect(shown()).toEqual(['5998', '5999']);
  page.scroll(-size.rows, size);
  page.add('more\n');
  expect(shown()).toEqual(['5996', '5997']);
  page.scroll(-Infinity, size);
  expect(shown()).toEqual(['1001', '1002']);
});

it('a session scales, survives a lost leader, and restores the terminal on a signal', async () => {
  let written = '';
  let sendSignal = (_name: string): void => undefined;
  const modes: boolean[] = [];
  const stdin = Object.assign(new PassThrough(), {
    isTTY: true,
    setRawMode: (isRaw: boolean) => modes.push(isRaw),
  });
  const write = (chunk: string | Uint8Array): boolean => {
    written += String(chunk);
    return true;
  };
  const stdout = { isTTY: true, columns: 80, rows: 24, write, once: () => undefined };
  const streams = { stdout, stderr: stdout, env: { SKEIN_HOST: daemon.host, NO_COLOR: '1' } };
  const ended = run(['top'], {
    ...streams,
    context: (endpoint) => ({
      ...streams,
      stdin,
      api: new Client(endpoint),
      now: () => NOW,
      // Frames are drawn at once. Longer waits end only by their signal.
      sleep: (ms, signal) =>
        new Promise((resolve) =>
          ms < 1_000 || signal.aborted
            ? setImmediate(resolve)
            : signal.addEventListener('abort', () => resolve()),
        ),
      interrupt: { signal: () => new AbortController().signal },
      setRawTerminal: async () => undefined,
      onSignal: (listener) => {
        sendSignal = listener;
        return () => undefined;
      },
    }),
  });
  const screen = () => expect.poll(() => stripVTControlCharacters(written));
  try {
    stdin.write('Gs4\r');
    await screen().toContain('Done: skein service scale --detach web=4');
    expect(daemon.request(`POST /services/${web.ID}/update`).body).toMatchObject({
      Mode: { Replicated: { Replicas: 4 } },
    });
    daemon.answers = { 'GET /nodes': { status: 503, json: { message: 'no leader' } } };
    stdin.write('?q');
    await screen().toMatch(/This picture is old: .*no leader/);
  } finally {
    sendSignal('SIGTERM');
  }
  expect(await ended).toBe(0);
  expect(modes).toEqual([true, false]);
  expect(written).toMatch(/\[\?1049l$/);
  expect(written).not.toMatch(/\[\d*m/);
});
