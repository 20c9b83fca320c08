// skein's encoder and decoder agree with protobufjs, which earlier releases use, on every message of the .proto files.
import type { MessageTypeDefinition } from '@grpc/proto-loader';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { randomMessage } from '../../test/fuzz/random_message.ts';
import { loadProtos } from '../../test/support/proto_descriptions.ts';
import { seededRandom } from '../random.ts';
import { MESSAGES } from './generated/layouts.ts';
import { messages } from './messages.ts';

const protos = loadProtos();
const NAMES = Object.keys(MESSAGES);

function codecs(name: string) {
  const theirs = protos.definitions[`skein.v1.${name}`] as MessageTypeDefinition<object, object>;
  const ours = messages.message(name as 'Empty');
  // protobufjs marks each optional field that is present by a second one.
  const unmarked = (value: object) =>
    JSON.parse(
      JSON.stringify(value, (key, one) => (key.startsWith('_') && one === key.slice(1) ? undefined : one)),
    );
  return { theirs, ours, unmarked };
}

function expectSame(name: string, bytes: Buffer): void {
  const { theirs, ours, unmarked } = codecs(name);
  const read = theirs.deserialize(bytes);
  expect(unmarked(ours.decode(bytes)), name).toStrictEqual(unmarked(read));
  expect(ours.encode(read).toString('hex'), name).toBe(theirs.serialize(read).toString('hex'));
}

describe('every message', () => {
  it('without bytes has the same defaults', () => {
    for (const name of NAMES) {
      expectSame(name, Buffer.alloc(0));
    }
  });

  it('is read to the same values, and written to the same bytes', () => {
    const random = seededRandom(1);
    for (const name of [...NAMES, ...NAMES, ...NAMES]) {
      expectSame(name, randomMessage(protos, name, random));
    }
  });

  it('with damaged bytes is read, or refused as malformed', () => {
    const damage = fc.tuple(fc.constantFrom(...NAMES), fc.nat(), fc.nat(255), fc.boolean());
    fc.assert(
      fc.property(damage, ([name, at, byte, isCut]) => {
        const bytes = Buffer.concat([randomMessage(protos, name, seededRandom(at)), Buffer.of(0)]);
        bytes[at % bytes.length] = byte;
        try {
          codecs(name).ours.decode(bytes.subarray(0, isCut ? at % bytes.length : -1));
        } catch (error) {
          expect(error).toMatchObject({ code: 'malformed-message', data: { field: name } });
        }
      }),
      { seed: 1, numRuns: 1_000 },
    );
  });
});

it('converts numbers of any size and sign as protobufjs does', () => {
  const edges = [2 ** 31, 2 ** 32, 2 ** 49, 2 ** 53, 2 ** 63, 2 ** 64].flatMap((one) => [one - 1, one, -one]);
  const number = fc.oneof(fc.double(), fc.maxSafeInteger(), fc.constantFrom(...edges));
  const fields = ['uint32', 'uint64', 'int64', 'double'].flatMap((type) =>
    Object.entries(MESSAGES)
      .flatMap(([name, rows]) => rows.filter((row) => row[2] === type).map((row) => [name, row[1]] as const))
      .slice(0, 1),
  );
  expect(fields).toHaveLength(4);
  fc.assert(
    fc.property(fc.constantFrom(...fields), number, ([name, field], value) => {
      const { theirs, ours } = codecs(name);
      const bytes = ours.encode({ [field]: value });
      expect(bytes).toStrictEqual(theirs.serialize({ [field]: value }));
      expect(Reflect.get(ours.decode(bytes), field)).toBe(Reflect.get(theirs.deserialize(bytes), field));
    }),
    { seed: 1, numRuns: 2_000 },
  );
});

it('passes large bytes on as parts of their own, at any depth', () => {
  const sizes = fc.array(fc.constantFrom(0, 100, 16_383, 16_384, 2 ** 21), { maxLength: 4 });
  const { theirs, ours } = codecs('DispatcherMessage');
  fc.assert(
    fc.property(sizes, (lengths) => {
      const views = lengths.map((length, at) => Buffer.alloc(length, at + 1));
      const message = { assignments: { changes: views.map((view) => ({ update: { view } })), more: true } };
      const parts = ours.encodeParts(message);
      expect(Buffer.concat(parts).equals(theirs.serialize(message))).toBe(true);
      expect(views.map((view) => parts.includes(view))).toEqual(lengths.map((length) => length >= 16_384));
    }),
    { seed: 1, numRuns: 30 },
  );
});

it('keeps only the last member of a union', () => {
  const change = messages.message('StoreChange');
  const none = { create: undefined, update: undefined, remove: undefined };
  const remove = change.encode({ ...none, remove: { table: 'STORE_TABLE_TASK', id: 'a' } });
  const create = Buffer.of(0x0a, 0);
  expect(change.decode(Buffer.concat([remove, create]))).toEqual({ variant: 'create', create: {} });
});

it('skips a known field that comes with another wire type', () => {
  expect(messages.message('RemovedObject').decode(Buffer.of(0x10, 7)).id).toBe('');
});

it('takes an entry of a map without a value for one with an empty value', () => {
  const { filters } = messages.message('ListRequest').decode(Buffer.of(0x0a, 3, 0x0a, 1, 0x61));
  expect(filters).toStrictEqual({ a: { values: [] } });
});
