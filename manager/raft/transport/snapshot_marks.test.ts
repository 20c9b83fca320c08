import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import type { RaftSnapshotPart } from '../../../shared/protocol/raft.ts';
import { callContext } from '../../../shared/rpc/test/echo.ts';
import { checkingMarks, marked } from './snapshot_marks.ts';

const PARTS: readonly RaftSnapshotPart[] = [
  { kind: 'opening', batch: { from: 1, address: '', messages: [] } },
  { kind: 'chunk', data: Uint8Array.of(1) },
  { kind: 'chunk', data: Uint8Array.of(2) },
];

const sent = () => Readable.from(marked(Readable.from(PARTS), () => undefined)).toArray();

async function received(parts: readonly RaftSnapshotPart[]): Promise<unknown> {
  let found: unknown;
  await checkingMarks({
    messages: async () => undefined,
    snapshot: async (checked) => {
      found = await Readable.from(checked).toArray();
    },
  }).snapshot(Readable.from(parts), callContext());
  return found;
}

it('a whole snapshot arrives unchanged, with marks or without', async () => {
  expect(await received(await sent())).toEqual(PARTS);
  expect(await received(PARTS)).toEqual(PARTS);
});

it('a snapshot that ends after any earlier part is refused', async () => {
  const parts = await sent();
  for (const length of parts.keys()) {
    await expect(received(parts.slice(0, length))).rejects.toMatchObject({ code: 'snapshot-incomplete' });
  }
});
