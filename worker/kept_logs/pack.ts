// Compresses one log file with gzip, and finds the times of its lines.
import { Readable } from 'node:stream';
import { createGzip } from 'node:zlib';
import { pipeToFile } from '../../shared/pipe_to_file.ts';
import { parseLogLine } from '../runtime/logs/cri_log.ts';
import { logChunks, type OpenLog } from './log_chunks.ts';
import { syncFile, type TimeSpan } from './task_folder.ts';

const LINE_FEED = 0x0a;

/** Of a damaged file, it packs what can be read. @returns undefined if the file has no line */
export async function pack(
  file: OpenLog,
  target: string,
  signal: AbortSignal,
): Promise<TimeSpan | undefined> {
  let firstAt = Number.POSITIVE_INFINITY;
  let lastAt = 0;
  // Both ends of every chunk count, because the clock may have been set back in between.
  async function* noted(): AsyncGenerator<Buffer, void, undefined> {
    for await (const chunk of logChunks(file, () => undefined)) {
      firstAt = Math.min(firstAt, firstTime(chunk) ?? firstAt);
      lastAt = Math.max(lastAt, lastTime(chunk) ?? lastAt);
      yield chunk;
    }
  }
  const lines = Readable.from(noted(), { objectMode: false });
  await pipeToFile([lines, createGzip()], target, { mode: 0o600, signal });
  await syncFile(target);
  return Number.isFinite(firstAt) ? { firstAt: Math.max(firstAt, 0), lastAt } : undefined;
}

function firstTime(chunk: Buffer): number | undefined {
  for (let start = 0; start < chunk.length; start = chunk.indexOf(LINE_FEED, start) + 1) {
    const time = timeAt(chunk, start);
    if (time !== undefined) {
      return time;
    }
  }
  return undefined;
}

function lastTime(chunk: Buffer): number | undefined {
  for (let start = chunk.length; start > 0;) {
    start = chunk.subarray(0, start - 1).lastIndexOf(LINE_FEED) + 1;
    const time = timeAt(chunk, start);
    if (time !== undefined) {
      return time;
    }
  }
  return undefined;
}

function timeAt(chunk: Buffer, start: number): number | undefined {
  return parseLogLine(chunk.subarray(start, chunk.indexOf(LINE_FEED, start)))?.timestamp;
}
