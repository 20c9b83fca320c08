import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_LOG_LINE_BYTES } from '../../../shared/protocol/logs.ts';
import { type LogLine, LogParser, parseLogLine, RUN_MARK } from './cri_log.ts';

describe('conmon log lines', () => {
  it.each([
    ['2026-11-20T21:56:22.184297689+00:00 stdout F hello', 184, 297689, 'stdout', false, 'hello'],
    ['2026-11-20T22:56:22.5+01:00 stderr P a b ', 500, 0, 'stderr', true, 'a b '],
    ['2026-11-20T21:56:22Z stdout F ', 0, 0, 'stdout', false, ''],
  ])('%s', (line, ms, nanos, stream, partial, text) => {
    const piece = parseLogLine(Buffer.from(line));
    expect(piece).toMatchObject({
      timestamp: Date.UTC(2026, 10, 20, 21, 56, 22) + ms,
      nanos,
      stream,
      partial,
    });
    expect(Buffer.from(piece?.data ?? []).toString()).toBe(text);
  });

  it.each([
    '',
    'hello',
    '2026-11-20T21:56:22Z stdout X a',
    'yesterday stdout F a',
    '2026-11-20T21:56:22Z stdin F a',
  ])('%j is no line', (line) => {
    expect(parseLogLine(Buffer.from(line))).toBeUndefined();
  });

  it('an unfinished line comes in parts, each of them once', () => {
    const parser = new LogParser();
    const add = (...lines: string[]) =>
      parser.add(Buffer.from(lines.map((line) => `2026-11-20T21:56:22Z ${line}\n`).join(''))).map(shown);
    expect(add('stdout P ab', 'stderr F x', 'stdout P cd')).toEqual(['stderr x|']);
    expect(parser.begun().map(shown)).toEqual(['stdout abcd']);
    expect(parser.begun()).toEqual([]);
    expect(add('stdout F e', 'stdout P f')).toEqual(['stdout +e|']);
    expect(parser.add(Buffer.from(RUN_MARK)).map(shown)).toEqual(['stdout f|']);
    expect(add('stdout F next run')).toEqual(['stdout next run|']);
  });

  /** One write of a container, and what happens after it. */
  const write = fc.record({
    stream: fc.constantFrom('stdout', 'stderr'),
    bytes: fc.uint8Array({ maxLength: 12 }).map((bytes) => Buffer.from(bytes.map((one) => one % 16))),
    next: fc.constantFrom('more', 'more', 'look', 'run', 'file'),
  });

  it('returns every byte of every run, in chunks of any size', async () => {
    await fc.assert(
      fc.property(
        fc.array(write, { maxLength: 30 }),
        fc.integer({ min: 1, max: 40 }),
        (writes, chunkBytes) => {
          const parser = new LogParser();
          const got = { stdout: '', stderr: '' };
          const wanted = { stdout: '', stderr: '' };
          const take = (lines: readonly LogLine[]) => {
            for (const { stream, data, isOpen } of lines) {
              got[stream] += `${Buffer.from(data).toString('latin1')}${isOpen === true ? '' : '\n'}`;
            }
          };
          const endRun = () => {
            for (const stream of ['stdout', 'stderr'] as const) {
              wanted[stream] += /[^\n]$/.test(wanted[stream]) ? '\n' : '';
            }
          };
          for (const { stream, bytes, next } of writes) {
            wanted[stream === 'stdout' ? 'stdout' : 'stderr'] += bytes.toString('latin1');
            const log = Buffer.concat([asConmon(stream, bytes), Buffer.from(next === 'run' ? RUN_MARK : '')]);
            for (let at = 0; at < log.length; at += chunkBytes) {
              take(parser.add(log.subarray(at, at + chunkBytes)));
            }
            if (next === 'look') {
              take(parser.begun());
            } else if (next === 'run') {
              endRun();
            } else if (next === 'file') {
              parser.nextFile({ isWithinLine: false });
            }
          }
          take(parser.end());
          endRun();
          expect(got).toEqual(wanted);
        },
      ),
      { seed: 3, numRuns: 500 },
    );
  });

  it('a line that never ends comes in parts of a bounded size', () => {
    const parser = new LogParser();
    const piece = asConmon('stdout', Buffer.alloc(8192, 'x'));
    const parts = Array.from({ length: 70 }, () => parser.add(piece)).flat();
    expect(parts.map(({ data }) => data.length)).toEqual([MAX_LOG_LINE_BYTES, MAX_LOG_LINE_BYTES]);
    expect(parts.map(({ isOpen, continues }) => [isOpen, continues])).toEqual([
      [true, undefined],
      [true, true],
    ]);
  });
});

/** Writes output as conmon does: each line is a piece, and the last one is marked if it has no line feed. */
function asConmon(stream: string, bytes: Buffer): Buffer {
  const lines: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = bytes.indexOf('\n', at);
    const tag = end < 0 ? 'P' : 'F';
    const data = bytes.subarray(at, end < 0 ? undefined : end);
    lines.push(Buffer.from(`2026-11-20T21:56:22.000000001+00:00 ${stream} ${tag} `), data, Buffer.from('\n'));
    at = end < 0 ? bytes.length : end + 1;
  }
  return Buffer.concat(lines);
}

/** `+` marks the continuation of a line, and `|` its end. */
function shown({ stream, data, isOpen, continues }: LogLine): string {
  return `${stream} ${continues === true ? '+' : ''}${Buffer.from(data).toString()}${isOpen === true ? '' : '|'}`;
}
