// Rewrites a compiled system call filter as a search tree. libseccomp compares the call's number with one rule after the
// other. For each container, the kernel translates every instruction and then runs the filter for every number. That takes
// 6 ms with the list of rules. The tree gives the same answers with a third of the instructions. Pure.
import { Assembler, decodeFilter, FIELD, type Instruction, type Label, OPCODE } from './filter_code.ts';

const WORD_MAX = 0xffff_ffff;

/** A value for each of the two fields that the tree sorts calls by. */
type Call = Record<keyof typeof FIELD, number>;

/** Values of one field, from `first` up to the next range. */
interface Range {
  readonly first: number;
  readonly target: Label;
}

/** Returns an equivalent filter. That is the same one if it has unknown instructions, or if the tree would be no shorter. */
export function shortestFilter(compiled: Buffer): Buffer {
  const filter = decodeFilter(compiled);
  const tree = filter === undefined ? compiled : filterTree(filter);
  return tree.length < compiled.length ? tree : compiled;
}

/** @param filter from `decodeFilter` */
export function filterTree(filter: readonly Instruction[]): Buffer {
  const code = new Assembler(filter);
  const architectures: Range[] = [];
  for (let architecture = 0; architecture <= WORD_MAX; ) {
    const numbers: Range[] = [];
    let lastArchitecture = WORD_MAX;
    for (let number = 0; number <= WORD_MAX; ) {
      const { rest, last } = follow(filter, { number, architecture });
      numbers.push({ first: number, target: code.copy(rest) });
      lastArchitecture = Math.min(lastArchitecture, last.architecture);
      number = last.number + 1;
    }
    architectures.push({ first: architecture, target: search(code, FIELD.number, numbers) });
    architecture = lastArchitecture + 1;
  }
  return code.bytesFrom(search(code, FIELD.architecture, architectures));
}

/**
 * Runs the filter while it only compares the two fields.
 * @returns `rest`: the index of a return or a load, where the filter goes on. `last`: calls up to it take the same way.
 */
function follow(filter: readonly Instruction[], call: Call): { readonly rest: number; readonly last: Call } {
  const last = { number: WORD_MAX, architecture: WORD_MAX };
  let field: keyof Call = 'number';
  let loadedAt = 0;
  // All jumps lead forward, and the last instruction returns.
  for (let at = 0; ; at += 1) {
    const { code, jt, jf, k } = filter[at] as Instruction;
    if (code === OPCODE.load && (k === FIELD.number || k === FIELD.architecture)) {
      field = k === FIELD.number ? 'number' : 'architecture';
      loadedAt = at;
    } else if (code === OPCODE.load || code === OPCODE.return) {
      return { rest: at, last };
    } else if (code === OPCODE.and || code === OPCODE.anyBit) {
      return { rest: loadedAt, last };
    } else if (code === OPCODE.jump) {
      at += k;
    } else {
      const value = call[field];
      last[field] = Math.min(last[field], value > k ? WORD_MAX : Math.max(value, k - 1));
      const holds = value === k ? code !== OPCODE.above : value > k && code !== OPCODE.equal;
      at += holds ? jt : jf;
    }
  }
}

function search(code: Assembler, field: number, ranges: readonly Range[]): Label {
  const joined = ranges.filter(({ target }, at) => target !== ranges[at - 1]?.target);
  const tree = treeOf(code, joined);
  return joined.length === 1 ? tree : code.step(OPCODE.load, field, tree);
}

function treeOf(code: Assembler, ranges: readonly Range[]): Label {
  const middle = ranges.length >> 1;
  const { first, target } = ranges[middle] as Range;
  if (middle === 0) {
    return target;
  }
  const upper = treeOf(code, ranges.slice(middle));
  return code.branch(OPCODE.atLeast, first, upper, treeOf(code, ranges.slice(0, middle)));
}
