// Calls by which managers complete each other's history.
import type { HistoryFile, HistoryService } from '../../protocol/history.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { messages } from '../messages.ts';
import { bytesCodec } from '../schema.ts';
import { unaryMethods } from './build.ts';

/** The first list after a start reads all files. */
const TIMEOUT_MS = 60_000;

const files = bytesCodec(
  messages.message('HistoryFiles'),
  (files: readonly HistoryFile[]) => ({ files }),
  ({ files }): readonly HistoryFile[] => files.map(({ name, digest }) => ({ name, digest })),
);

const fileName = bytesCodec(
  messages.message('HistoryFileName'),
  (name: string) => ({ name }),
  ({ name }) => name,
);

const lines = bytesCodec(
  messages.message('HistoryLines'),
  (lines: Uint8Array) => ({ lines }),
  ({ lines }): Uint8Array => lines,
);

const { read, readWithoutRequest } = unaryMethods('History', ['manager'], TIMEOUT_MS);

export const historyMethods: MethodTable<HistoryService> = {
  list: readWithoutRequest('List', files),
  read: read('Read', fileName, lines),
};
