// A filter's search tree answers every call as the filter does, and is short.
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeFilter, encodeFilter, FIELD, type Instruction, OPCODE } from './filter_code.ts';
import { filterTree, shortestFilter } from './filter_tree.ts';

const X86_64 = 0xc000_003e;
const I386 = 0x4000_0003;
const ALLOW = 0x7fff_0000;
const DENY = 0x0005_0001;
const KILL = 0;
/** Offset of the first argument's lower half. */
const ARGUMENT = 16;

const op = (code: number, k: number, jt = 0, jf = 0): Instruction => ({ code, jt, jf, k });
const treeOf = (filter: readonly Instruction[]) => decodeFilter(filterTree(filter)) ?? [];
const callOf = (number: number, architecture: number, argument: number) => [
  number,
  architecture,
  0,
  0,
  argument,
];

/** Runs a filter as the kernel does. @param call the first words of struct seccomp_data */
function runFilter(filter: readonly Instruction[], call: readonly number[]): number {
  let value = 0;
  for (let at = 0; ; at += 1) {
    const { code, jt, jf, k } = filter[at] ?? expect.fail('the filter ends without an answer');
    const comparisons: Record<number, boolean> = {
      [OPCODE.equal]: value === k,
      [OPCODE.above]: value > k,
      [OPCODE.atLeast]: value >= k,
      [OPCODE.anyBit]: (value & k) !== 0,
    };
    if (code === OPCODE.return) {
      return k;
    } else if (code === OPCODE.load) {
      value = call[k / 4] ?? 0;
    } else if (code === OPCODE.and) {
      value = (value & k) >>> 0;
    } else {
      at += code === OPCODE.jump ? k : comparisons[code] ? jt : jf;
    }
  }
}

/** As libseccomp writes it. Call 56 is allowed only without the bit 0x100 in its first argument. */
function listOf(allowed: readonly number[]): Instruction[] {
  return [
    op(OPCODE.load, FIELD.architecture),
    op(OPCODE.equal, X86_64, 1, 0),
    op(OPCODE.return, KILL),
    op(OPCODE.load, FIELD.number),
    ...allowed.flatMap((number) => [op(OPCODE.equal, number, 0, 1), op(OPCODE.return, ALLOW)]),
    op(OPCODE.equal, 56, 0, 4),
    op(OPCODE.load, ARGUMENT),
    op(OPCODE.and, 0x100),
    op(OPCODE.equal, 0, 0, 1),
    op(OPCODE.return, ALLOW),
    op(OPCODE.return, DENY),
  ];
}

describe('the search tree of a filter', () => {
  /** So many ranges that a comparison cannot skip half of the tree. */
  const even = Array.from({ length: 400 }, (_, index) => 2 * index).filter((number) => number !== 56);

  it.each([
    ['an allowed call', callOf(498, X86_64, 0), ALLOW],
    ['another call', callOf(3, X86_64, 0), DENY],
    ['a call that meets its condition', callOf(56, X86_64, 0xff), ALLOW],
    ['a call that does not', callOf(56, X86_64, 0x1ff), DENY],
    ['a call of x32', callOf(0x4000_0002, X86_64, 0), DENY],
    ['a call of another architecture', callOf(2, I386, 0), KILL],
  ])('answers %s', (_, call, answer) => {
    expect(runFilter(listOf(even), call)).toBe(answer);
    expect(runFilter(treeOf(listOf(even)), call)).toBe(answer);
  });

  it('reaches its answers also from far away', () => {
    const tree = treeOf(listOf(even));
    const numbers = Array.from({ length: 1_000 }, (_, number) => number);
    expect(numbers.filter((number) => runFilter(tree, callOf(number, X86_64, 0x100)) === ALLOW)).toEqual(
      even,
    );
  });

  it('has one comparison for a row of calls with the same answer', () => {
    const row = Array.from({ length: 300 }, (_, index) => 100 + index);
    expect(decodeFilter(shortestFilter(encodeFilter(listOf(row))))?.length).toBeLessThan(20);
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
        expect(answers(treeOf(filter))).toEqual(answers(filter));
      }),
      { numRuns: 500, seed: 19 },
    );
  });

  it.each([
    ['has an unknown instruction', [op(OPCODE.load, 0), op(0x07, 0), ...listOf(even)]],
    ['does not begin with a load', [op(OPCODE.equal, 0), ...listOf(even)]],
    ['jumps beyond its end', [...listOf(even), op(OPCODE.jump, 0)]],
    [
      'is shorter',
      [op(OPCODE.load, 0), op(OPCODE.equal, 5, 1), op(OPCODE.return, ALLOW), op(OPCODE.return, DENY)],
    ],
  ])('is not used if the filter %s', (_, filter) => {
    const compiled = encodeFilter(filter);
    expect(shortestFilter(compiled)).toBe(compiled);
  });
});
