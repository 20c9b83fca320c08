import { cpSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import { logLimits } from '../runtime/logs/log_options.ts';
import { HOUR_AGO, NodeBed, piece } from './test/node_bed.ts';

const WAIT = { timeout: 20_000 };
const FIVE = ['a', 'b', 'c', 'd', 'e'];
const fiveFiles = FIVE.map((text, second) => piece(second, text));
const folderOf = (bed: NodeBed, id: string) => join(bed.root, 'logs', id);
const packedFiles = (bed: NodeBed, id: string) =>
  readdirSync(folderOf(bed, id))
    .filter((name) => name.endsWith('.gz'))
    .map((name) => join(folderOf(bed, id), name));

describe('the hand-over', () => {
  it('keeps what rotation drops, and then the rest, compressed and private', async () => {
    const bed = new NodeBed();
    const id = bed.add('one');
    await bed.write(id, ...fiveFiles);
    expect(await bed.texts()).toEqual(FIVE);
    await bed.remove(id);
    expect(await bed.texts()).toEqual(FIVE);
    await bed.restart();
    await bed.packed();
    expect(await bed.texts()).toEqual(FIVE);
    const paths = [join(bed.root, 'logs'), folderOf(bed, id), join(folderOf(bed, id), 'task.json')];
    expect([...paths, ...packedFiles(bed, id)].map((path) => statSync(path).mode & 0o077)).toEqual(
      Array(8).fill(0),
    );
  });

  it('keeps no more than the user has asked for', async () => {
    const bed = new NodeBed();
    bed.limits = logLimits({ name: 'json-file', options: { 'max-size': '4k', 'max-file': '1' } });
    const id = bed.add('one');
    await bed.write(id, piece(0, 'dropped'), piece(1, 'x'.repeat(5_000)) + piece(2, 'last'));
    await bed.remove(id);
    expect(await bed.texts()).toEqual(['last']);
  });

  const crashes: Readonly<Record<string, (bed: NodeBed, id: string) => void>> = {
    'among the links': (bed, id) => {
      rmSync(join(folderOf(bed, id), 'task.json'));
      rmSync(join(folderOf(bed, id), '5.from0.raw'));
    },
    'within the label': (bed, id) => writeFileSync(join(folderOf(bed, id), 'task.json'), '{"form'),
    'before the container is removed': () => undefined,
    'while the container is removed': (bed, id) => {
      rmSync(join(bed.bundle(id), 'log-4'));
      rmSync(join(bed.bundle(id), 'log-5'));
    },
    'during compression': (bed) => writeFileSync(join(bed.root, 'logs', 'packing'), 'half'),
  };

  it.each(Object.entries(crashes))('loses and doubles no line after a crash %s', async (_when, undo) => {
    const bed = new NodeBed();
    await bed.kept.stop();
    const id = bed.add('one');
    await bed.write(id, ...fiveFiles);
    await bed.handOver(id);
    undo(bed, id);
    await bed.restart();
    expect(await bed.texts()).toEqual(FIVE);
    await bed.remove(id);
    await bed.packed();
    expect(await bed.texts()).toEqual(FIVE);
  });

  it('doubles no line if a file is there in both forms', async () => {
    const bed = new NodeBed();
    const id = bed.add('one');
    await bed.write(id, piece(0, 'a'));
    await bed.remove(id);
    await bed.packed();
    writeFileSync(join(folderOf(bed, id), '1.from0.raw'), piece(0, 'a'));
    await bed.restart();
    expect(await bed.texts()).toEqual(['a']);
  });
});

describe('kept logs go', () => {
  it.each<[string, (bed: NodeBed) => unknown]>([
    ['when they are old', (bed) => bed.kept.setRetention({ maxAgeMs: 60_000, maxBytes: 2 ** 30 })],
    ['when the cluster keeps none', (bed) => bed.kept.setRetention({ maxAgeMs: 2 ** 40, maxBytes: 0 })],
    ['when the node leaves', (bed) => bed.kept.eraseAll()],
    ['when the disk runs short', (bed) => Object.assign(bed, { freeBytes: 2 ** 30 }).restart()],
  ])('%s', async (_when, cause) => {
    const bed = new NodeBed();
    const id = bed.add('one');
    await bed.write(id, piece(0, 'a'));
    await bed.remove(id);
    await cause(bed);
    await expect.poll(() => readdirSync(join(bed.root, 'logs')), WAIT).not.toContain(id);
  });
});

describe('a search', () => {
  async function twoReplicas(): Promise<NodeBed> {
    const bed = new NodeBed();
    const first = bed.add('first', { labels: { [STACK_LABEL]: 'shop' } });
    const second = bed.add('second');
    const running = bed.add('running', { slot: 2 });
    await bed.write(first, piece(0, 'a') + piece(2, 'order 4', 'P'), piece(2, '711') + piece(4, 'e'));
    await bed.write(second, piece(5, 'f'));
    await bed.write(running, piece(1, 'b') + piece(3, 'Order 5') + piece(6, 'g', 'P'));
    await bed.remove(first);
    await bed.remove(second);
    await bed.packed();
    return bed;
  }

  it('takes names, a range, a pattern and a tail', async () => {
    const bed = await twoReplicas();
    const range = { since: HOUR_AGO + 1_000, until: HOUR_AGO + 4_000 };
    expect(await bed.texts()).toEqual(['a', 'b', 'order 4711', 'Order 5', 'e', 'f', 'g']);
    expect(await bed.texts(range)).toEqual(['b', 'order 4711', 'Order 5', 'e']);
    expect(await bed.texts({ pattern: '4711' })).toEqual(['order 4711']);
    expect(await bed.texts({ pattern: '(?i)ORDER \\d$' })).toEqual(['Order 5']);
    expect(await bed.texts({ tail: 0 })).toEqual([]);
    expect(await bed.texts({ tail: 1 })).toEqual(['f', 'g']);
    expect(await bed.texts({ tail: 3 })).toEqual(['b', 'order 4711', 'Order 5', 'e', 'f', 'g']);
    expect(await bed.texts({ ...range, tail: 1, pattern: 'rder' })).toEqual(['order 4711', 'Order 5']);
    expect(await bed.texts({ stack: 'shop', services: [] })).toEqual(['a', 'order 4711', 'e']);
    expect(await bed.texts({ services: [], task: 'second' })).toEqual(['f']);
    expect(await bed.texts({ services: ['other'] })).toEqual([]);
  });

  it('opens no file outside its range', async () => {
    const bed = await twoReplicas();
    const open = vi.spyOn(bed.kept, 'open');
    expect(await bed.texts({ until: HOUR_AGO })).toEqual(['a']);
    expect(open).toHaveBeenCalledTimes(1);
  });

  it.each<[string, (path: string) => void]>([
    ['cut', (path) => truncateSync(path, 20)],
    ['overwritten', (path) => writeFileSync(path, Buffer.from(readFileSync(path)).fill(7, 12))],
    ['empty', (path) => truncateSync(path, 0)],
  ])('names a file that is %s, and reads the others', async (_how, damage) => {
    const bed = new NodeBed();
    const id = bed.add('one');
    await bed.write(id, piece(0, 'a'), piece(1, 'b'));
    await bed.remove(id);
    await bed.packed();
    damage(packedFiles(bed, id)[0] ?? '');
    expect(await bed.texts()).toEqual(['b', `a log file of task ${id} of web is damaged`]);
  });

  it('reads the files that release 1.2.0 wrote, by the limits that it last heard', async () => {
    const bed = new NodeBed();
    cpSync(join(import.meta.dirname, '../../test/fixtures/logs-1'), join(bed.root, 'logs'), {
      recursive: true,
    });
    await bed.restart();
    await bed.packed();
    expect(await bed.texts({ stack: 'shop', services: ['shop_web'] })).toEqual([
      'listening',
      'order 4711 paid',
      'bye',
    ]);
  });
});
