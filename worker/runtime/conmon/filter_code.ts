// Reads and writes the instructions of a system call filter (classic BPF, linux/filter.h). Knows only those that libseccomp
// uses, in the byte order of little-endian hosts. Pure.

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

const KNOWN: ReadonlySet<number> = new Set(Object.values(OPCODE));
const INSTRUCTION_BYTES = 8;
/** BPF_MAXINSNS. */
const INSTRUCTIONS_MAX = 4096;
/** A comparison skips at most so many instructions. */
const SKIP_MAX = 255;

/** Undefined unless the filter loads before it compares, has only known instructions, and returns on every way. */
export function decodeFilter(bytes: Buffer): readonly Instruction[] | undefined {
  const length = bytes.length / INSTRUCTION_BYTES;
  if (!Number.isInteger(length) || length > INSTRUCTIONS_MAX) {
    return undefined;
  }
  const filter = Array.from({ length }, (_, index) => {
    const at = index * INSTRUCTION_BYTES;
    const [jt, jf] = [bytes.readUInt8(at + 2), bytes.readUInt8(at + 3)];
    return { code: bytes.readUInt16LE(at), jt, jf, k: bytes.readUInt32LE(at + 4) };
  });
  const isSound = ({ code, jt, jf, k }: Instruction, at: number): boolean =>
    code === OPCODE.return ||
    (KNOWN.has(code) && at + 1 + (code === OPCODE.jump ? k : Math.max(jt, jf)) < length);
  const first = filter[0]?.code;
  return (first === OPCODE.load || first === OPCODE.return) && filter.every(isSound) ? filter : undefined;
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

/** The place of an instruction, counted from the end of the new filter. */
export type Label = number;

/** Writes a filter from its end to its start, because all jumps lead forward. */
export class Assembler {
  private readonly source: readonly Instruction[];
  private readonly written: Instruction[] = [];
  /** By the index in the source. */
  private readonly copies = new Map<number, Label>();
  /** The nearest jump to each label that was out of reach. */
  private readonly bridges = new Map<Label, Label>();

  constructor(source: readonly Instruction[]) {
    this.source = source;
  }

  /** Copies all that the source can reach from this index, unless it is copied already. */
  copy(start: number): Label {
    const missing = new Set(this.copies.has(start) ? [] : [start]);
    for (const at of missing) {
      for (const next of this.successors(at).filter((one) => !this.copies.has(one))) {
        missing.add(next);
      }
    }
    for (const at of [...missing].sort((one, other) => other - one)) {
      this.copies.set(at, this.copyOne(at));
    }
    return this.copies.get(start) as Label;
  }

  /** Writes an instruction that does not jump. */
  step(code: number, k: number, next: Label): Label {
    this.reach(next, 0);
    return this.write(code, k);
  }

  branch(code: number, k: number, ifTrue: Label, ifFalse: Label): Label {
    // The second bridge comes between the comparison and the first one.
    const [first, second] = [this.reach(ifTrue, SKIP_MAX - 1), this.reach(ifFalse, SKIP_MAX)];
    return this.write(code, k, this.distance(first), this.distance(second));
  }

  bytesFrom(start: Label): Buffer {
    return encodeFilter(this.written.slice(0, start + 1).reverse());
  }

  private successors(at: number): readonly number[] {
    const { code, jt, jf, k } = this.source[at] as Instruction;
    switch (code) {
      case OPCODE.return:
        return [];
      case OPCODE.load:
      case OPCODE.and:
        return [at + 1];
      case OPCODE.jump:
        return [at + 1 + k];
      default:
        return [at + 1 + jt, at + 1 + jf];
    }
  }

  private copyOne(at: number): Label {
    const { code, k } = this.source[at] as Instruction;
    const [next, otherwise] = this.successors(at).map((one) => this.copies.get(one));
    if (next === undefined) {
      const same = this.written.findIndex((one) => one.code === code && one.k === k);
      return same >= 0 ? same : this.write(code, k);
    }
    if (otherwise !== undefined) {
      return this.branch(code, k, next, otherwise);
    }
    return code === OPCODE.jump ? next : this.step(code, k, next);
  }

  /** The label itself, or a jump to it that is near enough. */
  private reach(label: Label, distanceMax: number): Label {
    if (this.distance(this.bridges.get(label) ?? label) > distanceMax) {
      this.bridges.set(label, this.write(OPCODE.jump, this.distance(label)));
    }
    return this.bridges.get(label) ?? label;
  }

  /** How many instructions the next written one must skip to get there. */
  private distance(label: Label): number {
    return this.written.length - 1 - label;
  }

  private write(code: number, k: number, jt = 0, jf = 0): Label {
    return this.written.push({ code, jt, jf, k }) - 1;
  }
}
