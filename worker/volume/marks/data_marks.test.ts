// The guard on real folders. A disk that is not mounted is played by a folder that is renamed.
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger as log } from '../../../shared/log.ts';
import type { Mount } from '../../../shared/model/container.ts';
import type { ExpectedData } from '../../../shared/model/volumes/mark.ts';
import { task, taskSpec } from '../../../test/support/objects.ts';
import { LocalVolumes } from '../local_volumes.ts';
import { DataMarks } from './data_marks.ts';
import { DiskMarkStorage } from './disk_storage.ts';
import { dataUserOf } from './kept.ts';
import { readNote } from './read_note.ts';

const NEVER = new AbortController().signal;
const mark = (generation = 1, id = 'a') => ({ id, generation, origin: 'n1' });
const expected = (name: string, accepts: ExpectedData['accepts'] = 'marked', one = mark()) => ({
  name,
  mark: one,
  accepts,
});

let root: string;
let volumes: LocalVolumes;
let marks: DataMarks;

function boot(): void {
  volumes = new LocalVolumes({ clock: systemClock, log }, { root });
  marks = new DataMarks({
    clock: systemClock,
    log,
    storage: new DiskMarkStorage({ log, volumes }, { root }),
  });
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
  boot();
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const create = (name = 'data') => volumes.create({ name, labels: {}, options: {} });
const states = async () => (await marks.list()).map(({ name, state }) => `${name} ${state}`);
const start = (data: ExpectedData, taskId = 't1') =>
  marks.claim({ taskId, data: [data], names: [data.name], kept: [] });

/** @returns a function that mounts the disk again */
function unmount(path: string): () => void {
  renameSync(path, `${path}.disk`);
  mkdirSync(path);
  return () => {
    rmSync(path, { recursive: true });
    renameSync(`${path}.disk`, path);
  };
}

describe.each(['volume', 'folder'])('a %s that a person has chosen', (kind) => {
  const nameOf = (suffix = '') => (kind === 'volume' ? `data${suffix}` : join(root, `data${suffix}`));
  const pathOf = (name: string) => (kind === 'volume' ? join(root, 'volumes', name, '_data') : name);
  const rowsIn = (name: string) => readFileSync(join(pathOf(name), 'rows'), 'utf8');
  const choose = (chosen: string, one = mark(2)) =>
    marks.obey({ action: 'stamp', name: nameOf(), mark: one, chosen });

  async function fill(name: string, rows: string): Promise<void> {
    await (kind === 'volume' ? create(name) : mkdirSync(name));
    writeFileSync(join(pathOf(name), 'rows'), rows);
  }

  beforeEach(async () => {
    await fill(nameOf(), 'present');
    await start(expected(nameOf(), 'any'));
  });

  it('gets the mark although it was left, and a late order takes no later mark away', async () => {
    await marks.release('t1');
    await marks.obey({ action: 'leave', name: nameOf(), mark: mark() });
    await choose(nameOf(), mark(3));
    await choose(nameOf(), mark(2));
    expect(await marks.check(expected(nameOf(), 'marked', mark(3)))).toBeUndefined();
  });

  it('gets its name back when no task has that name any more, and the other files are set aside', async () => {
    const aside = nameOf('.before-abcd1234');
    await fill(aside, 'earlier');
    await choose(aside);
    expect(rowsIn(nameOf())).toBe('present');
    await marks.release('t1');
    await choose(aside);
    boot();
    await choose(aside);
    expect([rowsIn(nameOf()), rowsIn(nameOf(`.before-${mark(2).origin}`))]).toEqual(['earlier', 'present']);
    expect(await marks.check(expected(nameOf(), 'marked', mark(2)))).toBeUndefined();
    expect(await states()).toEqual([`${nameOf()} current`]);
  });
});

describe('a volume', () => {
  beforeEach(async () => {
    writeFileSync(join((await create()).mountpoint, 'rows'), '1');
    await start(expected('data', 'any'));
  });

  it('on a mirrored disk that is closed starts nothing, and is not reported as missing', async () => {
    await volumes.rewrite('data', async (volume) => ({
      ...volume,
      mirror: 'm1',
      note: { mark: mark(), place: 'mirror' },
    }));
    expect(await marks.check(expected('data'))).toBe('missing');
    expect(await states()).toEqual(['data current']);
    await expect(volumes.mount(await volumes.inspect('data'), 'c1', NEVER)).rejects.toThrow('is not open');
    await expect(volumes.inspect('data')).resolves.toMatchObject({ mirror: 'm1' });
  });

  it('is no twin for a task that awaits its mirror', async () => {
    await create('twin');
    const ending = new AbortController();
    const waits: unknown[] = [];
    const waiting = marks.awaitData(
      [{ ...expected('twin', 'unmarked'), awaitsMirror: true }],
      ending.signal,
      (...wait) => {
        waits.push(wait);
        ending.abort(new Error('enough'));
      },
    );
    await expect(waiting).rejects.toThrow('enough');
    expect(waits).toEqual([[expect.stringContaining('the mirror of volume twin'), true]]);
  });

  it('is judged by its mark, also after a restart', async () => {
    boot();
    expect(await marks.check(expected('data'))).toBeUndefined();
    expect(await marks.check(expected('data', 'marked', mark(2)))).toBe('other');
    expect(await marks.check(expected('data', 'marked', mark(1, 'b')))).toBe('other');
    expect(await marks.check(expected('data', 'unmarked', mark(0)))).toBe('other');
    expect(await marks.check(expected('data', 'unmarked', mark(2)))).toBe('other');
    expect(await marks.check(expected('absent', 'unmarked'))).toBe('missing');
  });

  it('takes an ordered mark in place of its own only while a task writes it', async () => {
    await marks.obey({ action: 'stamp', name: 'data', mark: mark(2) });
    await marks.release('t1');
    await marks.obey({ action: 'stamp', name: 'data', mark: mark(3) });
    expect((await marks.list()).map((one) => one.mark)).toEqual([mark(2)]);
  });

  it('does not pass its mark to a restored one by an order that comes late', async () => {
    await marks.release('t1');
    await volumes.replacements.stage('restore', { name: 'data', labels: {}, options: {}, createdAt: 0 });
    await volumes.replacements.install('restore', 'data');
    await marks.obey({ action: 'stamp', name: 'data', mark: mark() });
    expect(await marks.check(expected('data', 'unmarked', mark(2)))).toBeUndefined();
  });

  it('is awaited while its disk is away, and found without a restart', async () => {
    const mount = unmount(join(root, 'volumes'));
    boot();
    const reasons: string[] = [];
    await marks.awaitData([expected('data')], NEVER, (reason) => {
      reasons.push(reason);
      if (reason !== '') {
        mount();
      }
    });
    expect(reasons).toEqual(['waits for its data, because volume data is missing on this node', '']);
    expect(await states()).toEqual(['data current']);
  });

  it('is not taken for a new one of its name, and keeps its mark when that is asked for', async () => {
    const mount = unmount(join(root, 'volumes'));
    boot();
    await create('cache');
    expect(await marks.check(expected('data'))).toBe('missing');
    await create();
    await expect(start(expected('data'))).rejects.toMatchObject({ code: 'data-changed' });
    rmSync(join(root, 'volumes', 'data'), { recursive: true });
    boot();
    await volumes.list();
    mount();
    expect((await create()).note?.mark).toEqual(mark());
  });

  it('is missing if only its files were on the disk', async () => {
    unmount(join(root, 'volumes', 'data', '_data'));
    expect([await marks.check(expected('data')), await states()]).toEqual(['missing', ['data missing']]);
  });

  it('is older once it was left, until a new generation begins on it', async () => {
    await marks.obey({ action: 'leave', name: 'data', mark: mark(2) });
    expect(await states()).toEqual(['data current']);
    await marks.obey({ action: 'leave', name: 'data', mark: mark() });
    boot();
    expect([await marks.check(expected('data')), await states()]).toEqual(['older', ['data left']]);
    await start(expected('data', 'any', mark(3)));
    expect(await marks.list()).toEqual([{ name: 'data', mark: mark(3), state: 'current', count: 1 }]);
  });

  it('does not begin again with a mark that it has had, once it is missing or left', async () => {
    const mount = unmount(join(root, 'volumes'));
    boot();
    expect(await marks.check(expected('data', 'any'))).toBe('missing');
    expect(await marks.check(expected('data', 'any', mark(2)))).toBeUndefined();
    mount();
    expect(await marks.check(expected('data', 'any'))).toBeUndefined();
    await marks.obey({ action: 'leave', name: 'data', mark: mark() });
    expect(await marks.check(expected('data', 'any', mark(0)))).toBe('older');
  });

  it('is reported as removed until its name has a new mark', async () => {
    await volumes.remove('data');
    boot();
    await create();
    expect(await states()).toEqual(['data removed']);
    await start(expected('data', 'any', mark(1, 'b')));
    unmount(join(root, 'volumes'));
    expect(await marks.list()).toMatchObject([{ name: 'data', mark: mark(1, 'b'), state: 'missing' }]);
  });

  it('is not taken for the last one if a later generation began while its disk was away', async () => {
    const mount = unmount(join(root, 'volumes'));
    boot();
    await create();
    await start(expected('data', 'any', mark(2)));
    mount();
    boot();
    expect(await marks.check(expected('data'))).toBe('other');
    expect(await marks.check(expected('data', 'marked', mark(2)))).toBe('other');
    expect(await marks.list()).toMatchObject([{ name: 'data', mark: mark(2), state: 'other' }]);
    await volumes.remove('data');
    expect(await marks.list()).toMatchObject([{ name: 'data', mark: mark(2), state: 'missing' }]);
  });

  it('has no mark under another name, and no prune deletes either', async () => {
    cpSync(join(root, 'volumes', 'data'), join(root, 'volumes', 'saved'), { recursive: true });
    boot();
    await create('unused');
    expect(await states()).toEqual(['data current']);
    expect(await volumes.prune(() => true, NEVER)).toMatchObject({
      names: ['unused'],
      kept: ['data', 'saved'],
    });
  });
});

describe('data that has arrived, and has no mark yet', () => {
  async function moveHere(): Promise<void> {
    await volumes.replacements.stage('move', { name: 'data', labels: {}, options: {}, createdAt: 0 });
    await volumes.replacements.install('move', 'data');
  }

  it('is not taken for a volume of its name that was made while its disk is away', async () => {
    await moveHere();
    const mount = unmount(join(root, 'volumes'));
    boot();
    await create();
    await marks.obey({ action: 'stamp', name: 'data', mark: mark() });
    expect([await marks.check(expected('data', 'unmarked')), await states()]).toEqual(['missing', []]);
    mount();
    boot();
    expect(await marks.check(expected('data', 'unmarked'))).toBeUndefined();
  });

  it('is forgotten when a person removes it', async () => {
    await moveHere();
    await volumes.remove('data');
    await create();
    expect(await marks.check(expected('data', 'unmarked'))).toBeUndefined();
  });

  it('is not taken for the bare mount point of its folder, until the data begins anew there', async () => {
    const folder = join(root, 'srv');
    mkdirSync(folder);
    await marks.noteArrival(folder);
    expect(await marks.check(expected(folder, 'unmarked'))).toBeUndefined();
    unmount(folder);
    boot();
    expect(await marks.check(expected(folder, 'unmarked'))).toBe('missing');
    writeFileSync(join(folder, 'rows'), '1');
    expect(await marks.check(expected(folder, 'unmarked'))).toBe('other');
    await start(expected(folder, 'any', mark(2)));
    expect(await marks.check(expected(folder, 'unmarked', mark(3)))).toBeUndefined();
  });
});

describe('a bound folder', () => {
  let folder: string;
  beforeEach(async () => {
    folder = join(root, 'srv');
    mkdirSync(folder);
    await start(expected(folder, 'any'));
  });

  it('gets no file from skein, and is missing if it is another one and empty', async () => {
    expect(readdirSync(folder)).toEqual([]);
    writeFileSync(join(folder, 'rows'), '1');
    const mount = unmount(folder);
    boot();
    expect(await marks.check(expected(folder))).toBe('missing');
    mount();
    expect(await marks.check(expected(folder))).toBeUndefined();
  });

  it('may be emptied, or replaced by one with files', async () => {
    expect(await marks.check(expected(folder))).toBeUndefined();
    unmount(folder);
    writeFileSync(join(folder, 'rows'), '1');
    expect(await marks.check(expected(folder))).toBeUndefined();
  });

  it('is another if the disk of an earlier generation hides it, until a person chooses that', async () => {
    writeFileSync(join(folder, 'rows'), '1');
    const mount = unmount(folder);
    await start(expected(folder, 'any', mark(2)));
    mount();
    boot();
    expect(await marks.check(expected(folder, 'marked', mark(2)))).toBe('other');
    expect(await states()).toEqual([`${folder} other`]);
    await start(expected(folder, 'any', mark(3)));
    expect(await marks.check(expected(folder, 'marked', mark(3)))).toBeUndefined();
  });

  it('may be replaced by an empty one if its last task left it empty', async () => {
    await start(expected(folder), 't2');
    await marks.release('t1');
    const mount = unmount(folder);
    expect(await marks.check(expected(folder))).toBe('missing');
    mount();
    await marks.release('t2');
    unmount(folder);
    expect(await marks.check(expected(folder))).toBeUndefined();
  });

  it('needs files if its note is damaged', async () => {
    writeFileSync(join(root, 'data-marks.json'), '{"');
    boot();
    expect(await marks.check(expected(folder))).toBe('missing');
    writeFileSync(join(folder, 'rows'), '1');
    expect(await marks.check(expected(folder))).toBeUndefined();
  });
});

it('no prune deletes what a service has written, but for caches and volumes of one task', async () => {
  const mount = (source: string, over: Partial<Mount> = {}): Mount => ({
    type: 'volume',
    source,
    target: `/${source.length}`,
    readOnly: false,
    ...over,
  });
  const mounts = [
    mount('uploads'),
    mount('of-{{.Node.ID}}'),
    mount('once-{{.Task.ID}}'),
    mount('read', { readOnly: true }),
    mount('cache', { volume: { noCopy: false, labels: { 'skein.wait-for-data': 'false' } } }),
    mount('bound-file', {
      volume: { noCopy: true, labels: { 'skein.wait-for-data': 'false', 'skein.files.path': './db.json' } },
    }),
  ];
  const writer = task({ id: 't1', spec: taskSpec({ container: { ...taskSpec().container, mounts } }) });
  for (const name of ['uploads', 'of-n1', 'once-t1', 'read', 'cache', 'bound-file']) {
    await create(name);
  }
  await marks.resume(dataUserOf(writer, { id: 'n1', hostname: 'h1', os: 'linux', architecture: 'x86_64' }));
  boot();
  expect(await volumes.prune(() => true, NEVER)).toMatchObject({ kept: ['bound-file', 'of-n1', 'uploads'] });
});

it('reads a note that it wrote, and nothing else as one', async () => {
  const flag = fc.constant(true);
  const note = fc.record(
    {
      mark: fc.record({ id: fc.string({ minLength: 1 }), generation: fc.nat(), origin: fc.string() }),
      place: fc.string(),
      formerPlaces: fc.array(fc.string()),
      wasEmpty: flag,
      isLeft: flag,
      isRemoved: flag,
    },
    { requiredKeys: ['mark', 'place'] },
  );
  await fc.assert(
    fc.property(note, fc.jsonValue(), (one, other) => {
      expect(readNote(JSON.parse(JSON.stringify(one)))).toEqual(one);
      expect(readNote({ ...one, mark: other })).toBeUndefined();
    }),
    { seed: 1 },
  );
});

describe.each(['volume', 'folder'])('the counter of a %s', (kind) => {
  let name: string;
  const counts = async () => (await marks.list()).map(({ count }) => count);
  const order = (count: number) => [{ action: 'raise', name, mark: mark(), count } as const];

  /** @returns a function that puts the host back to this moment */
  function snapshot(): () => void {
    const copy = `${root}.snapshot`;
    cpSync(root, copy, { recursive: true });
    return () => {
      rmSync(root, { recursive: true });
      renameSync(copy, root);
      boot();
    };
  }

  beforeEach(async () => {
    name = kind === 'volume' ? 'data' : join(root, 'folder');
    const path = kind === 'volume' ? (await create()).mountpoint : name;
    mkdirSync(path, { recursive: true });
    writeFileSync(join(path, 'rows'), '1');
  });

  it('rises with each start of a writer, each backup and once for each order, and outlives a boot', async () => {
    await start(expected(name, 'any'));
    await start(expected(name), 't2');
    await marks.claim({ taskId: 'reader', data: [expected(name)], names: [], kept: [] });
    expect(await marks.count([expected(name)])).toEqual(new Map([[name, 3]]));
    await marks.raiseAll(order(3));
    await marks.raiseAll(order(3));
    boot();
    expect(await counts()).toEqual([4]);
  });

  it('shows a snapshot, on which nothing starts or counts, not even a task from before', async () => {
    await start(expected(name, 'any'));
    const goBack = snapshot();
    await start(expected(name), 't2');
    goBack();
    marks.expect(order(2));
    for (const accepts of ['any', 'unmarked', 'marked'] as const) {
      await expect(start(expected(name, accepts))).rejects.toThrow('is an older copy on this node');
    }
    await marks.raiseAll(order(1));
    expect([await marks.count([expected(name)]), await counts()]).toEqual([new Map(), [1]]);
    await start(expected(name, 'any', mark(2)));
    expect(await marks.list()).toMatchObject([{ mark: mark(2), count: 1 }]);
  });

  it('remembers that it is behind, also for a restored state that has its very counter', async () => {
    await start(expected(name, 'any'));
    marks.expect(order(2));
    await expect.poll(states).toEqual([`${name} left`]);
    boot();
    marks.expect(order(1));
    expect([await states(), await marks.check(expected(name))]).toEqual([[`${name} left`], 'older']);
    await start(expected(name, 'any', mark(2)));
    expect(await states()).toEqual([`${name} current`]);
  });

  it('keeps the first task from beginning again on a snapshot from before its start', async () => {
    const goBack = snapshot();
    await start(expected(name, 'any'));
    goBack();
    marks.expect(order(1));
    expect(await marks.check(expected(name, 'any'))).toBe('older');
  });

  it('stops no start if it cannot be written', async () => {
    await start(expected(name, 'any'));
    const file = kind === 'volume' ? 'volumes/data/count.json' : 'data-counts.json';
    mkdirSync(join(root, `${file}.next`));
    await start(expected(name), 't2');
    expect(await counts()).toEqual([1]);
  });
});

it('a volume that was deleted before its second start begins anew, and counts on', async () => {
  await create();
  await start(expected('data', 'any'));
  await volumes.remove('data');
  await create();
  await start(expected('data', 'any'), 't2');
  expect([await marks.check(expected('data')), await marks.list()]).toMatchObject([
    undefined,
    [{ count: 3 }],
  ]);
});
