// Puts a search tree in front of a compiled system call filter (classic BPF, linux/filter.h). libseccomp compares the
// call's number with one rule after the other. When the kernel installs a filter, it runs it for every number, and that
// took 5 ms for each container. The tree gives only answers that the filter gives for all arguments. For every other
// call, the unchanged filter decides. For little-endian hosts only. Pure.

/** struct sock_filter. */
export interface Instruction {
  readonly code: number;
  /** Instructions to skip if a comparison is true, and if it is false. */
  readonly jt: number;
  readonly jf: number;
  readonly k: number;
}

export const OPCODE = {
  load: 0x20,
  and: 0x54,
  jump: 0x05,
  equal: 0x15,
  above: 0x25,
  atLeast: 0x35,
  anyBit: 0x45,
  return: 0x06,
} as const;
/** Offsets in struct seccomp_data. */
export const FIELD = { number: 0, architecture: 4 } as const;
/** The AUDIT_ARCH_* values of linux/audit.h for which the kernel runs a new filter: its own, and that of 32-bit programs. */
const ARCHITECTURES: Readonly<Record<string, readonly number[]>> = {
  x64: [0xc000_003e, 0x4000_0003],
  arm64: [0xc000_00b7, 0x4000_0028],
};
/** Linux has fewer calls. Higher numbers go to the filter. */
const NUMBERS = 512;
const INSTRUCTION_BYTES = 8;
/** BPF_MAXINSNS. */
const INSTRUCTIONS_MAX = 4096;
/** A comparison skips at most so many instructions. */
const SKIP_MAX = 255;

/** Numbers from `first` up to the next range. Without an answer, the filter must decide. */
interface Range {
  readonly first: number;
  readonly answer: number | undefined;
}

/** An instruction, or a jump to the start of the filter. */
type Step = Instruction | 'filter';

/** Returns an equivalent filter. @param processor as in `process.arch` */
export function indexedFilter(compiled: Buffer, processor: string): Buffer {
  const filter = decodeFilter(compiled);
  // A filter that begins otherwise would see what the tree left in the accumulator.
  if (compiled.length % INSTRUCTION_BYTES !== 0 || filter[0]?.code !== OPCODE.load) {
    return compiled;
  }
  const steps = (ARCHITECTURES[processor] ?? []).flatMap((architecture): Step[] => {
    const tree = [instruction(OPCODE.load, FIELD.number), ...treeOf(rangesOf(filter, architecture))];
    return [
      instruction(OPCODE.load, FIELD.architecture),
      instruction(OPCODE.equal, architecture, 1, 0),
      instruction(OPCODE.jump, tree.length),
      ...tree,
    ];
  });
  const index = steps.map((step, at) =>
    step === 'filter' ? instruction(OPCODE.jump, steps.length - at - 1) : step,
  );
  return index.length + filter.length > INSTRUCTIONS_MAX
    ? compiled
    : Buffer.concat([encodeFilter(index), compiled]);
}

function rangesOf(filter: readonly Instruction[], architecture: number): Range[] {
  const ranges: Range[] = [];
  for (let first = 0; first <= NUMBERS; first += 1) {
    const answer = first < NUMBERS ? runFilter(filter, [first, architecture]) : undefined;
    if (first === 0 || answer !== ranges.at(-1)?.answer) {
      ranges.push({ first, answer });
    }
  }
  return ranges;
}

function treeOf(ranges: readonly Range[]): Step[] {
  const middle = ranges.length >> 1;
  const { first = 0, answer } = ranges[middle] ?? {};
  if (middle === 0) {
    return [answer === undefined ? 'filter' : instruction(OPCODE.return, answer)];
  }
  const lower = treeOf(ranges.slice(0, middle));
  const fork =
    lower.length <= SKIP_MAX
      ? [instruction(OPCODE.atLeast, first, lower.length, 0)]
      : [instruction(OPCODE.atLeast, first, 0, 1), instruction(OPCODE.jump, lower.length)];
  return [...fork, ...lower, ...treeOf(ranges.slice(middle))];
}

/**
 * The filter's answer. Undefined if it needs more of the call, or uses an instruction that is unknown here.
 * @param call the first words of struct seccomp_data
 */
export function runFilter(filter: readonly Instruction[], call: readonly number[]): number | undefined {
  let value: number | undefined = 0;
  // All jumps lead forward.
  for (let at = 0; at < filter.length && value !== undefined; at += 1) {
    const { code, jt, jf, k } = filter[at] as Instruction;
    switch (code) {
      case OPCODE.return:
        return k;
      case OPCODE.load:
        value = call[k / 4];
        break;
      case OPCODE.and:
        value = (value & k) >>> 0;
        break;
      case OPCODE.jump:
        at += k;
        break;
      case OPCODE.equal:
        at += value === k ? jt : jf;
        break;
      case OPCODE.above:
        at += value > k ? jt : jf;
        break;
      case OPCODE.atLeast:
        at += value >= k ? jt : jf;
        break;
      case OPCODE.anyBit:
        at += (value & k) !== 0 ? jt : jf;
        break;
      default:
        return undefined;
    }
  }
  return undefined;
}

function instruction(code: number, k: number, jt = 0, jf = 0): Instruction {
  return { code, jt, jf, k };
}

export function decodeFilter(bytes: Buffer): Instruction[] {
  return Array.from({ length: Math.floor(bytes.length / INSTRUCTION_BYTES) }, (_, index) => {
    const at = index * INSTRUCTION_BYTES;
    return instruction(
      bytes.readUInt16LE(at),
      bytes.readUInt32LE(at + 4),
      bytes.readUInt8(at + 2),
      bytes.readUInt8(at + 3),
    );
  });
}

export function encodeFilter(filter: readonly Instruction[]): Buffer {
  const bytes = Buffer.alloc(filter.length * INSTRUCTION_BYTES);
  filter.forEach(({ code, jt, jf, k }, index) => {
    const at = index * INSTRUCTION_BYTES;
    bytes.writeUInt16LE(code, at);
    bytes.writeUInt8(jt, at + 2);
    bytes.writeUInt8(jf, at + 3);
    bytes.writeUInt32LE(k, at + 4);
  });
  return bytes;
}
