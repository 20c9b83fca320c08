// The options of `docker logs`, tried on one log.
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { logLimits } from './log_options.ts';
import { type LogReadOptions, readLog } from './log_reader.ts';
import { LogRotation } from './log_rotation.ts';

const START = Date.UTC(2026, 10, 20, 21, 56, 22);
const all = { follow: false, stdout: true, stderr: true, tail: -1, since: 0, until: 0 };

describe('a log', () => {
  let root = '';
  let end = (): void => undefined;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    mkdirSync(join(root, 'c1'));
    write(
      '000000500 stdout F one',
      '000001000 stderr F two',
      '000002000 stdout P thr',
      '000003000 stdout P ee',
    );
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  function write(...lines: readonly string[]): void {
    const text = lines.map((line) => `2026-11-20T21:56:22.${line.replace(' ', 'Z ')}\n`).join('');
    appendFileSync(join(root, 'c1', 'log'), text);
  }

  function read(options: Partial<LogReadOptions>): AsyncGenerator<string, void> {
    const rotation = new LogRotation({ log: silentLogger }, (id) => join(root, id));
    const files = rotation.files({ id: 'c1', log: logLimits(undefined) });
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    return textOf(readLog(files, { ...all, ...options }, ended, new AbortController().signal));
  }

  it.each<[string, Partial<LogReadOptions>, readonly string[]]>([
    ['all of it', {}, ['one', 'two', 'three']],
    ['one stream', { stderr: false }, ['one', 'three']],
    ['the last lines', { tail: 1 }, ['three']],
    ['no lines', { tail: 0 }, []],
    ['since the very moment of a line', { since: START + 0.001 }, ['two', 'three']],
    ['until the very moment of a line', { until: START + 0.001 }, ['one', 'two']],
    ['since the middle of a line', { since: START + 0.003 }, []],
  ])('%s', async (_, options, lines) => {
    expect(await allOf(read(options))).toEqual(lines);
  });

  it('shows a follower the beginning of a line at once, and then its rest', async () => {
    const lines = read({ follow: true, tail: 1 });
    expect((await lines.next()).value).toBe('three…');
    write('000004000 stdout F !', '000005000 stdout P last');
    expect([(await lines.next()).value, (await lines.next()).value]).toEqual(['…!', 'last…']);
    end();
    expect(await allOf(lines)).toEqual(['…']);
  });

  it('shows a patient follower whole lines, unless the program pauses', async () => {
    const clock = new VirtualClock(START);
    const lines = read({ follow: true, since: START + 0.002, patience: { clock, pauseMs: 100 } });
    const first = lines.next();
    await expect.poll(() => clock.timers).toBe(1);
    write('000004000 stdout F !');
    expect((await first).value).toBe('three!');
    write('000005000 stdout P Password:');
    const second = lines.next();
    await expect.poll(() => clock.timers).toBe(1);
    await clock.advance(101);
    expect((await second).value).toBe('Password:…');
    end();
    await allOf(lines);
  });

  it.each([
    ['the end of a line', ['000004000 stderr F other', '000004000 stdout F !'], ['other', 'four']],
    ['nothing of a line that goes on', ['000004000 stdout P !', '000004000 stdout F ?'], ['!?', 'four']],
  ])('leaves out %s whose beginning was in a removed file', async (_, pieces, lines) => {
    const rotation = new LogRotation({ log: silentLogger }, (id) => join(root, id));
    const container = { id: 'c1', log: logLimits({ name: '', options: { 'max-file': '1' } }) };
    await rotation.follow(container);
    rmSync(join(root, 'c1', 'log'));
    write(...pieces, '000005000 stdout F four');
    const log = readLog(rotation.files(container), all, Promise.resolve(), new AbortController().signal);
    expect(await allOf(textOf(log))).toEqual(lines);
  });

  it.each([
    ['P', ['four']],
    ['F', ['short', 'four']],
  ])('begins with a whole line when its size limit cuts a piece with the tag %s', async (tag, lines) => {
    write(
      `000004000 stdout ${tag} ${'x'.repeat(5000)}`,
      '000005000 stdout F short',
      '000005000 stdout F four',
    );
    const rotation = new LogRotation({ log: silentLogger }, (id) => join(root, id));
    const limits = logLimits({ name: '', options: { 'max-size': '4k', 'max-file': '1' } });
    const files = rotation.files({ id: 'c1', log: limits });
    const log = readLog(files, all, Promise.resolve(), new AbortController().signal);
    expect(await allOf(textOf(log))).toEqual(lines);
  });
});

async function allOf(lines: AsyncIterable<string>): Promise<readonly string[]> {
  const all: string[] = [];
  for await (const line of lines) {
    all.push(line);
  }
  return all;
}

async function* textOf(lines: ReturnType<typeof readLog>): AsyncGenerator<string, void> {
  for await (const { data, isOpen, continues } of lines) {
    yield `${continues === true ? '…' : ''}${Buffer.from(data).toString()}${isOpen === true ? '…' : ''}`;
  }
}
