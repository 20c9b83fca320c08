import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { HistoryQuery } from '../../../shared/api/history.ts';
import { silentLogger } from '../../../shared/log.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { NodeFigures } from '../../../shared/model/figures.ts';
import type { HistoryService } from '../../../shared/protocol/history.ts';
import { nodeFigures, taskFigures } from '../../../test/support/figures.ts';
import { figure, moment } from '../../../test/support/history.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { node, service, serviceSpec, task } from '../../../test/support/objects.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { Overview } from '../overview/overview.ts';
import { Archive, type ArchiveOptions } from './archive.ts';
import { CatchUp } from './catch_up.ts';
import { History } from './history.ts';
import { fileOf, HOUR_MS, readLines } from './lines.ts';
import { SLOT_MS, samplePeriodMs } from './points.ts';

const START = Date.UTC(2027, 0, 20);
const DAY_MS = 24 * HOUR_MS;
const CONTEXT = { peer: { kind: 'local' }, signal: new AbortController().signal } as const;

const times = (count: number, stepMs: number) =>
  Array.from({ length: count }, (_, at) => START - (count - at) * stepMs);

async function folder(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'skt-history-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

async function newArchive(options: Partial<ArchiveOptions> = {}) {
  const directory = await folder();
  const open = () => new Archive({ clock: new VirtualClock(START) }, { directory, ...options });
  return { archive: open(), directory, open };
}

/** A manager with the node `n1` and the service `web`. Its leader answers with `leader.nodes`, or fails without them. */
async function manager(options: Partial<ArchiveOptions> = {}) {
  const clock = new VirtualClock(START);
  const store = memoryStore({ clock });
  const directory = await folder();
  const leader: { nodes: readonly NodeFigures[] | undefined } = { nodes: [] };
  const warnings: string[] = [];
  const start = async () => {
    const { timeline } = new Overview({
      store,
      clock,
      hasLeader: () => true,
      readBarrier: async () => undefined,
    });
    const figures = {
      async *read() {
        yield* leader.nodes ?? expect.fail('no leader');
      },
    };
    const log = { ...silentLogger, warn: (_: unknown, message: string) => void warnings.push(message) };
    const history = new History(
      { clock, store, log, figures, timeline, others: () => [] },
      { directory, ...options },
    );
    await history.start();
    onTestFinished(() => history.stop());
    return { history, timeline, read: (query: HistoryQuery) => history.readRange(query, CONTEXT) };
  };
  const first = await start();
  const createWeb = (id: string) =>
    store.update((tx) => tx.create('service', service({ id, spec: serviceSpec({ name: 'web' }) })));
  await store.update((tx) => tx.create('node', node({ id: 'n1' })));
  await createWeb('s');
  const use = (serviceId: string, ...amounts: readonly number[]) => {
    leader.nodes = [
      nodeFigures(
        'n1',
        amounts.map((nanoCpus) => taskFigures({ serviceId, nanoCpus })),
      ),
    ];
  };
  return { ...first, clock, store, leader, warnings, start, createWeb, use };
}

describe('a manager', () => {
  test("records the mean and the peak of the sum of a service's tasks, and of each node", async () => {
    const { clock, read, use } = await manager();
    use('s', 10, 20);
    await clock.advance(20_000);
    use('s', 100, 200);
    await clock.advance(10_000);
    expect((await read({ service: 'web' })).Points).toMatchObject([
      { Time: START, Samples: 3, NanoCPUs: { Mean: 120, Peak: 300 } },
    ]);
    expect((await read({ node: 'n1' })).Points).toMatchObject([{ DiskBytes: { Peak: 3e9, Total: 9e10 } }]);
  });

  test('has its figures and its timeline after a restart, each moment once', async () => {
    const { clock, history, start, use } = await manager();
    use('s', 10);
    await clock.advance(20_000);
    await history.stop();
    const { read, timeline, history: next } = await start();
    const [{ Serial: _, ...created } = expect.fail('no moment')] = timeline.after(0, clock.now());
    timeline.add(created);
    await next.archive.merge([created]);
    await clock.advance(10_000);
    expect(await read({ service: 'web' })).toMatchObject({
      Points: [{ Samples: 3 }],
      Moments: [{ Deploy: true }],
    });
    expect(timeline.after(0, clock.now())).toHaveLength(1);
  });

  test('leaves a gap without a leader or a report, and records 0 for a service that runs nothing', async () => {
    const { clock, store, leader, read } = await manager();
    await clock.advance(SLOT_MS - 1);
    leader.nodes = undefined;
    await clock.advance(SLOT_MS);
    leader.nodes = [];
    const running = task({ id: 't', serviceId: 's', desiredState: 'running' });
    await store.update((tx) =>
      tx.create('task', { ...running, status: { ...running.status, state: 'running' } }),
    );
    await clock.advance(SLOT_MS);
    expect((await read({ service: 'web' })).Points).toMatchObject([{ Time: START, NanoCPUs: { Peak: 0 } }]);
  });

  test('keeps the curve and the marks of a service that is removed, and made again', async () => {
    const { clock, store, read, use, createWeb } = await manager();
    use('s', 10);
    await clock.advance(SLOT_MS - 1);
    await store.update((tx) => tx.remove('service', 's'));
    expect((await read({ service: 'web' })).Points).toHaveLength(1);
    await createWeb('again');
    use('again', 20);
    await clock.advance(1);
    const { Points, Moments } = await read({ service: 'again' });
    expect(Points.map(({ NanoCPUs }) => NanoCPUs.Mean)).toEqual([10, 20]);
    expect(Moments.map(({ ID }) => ID)).toEqual(['s', 's', 'again']);
  });

  test('warns once on a full disk, and goes on', async () => {
    const { clock, read, use, warnings } = await manager({ reserveBytes: Number.MAX_SAFE_INTEGER });
    use('s', 10);
    await clock.advance(2 * SLOT_MS);
    expect((await read({ service: 'web' })).Points).toMatchObject([{ Time: START + 2 * SLOT_MS }]);
    expect(warnings).toEqual(['cannot write the history of figures and events']);
  });

  test.each([
    [3, 50, 10],
    [10, 99, 10],
    [20, 500, 30],
    [50, 1_000, 60],
    [5_000, 150_000, 300],
  ])('with %i nodes and %i tasks samples every %i seconds', (nodes, tasks, seconds) => {
    expect(samplePeriodMs({ count: (table) => (table === 'node' ? nodes : tasks) })).toBe(1000 * seconds);
  });
});

describe('a range', () => {
  test('has longer steps the longer it is, and keeps a spike', async () => {
    const { history, read } = await manager();
    const spike = figure(START - HOUR_MS, { NanoCPUs: { Mean: 100, Peak: 9e9 } });
    await history.archive.append([...times(14 * 288, SLOT_MS).map((time) => figure(time)), spike]);
    await history.archive.append([
      figure(START - HOUR_MS, { Of: 'service/web2', MemoryBytes: spike.NanoCPUs }),
    ]);
    const found = [];
    for (const days of [1, 7, 14, 10_000]) {
      const { Step, Points } = await read({ service: 'web', since: START - days * DAY_MS });
      found.push([Step / 60_000, Points.length]);
      expect(Points.filter(({ NanoCPUs }) => NanoCPUs.Peak === 9e9)).toHaveLength(1);
      expect(Points.every(({ MemoryBytes }) => MemoryBytes.Peak === 2000)).toBe(true);
    }
    expect(found).toEqual([
      [5, 288],
      [30, 336],
      [60, 336],
      [60, 336],
    ]);
  });

  test('folds a crash loop, and counts the moments that do not fit', async () => {
    const { history, read } = await manager();
    await history.archive.append([
      moment(START - 20 * HOUR_MS, { Deploy: true }),
      ...times(1_200, 30_000).map((time) => moment(time, { Kind: 'task' })),
      ...times(1_005, 60_000).map((time) => moment(time, { Text: 'scaled itself' })),
    ]);
    const { Moments, OmittedMoments } = await read({});
    expect(Moments.filter(({ Kind }) => Kind === 'task').map(({ Count }) => Count)).toEqual(
      Array(120).fill(10),
    );
    expect([Moments[0]?.Deploy, OmittedMoments]).toEqual([true, 5]);
  });

  test('shows a node all deploys, and a service only its own', async () => {
    const { history, read } = await manager();
    const other = { ID: 'o', Name: 'other', Service: 'other' };
    await history.archive.append([moment(START - 2, other), moment(START - 1, { ...other, Deploy: true })]);
    const names = async (query: HistoryQuery) => (await read(query)).Moments.map(({ Name }) => Name);
    expect([await names({ node: 'n1' }), await names({ service: 'web' })]).toEqual([
      ['other', 'web'],
      ['web'],
    ]);
  });

  test('shows a service the releases of its stack, and the alerts that may concern it', async () => {
    const { history, store, read } = await manager();
    const spec = serviceSpec({ name: 'shop_db', labels: { [STACK_LABEL]: 'shop' } });
    await store.update((tx) => tx.create('service', service({ id: 'db', spec })));
    const plain = { Time: START - 1, ID: '', Text: '', Fault: true };
    await history.archive.append([
      { ...plain, Kind: 'service', Name: 'shop', Stack: 'shop', Deploy: true },
      { ...plain, Kind: 'service', Name: 'blog', Stack: 'blog', Deploy: true },
      { ...plain, Kind: 'alert', Name: 'h1' },
      { ...plain, Kind: 'alert', Name: 'web', Service: 'web' },
      { ...plain, Kind: 'node', Name: 'h2' },
    ]);
    const { Moments } = await read({ service: 'shop_db' });
    expect(Moments.map(({ Name }) => Name).sort()).toEqual(['h1', 'shop', 'shop_db']);
  });

  test.each([
    [{ service: 'wep' }, 'service wep not found'],
    [{ node: '../x' }, 'node ../x not found'],
    [{ service: 'web', node: 'n1' }, 'not both'],
    [{ since: START, until: START - 1 }, 'since is later than until'],
    [{ since: 1000 * START }, 'Unix seconds'],
  ])('%j is refused', async (query, message) => {
    await expect((await manager()).read(query)).rejects.toThrow(message);
  });
});

describe('the files', () => {
  test('have the newest 14 days, also after the clock was wrong in both directions', async () => {
    const { archive, directory } = await newArchive();
    await archive.append(times(340, HOUR_MS).map((time) => figure(time)));
    await archive.append([figure(START + 400 * DAY_MS), figure(0), figure(START)]);
    const kept = [...times(335, HOUR_MS), START, START + 400 * DAY_MS];
    expect((await readdir(directory)).sort()).toEqual(kept.map((time) => fileOf(figure(time))));
  });

  test('give up their oldest hours beyond their size', async () => {
    const { archive, directory } = await newArchive({ maxBytes: 200 });
    await archive.append(times(9, HOUR_MS).map((time) => figure(time)));
    expect((await readdir(directory)).sort()).toEqual(times(3, HOUR_MS).map((time) => fileOf(figure(time))));
  });

  test('limit each kind of moments by itself', async () => {
    const { archive, directory } = await newArchive();
    const lost = moment(START - 1, { Kind: 'node' });
    await archive.append([...times(5_000, 1).map((time) => moment(time, { Kind: 'task' })), lost]);
    expect((await stat(join(directory, fileOf({ ...lost, Kind: 'task' })))).size).toBe(256 * 1024);
    expect([...readLines((await archive.read(fileOf(lost))).toString())]).toEqual([lost]);
  });

  test('have one of the equal failures of a minute', async () => {
    const { archive } = await newArchive();
    const loop = times(3_600, 1_000).map((time) => moment(time, { Kind: 'task' }));
    await archive.merge(loop.slice(0, 90));
    await archive.merge(loop);
    expect([...readLines((await archive.read('2027-01-19T23.task')).toString())]).toHaveLength(60);
  });

  test('come back after somebody has removed their folder', async () => {
    const { archive, directory } = await newArchive();
    await archive.append([figure(START)]);
    await rm(directory, { recursive: true });
    await expect(archive.append([figure(START)])).rejects.toThrow('ENOENT');
    await archive.append([figure(START)]);
    expect(await archive.list()).toHaveLength(1);
  });
});

describe('a manager that has missed something', () => {
  function catchUp(archive: Archive, other: Archive) {
    const fetched: string[] = [];
    const heard: number[] = [];
    const dead: HistoryService = { list: () => Promise.reject(new Error('dead')), read: () => expect.fail() };
    const counted: HistoryService = {
      list: () => other.list(),
      read: (name) => {
        fetched.push(name);
        return other.read(name);
      },
    };
    const part = new CatchUp({
      clock: new VirtualClock(START),
      log: silentLogger,
      archive,
      others: () => [dead, counted],
      onMoment: ({ Time }) => heard.push(Time),
    });
    return { pass: () => part.pass(), fetched, heard };
  }

  test('fetches only the files that differ, and each only once', async () => {
    const [own, other] = [await newArchive(), await newArchive()];
    await other.archive.append([
      figure(START - HOUR_MS),
      figure(START),
      figure(START + SLOT_MS),
      moment(START),
    ]);
    await own.archive.append([
      figure(START - HOUR_MS, { Samples: 29 }),
      figure(START),
      figure(START + 2 * SLOT_MS),
    ]);
    const { pass, fetched, heard } = catchUp(own.archive, other.archive);
    await pass();
    await pass();
    expect([fetched, heard]).toEqual([['2027-01-20T00.service', '2027-01-20T00.figures'], [START]]);
    const lines = [...readLines((await own.archive.read('2027-01-20T00.figures')).toString())];
    expect(lines.map(({ Time }) => (Time - START) / SLOT_MS)).toEqual([0, 2, 1]);
  });

  test('gets a damaged line back', async () => {
    const [own, other] = [await newArchive(), await newArchive()];
    for (const { archive } of [own, other]) {
      await archive.append([figure(START), figure(START + SLOT_MS)]);
    }
    const path = join(own.directory, fileOf(figure(START)));
    await writeFile(path, (await readFile(path)).fill(0, 20, 30));
    const restarted = own.open();
    expect(await restarted.list()).not.toEqual(await other.archive.list());
    await catchUp(restarted, other.archive).pass();
    expect(await restarted.list()).toEqual(await other.archive.list());
  });
});
