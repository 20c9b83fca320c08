// A replicated batch and a snapshot's record come back as they went in, for every table and action.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { objects } from '../../../test/support/arbitraries/objects.ts';
import { ownPart } from '../../../test/support/arbitraries/siblings.ts';
import { id, time } from '../../../test/support/arbitraries/values.ts';
import { TABLE_NAMES } from '../../model/objects.ts';
import type { TableObject } from './objects.ts';
import { messages } from '../messages.ts';
import { storeCodec } from './store.ts';
import type { BatchChange, StoreRecord } from './store.ts';

const table = fc.constantFrom(...TABLE_NAMES);
const record = fc.oneof(
  ...TABLE_NAMES.map((name) => objects[name].map((object) => ({ table: name, object }) as TableObject)),
  ownPart.map((own): StoreRecord => ({ table: 'task', sibling: { like: own.id, own } })),
  fc.tuple(id, ownPart).map(([like, own]): StoreRecord => ({ table: 'task', sibling: { like, own } })),
);
const change: fc.Arbitrary<BatchChange> = fc.oneof(
  record.map((object): BatchChange => ({ action: 'create', ...object })),
  record.map((object): BatchChange => ({ action: 'update', ...object })),
  fc.tuple(table, id).map(([name, removed]): BatchChange => ({ action: 'remove', table: name, id: removed })),
);

describe('the store codec', () => {
  it('gives every batch back', async () => {
    const batch = fc.record(
      { timestampMs: time, changes: fc.array(change, { maxLength: 4 }) },
      { noNullPrototype: true },
    );
    await fc.assert(
      fc.property(batch, (changes) => {
        expect(storeCodec.decodeBatch(storeCodec.encodeBatch(changes))).toStrictEqual(changes);
      }),
      { seed: 1, numRuns: 200 },
    );
  });

  it('keeps no memory alive beyond a small batch', () => {
    const bytes = storeCodec.encodeBatch({ timestampMs: 1, changes: [] });
    expect(bytes.buffer.byteLength).toBe(bytes.length);
  });

  it('gives every record of a snapshot back, never as an empty one', async () => {
    await fc.assert(
      fc.property(record, (object) => {
        const bytes = storeCodec.encodeRecord(object);
        expect(bytes.length).toBeGreaterThan(0);
        expect(storeCodec.decodeRecord(bytes)).toStrictEqual(object);
      }),
      { seed: 1, numRuns: 200 },
    );
  });

  it.each([
    ['a record of no table', () => storeCodec.decodeRecord(new Uint8Array(0)), 'StoreObject.variant'],
    [
      'a change without an action',
      () =>
        storeCodec.decodeBatch(
          messages.message('StoreBatch').encode({
            timestampUs: 1,
            changes: [{ create: undefined, update: undefined, remove: undefined }],
          }),
        ),
      'StoreChange.variant',
    ],
    [
      'a removal without an id',
      () =>
        storeCodec.decodeBatch(
          storeCodec.encodeBatch({ timestampMs: 1, changes: [{ action: 'remove', table: 'task', id: '' }] }),
        ),
      'RemovedObject.id',
    ],
  ])('refuses %s', (_name, decode, field) => {
    expect(decode).toThrow(expect.objectContaining({ code: 'malformed-message', data: { field } }));
  });
});
