// The generated descriptor says the same as the .proto files, and damaged bytes are refused.
import { isUtf8 } from 'node:buffer';
import type { MessageTypeDefinition } from '@grpc/proto-loader';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { randomMessage } from '../../test/fuzz/random_message.ts';
import { loadProtos } from '../../test/support/proto_descriptions.ts';
import { seededRandom } from '../random.ts';
import { MESSAGES } from './generated/descriptor.ts';
import { messages } from './messages.ts';

const protos = loadProtos();
const NAMES = Object.keys(MESSAGES);

function codecs(name: string) {
  const theirs = protos.definitions[`skein.v1.${name}`] as MessageTypeDefinition<object, object>;
  const ours = messages.message(name as 'Empty');
  return { theirs, ours };
}

/** proto-loader has protobufjs 7, as the earlier releases. It marks each optional field that is set by `_field`. */
function withoutMarks(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) {
    return value;
  }
  if (Array.isArray(value)) {
    return value.map(withoutMarks);
  }
  const fields = Object.entries(value).filter(([name, field]) => name !== `_${String(field)}`);
  return Object.fromEntries(fields.map(([name, field]) => [name, withoutMarks(field)]));
}

function expectSame(name: string, bytes: Buffer): void {
  const { theirs, ours } = codecs(name);
  const read = theirs.deserialize(bytes);
  expect(ours.decode(bytes), name).toStrictEqual(withoutMarks(read));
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

  it('with damaged bytes is read, or refused as malformed', async () => {
    const damage = fc.tuple(fc.constantFrom(...NAMES), fc.nat(), fc.nat(255), fc.boolean());
    await fc.assert(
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

it.each([
  ['at the end', 'RemovedObject', [0x12, 3, 0x61, 0x62]],
  ['in a nested message', 'StoreChange', [0x1a, 4, 0x12, 3, 0x61, 0x62]],
  ['that reaches beyond its nested message', 'StoreChange', [0x1a, 4, 0x12, 3, 0x61, 0x62, 0x78, 0]],
] as const)('refuses a cut-off text %s', (_, name, bytes) => {
  expect(() => messages.message(name).decode(Uint8Array.from(bytes))).toThrow(`${name} is cut off`);
});

it('reads half of a surrogate pair, as earlier releases wrote it, with replacement marks', () => {
  const { theirs } = codecs('RemovedObject');
  const bytes = theirs.serialize({ id: 'a\ud800b' });
  expect(isUtf8(bytes)).toBe(false);
  expect(messages.message('RemovedObject').decode(bytes).id).toBe('a\ufffd\ufffd\ufffdb');
});

it("writes the store's provisional versions, which are negative, as zero", () => {
  const meta = messages.message('Meta');
  expect(meta.decode(meta.encodeSome({ version: -3 })).version).toBe(0);
});
