// The access logs of a node: real files, from the first line to the kept logs and back.
import { appendFileSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { linesOf } from '../../shared/api/log_search.ts';
import { API, RequestBed, WEB } from './test/request_bed.ts';

it('finds the requests of a service or a stack, by time, pattern and tail', async () => {
  const bed = await RequestBed.start();
  bed.add(WEB, 1, 'GET /a');
  bed.add(API, 2, 'GET /b');
  bed.add(WEB, 3, 'POST /c');
  expect(await bed.texts()).toEqual(['GET /a', 'POST /c']);
  expect(await bed.texts({ stack: 'shop', services: [] })).toEqual(['GET /a', 'GET /b', 'POST /c']);
  expect(await bed.texts({ pattern: '^GET' })).toEqual(['GET /a']);
  expect(await bed.texts({ since: bed.timeOf(2) })).toEqual(['POST /c']);
  expect(await bed.texts({ tail: 1 })).toEqual(['POST /c']);
  expect(await bed.texts({ within: ['other'] })).toEqual([]);
});

it('gives a full file to the kept logs, where the search of tasks does not see it', async () => {
  const bed = await RequestBed.start();
  for (let at = 0; at < 2_200; at += 1) {
    bed.add(WEB, 1, `${at === 7 ? 'rare' : 'usual'} ${'x'.repeat(4_000)}`);
  }
  await bed.texts({ tail: 0 });
  bed.add(WEB, 2, 'rare too');
  await bed.node.packed();
  expect([...(await bed.node.kept.list()).keys()]).toEqual([WEB]);
  expect((await bed.texts({ pattern: 'rare' })).map((text) => text.slice(0, 8))).toEqual([
    'rare xxx',
    'rare too',
  ]);
  expect(await bed.node.texts()).toEqual([]);
});

it('keeps the lines of a removed service, and goes on after a crash without a plan', async () => {
  const bed = await RequestBed.start();
  bed.add(WEB, 1, 'before');
  bed.files.name(new Map());
  await bed.files.stop();
  const folder = join(bed.node.root, 'requests');
  appendFileSync(join(folder, readdirSync(folder).find((name) => name.endsWith('.log')) ?? ''), '2027-01-0');
  await bed.restart();
  bed.add(WEB, 2, 'after');
  expect(await bed.texts()).toEqual(['before', 'after']);
});

it('counts what a full disk loses, and still says so after a restart', async () => {
  const bed = await RequestBed.start();
  mkdirSync(join(bed.node.root, 'requests', `${WEB}.label`), { recursive: true });
  bed.add(WEB, 1, 'one');
  bed.add(WEB, 1, 'two');
  await bed.files.stop();
  await bed.restart();
  expect(await bed.texts()).toEqual([
    expect.stringMatching(/lost 2 of all services' requests, because the file/),
  ]);
  expect(await bed.texts({ since: Date.now() + 1_000 })).toEqual([]);
});

it('gives a reader that follows each line once', async () => {
  const bed = await RequestBed.start();
  bed.add(WEB, 1, 'old');
  const texts: string[] = [];
  for await (const record of bed.search({ follow: true })) {
    if ('Services' in record) {
      bed.add(WEB, 2, 'during the search');
      bed.add(API, 2, 'of another service');
      continue;
    }
    texts.push(...linesOf(record).map(({ Text }) => Text), ...(record.CaughtUp ? ['caught up'] : []));
    if (texts.length === 3) {
      break;
    }
  }
  expect(texts).toEqual(['old', 'caught up', 'during the search']);
});
