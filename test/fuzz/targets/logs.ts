// Kept logs: a task's label, a compressed file, a node's answer, and the pattern of a search.
import type { FileHandle } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { readRecord } from '../../../daemon/api/logs/node_answer.ts';
import { Fields } from '../../../shared/json_fields.ts';
import { linePattern } from '../../../shared/logging/line_pattern.ts';
import { LineScanner } from '../../../worker/kept_logs/line_scanner.ts';
import { logChunks } from '../../../worker/kept_logs/log_chunks.ts';
import { parseLabel } from '../../../worker/kept_logs/task_label.ts';
import { check, type FuzzTarget } from '../target.ts';

const TIME = '2026-01-01T00:00:00.000000001Z';
const LOG = Buffer.from(`${TIME} stdout P order 47\n${TIME} stderr F oh\n${TIME} stdout F 11\n`);
const RECORD = {
  Tasks: [{ ID: 'a', ServiceName: 'web', Slot: 1, Details: 'a=b' }],
  Lines: [{ Time: TIME, Task: 0, Stream: 'stdout', Text: 'a' }],
};

export function logTargets(): readonly FuzzTarget[] {
  return [
    {
      name: 'kept log label',
      form: 'text',
      seeds: () => [Buffer.from('{"format":1,"serviceName":"web","slot":1,"release":7,"hasCrashed":true}')],
      run: (input) => parseLabel(input.toString()),
    },
    { name: 'kept log file', form: 'bytes', seeds: () => [LOG, gzipSync(LOG)], run: searchFile },
    {
      name: 'log search answer',
      form: 'text',
      seeds: () => [Buffer.from(JSON.stringify(RECORD))],
      run: (input) => readRecord(new Fields(jsonOf(input), 'Record'), { id: 'n', name: 'h1' }),
    },
    {
      name: 'log pattern',
      form: 'text',
      seeds: () => [Buffer.from('(?i)order \\d+|[a-c]{2}x'), Buffer.from('a\\.b(?:c|d)*')],
      run: (input) => linePattern(input.toString()).matches('order 4711'),
    },
  ];
}

async function searchFile(input: Buffer): Promise<void> {
  const read = async (buffer: Buffer, offset: number, _length: number, position: number) => ({
    bytesRead: input.copy(buffer, offset, position),
  });
  const handle = { read } as unknown as FileHandle;
  for (const isCompressed of [false, true]) {
    const scanner = new LineScanner(linePattern('4711').required);
    for await (const chunk of logChunks(
      { handle, from: 0, to: input.length, isCompressed },
      () => undefined,
    )) {
      check(chunk.at(-1) === 0x0a, 'a chunk ends with a line');
      scanner.add(chunk);
    }
  }
}

function jsonOf(input: Buffer): unknown {
  try {
    return JSON.parse(input.toString());
  } catch {
    return undefined;
  }
}
