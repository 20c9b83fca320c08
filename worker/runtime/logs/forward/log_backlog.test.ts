import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LogParser } from '../cri_log.ts';
import { logLimits } from '../log_options.ts';
import { LogSegments } from '../log_segments.ts';
import { LogBacklog } from './log_backlog.ts';

const TIME = '2030-01-05T12:00:00.123456789+01:00';

function bed() {
  const directory = mkdtempSync(join(tmpdir(), 'skt-backlog-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const open = (after = 0) => new LogSegments(directory).open(logLimits(undefined), after);
  const onGap = vi.fn();
  const backlog = new LogBacklog({ files: { directory, open }, onGap });
  onTestFinished(() => backlog.close());
  const path = (sequence: number): string => join(directory, `log-${sequence}`);
  const write = (sequence: number, text: string): void =>
    appendFileSync(path(sequence), `${TIME} stdout F ${text}\n`);
  const read = async (): Promise<string> => {
    let text = '';
    for await (const lines of backlog.read()) {
      text += lines.map(({ data }) => data).join('');
    }
    return text;
  };
  return { backlog, onGap, path, write, read };
}

it('a new parser goes on from what the last one held, at any byte', async () => {
  const piece = fc.tuple(fc.constantFrom('stdout', 'stderr'), fc.constantFrom('F', 'P'), fc.string());
  const property = fc.property(fc.array(piece), fc.nat(), (pieces, place) => {
    const bytes = Buffer.from(pieces.map((words) => `${TIME} ${words.join(' ')}\n`).join(''));
    const at = place % (bytes.length + 1);
    const [whole, first, second] = [new LogParser(), new LogParser(), new LogParser()];
    const lines = [
      first.add(bytes.subarray(0, at)),
      second.add(first.held()),
      second.add(bytes.subarray(at)),
      second.end(),
    ];
    expect(lines.flat()).toEqual([...whole.add(bytes), ...whole.end()]);
  });
  await fc.assert(property, { seed: 1 });
});

it('the end of a removed file is read, and a file that was missed is reported', async () => {
  const { onGap, path, write, read } = bed();
  write(1, 'a');
  expect(await read()).toBe('a');
  write(1, 'b');
  write(2, 'c');
  rmSync(path(1));
  expect([await read(), onGap.mock.calls.length]).toEqual(['bc', 0]);
  write(4, 'e');
  expect([await read(), onGap.mock.calls.length]).toEqual(['e', 1]);
});

it('reading goes on within a file that was compressed meanwhile', async () => {
  const { backlog, onGap, path, write, read } = bed();
  write(1, 'a');
  await read();
  await backlog.close();
  write(1, 'b');
  write(2, 'c');
  writeFileSync(`${path(1)}.gz`, gzipSync(readFileSync(path(1))));
  rmSync(path(1));
  expect([await read(), onGap.mock.calls.length]).toEqual(['bc', 0]);
});
