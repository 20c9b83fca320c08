// A filter with its search tree answers every call as it did without, and needs few steps for a call without conditions.
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  FIELD,
  type Instruction,
  OPCODE,
  decodeFilter,
  encodeFilter,
  indexedFilter,
  runFilter,
} from './filter_index.ts';

const X86_64 = 0xc000_003e;
const I386 = 0x4000_0003;
const ALLOW = 0x7fff_0000;
const DENY = 0x0005_0001;
const KILL = 0;
/** Offset of the first argument's lower half. */
const ARGUMENT = 16;

const op = (code: number, k: number, jt = 0, jf = 0): Instruction => ({ code, jt, jf, k });
const indexed = (filter: readonly Instruction[]) => decodeFilter(indexedFilter(encodeFilter(filter), 'x64'));
const callOf = (number: number, architecture: number, argument: number) => [
  number,
  architecture,
  0,
  0,
  argument,
];

/** As libseccomp writes it. Call 56 is allowed only without the bit 0x100 in its first argument. */
function listOf(allowed: readonly number[]): Instruction[] {
  return [
    ...[op(OPCODE.load, FIELD.architecture), op(OPCODE.equal, X86_64, 1, 0), op(OPCODE.return, KILL)],
    op(OPCODE.load, FIELD.number),
    ...allowed.flatMap((number) => [op(OPCODE.equal, number, 0, 1), op(OPCODE.return, ALLOW)]),
    ...[
      op(OPCODE.equal, 56, 0, 4),
      op(OPCODE.load, ARGUMENT),
      op(OPCODE.and, 0x100),
      op(OPCODE.equal, 0, 0, 1),
    ],
    ...[op(OPCODE.return, ALLOW), op(OPCODE.return, DENY)],
  ];
}

describe('a filter with a search tree', () => {
  /** So many ranges that a comparison cannot skip half of the tree. */
  const even = Array.from({ length: 250 }, (_, index) => 2 * index).filter((number) => number !== 56);

  it.each([
    ['an allowed call', callOf(498, X86_64, 0), ALLOW],
    ['another call', callOf(3, X86_64, 0), DENY],
    ['a call that meets its condition', callOf(56, X86_64, 0xff), ALLOW],
    ['a call that does not', callOf(56, X86_64, 0x1ff), DENY],
    ['a call of x32', callOf(0x4000_0002, X86_64, 0), DENY],
    ['a call of another architecture', callOf(2, I386, 0), KILL],
  ])('answers %s', (_, call, answer) => {
    expect(runFilter(listOf(even), call)).toBe(answer);
    expect(runFilter(indexed(listOf(even)), call)).toBe(answer);
  });

  it('needs the filter only for calls with conditions', () => {
    const filter = listOf(even);
    const tree = indexed(filter).slice(0, -filter.length);
    const numbers = Array.from({ length: 512 }, (_, number) => number);
    expect(numbers.filter((number) => runFilter(tree, callOf(number, X86_64, 0)) === undefined)).toEqual([
      56,
    ]);
  });

  it('gives the answers of any filter', () => {
    const word = fc.oneof(fc.nat(12), fc.constantFrom(511, 512, 0x4000_0001, 0xffff_ffff, X86_64, I386));
    const comparison = fc.constantFrom(OPCODE.equal, OPCODE.above, OPCODE.atLeast, OPCODE.anyBit);
    const any = fc.oneof(
      { arbitrary: fc.record({ code: comparison, k: word, jt: fc.nat(3), jf: fc.nat(3) }), weight: 6 },
      fc.constantFrom(FIELD.number, FIELD.architecture, ARGUMENT).map((k) => op(OPCODE.load, k)),
      word.map((k) => op(OPCODE.and, k)),
      fc.nat(3).map((k) => op(OPCODE.jump, k)),
      fc.nat(9).map((k) => op(OPCODE.return, k)),
    );
    const ends = [10, 11, 12, 13].map((k) => op(OPCODE.return, k));
    const calls = fc.array(fc.tuple(word, fc.constantFrom(X86_64, I386, 7), word), {
      minLength: 30,
      maxLength: 30,
    });
    fc.assert(
      fc.property(fc.array(any, { maxLength: 20 }), calls, (middle, tried) => {
        const filter = [op(OPCODE.load, FIELD.number), ...middle, ...ends];
        const answers = (one: readonly Instruction[]) => tried.map((call) => runFilter(one, callOf(...call)));
        expect(answers(indexed(filter))).toEqual(answers(filter));
      }),
      { numRuns: 500, seed: 19 },
    );
  });

  it.each([
    [
      'would get too long',
      [...listOf(even), ...Array.from({ length: 3_000 }, () => op(OPCODE.return, KILL))],
    ],
    [
      'does not begin with a load',
      [op(OPCODE.equal, 0, 0, 1), op(OPCODE.return, ALLOW), op(OPCODE.return, KILL)],
    ],
  ])('is left alone if it %s', (_, filter) => {
    expect(indexed(filter)).toEqual(filter);
  });
});
