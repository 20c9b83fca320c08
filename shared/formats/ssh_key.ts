// Reads a public key of ssh, as a line of a `.pub` file has it. No problem quotes its input, which may be a private key. Pure.

export type ReadKey = { readonly key: string } | { readonly problem: string };

/** An RSA key of the largest size has 2,800 characters. */
const MAX_LINE_LENGTH = 8_192;
const RSA_BITS = { min: 2_048, max: 16_384 };
const ED25519_BYTES = 32;

type Check = (field: Buffer) => boolean;

const ed25519: Check = (field) => field.length === ED25519_BYTES;
/** The shortest form only, so that one key has one text. */
const positiveNumber: Check = ([first = 0, second = 0]) => (first === 0 ? second >= 0x80 : first < 0x80);
const application: Check = (field) => field.length > 0 && !field.includes(0);

function curve(bits: number): readonly Check[] {
  return [
    (field) => field.toString('latin1') === `nistp${bits}`,
    (field) => field[0] === 4 && field.length === 1 + 2 * Math.ceil(bits / 8),
  ];
}

/** The fields that follow the type in a key's bytes: RFC 4253, 5656 and 8709, and OpenSSH's PROTOCOL.u2f. */
const FIELDS: ReadonlyMap<string, readonly Check[]> = new Map([
  ['ssh-ed25519', [ed25519]],
  ['ssh-rsa', [positiveNumber, positiveNumber]],
  ['ecdsa-sha2-nistp256', curve(256)],
  ['ecdsa-sha2-nistp384', curve(384)],
  ['ecdsa-sha2-nistp521', curve(521)],
  ['sk-ssh-ed25519@openssh.com', [ed25519, application]],
  ['sk-ecdsa-sha2-nistp256@openssh.com', [...curve(256), application]],
]);

export const PRIVATE_KEY_PROBLEM = 'is a private key: keep it secret, and give the file that ends in .pub';

export function isPrivateKey(text: string): boolean {
  return /PRIVATE KEY-|PuTTY-User-Key-File/.test(text);
}

/** The key is its type and its base64, without the comment. A problem continues a sentence about the line. */
export function readSshKey(line: string): ReadKey {
  if (isPrivateKey(line)) {
    return { problem: PRIVATE_KEY_PROBLEM };
  }
  if (line.length > MAX_LINE_LENGTH || /[\n\r\0]/.test(line)) {
    return { problem: 'is not one line of a .pub file' };
  }
  const words = line.trim().split(/[ \t]+/);
  const [type = '', base64 = ''] = words;
  const checks = FIELDS.get(type);
  if (checks === undefined) {
    return { problem: typeProblem(words) };
  }
  const bytes = Buffer.from(base64, 'base64');
  const [name, ...fields] = bytes.toString('base64') === base64 ? fieldsOf(bytes) : [];
  const isWhole = fields.length === checks.length && fields.every((field, at) => checks[at]?.(field));
  if (name?.toString('latin1') !== type || !isWhole) {
    return { problem: 'is damaged or cut short: copy the whole line of the .pub file' };
  }
  const bits = type === 'ssh-rsa' ? bitsOf(fields[1] ?? Buffer.alloc(0)) : RSA_BITS.min;
  if (bits < RSA_BITS.min || bits > RSA_BITS.max) {
    return { problem: `is an RSA key of ${bits} bits: it needs ${RSA_BITS.min} to ${RSA_BITS.max}` };
  }
  return { key: `${type} ${base64}` };
}

function typeProblem(words: readonly string[]): string {
  if (words.some((word) => FIELDS.has(word))) {
    return 'has options before the key: remove them, because skein sets its own';
  }
  return words[0]?.endsWith('-cert-v01@openssh.com')
    ? 'is a certificate: give the public key itself'
    : 'is no public key of OpenSSH with Ed25519, ECDSA or RSA: make one with `ssh-keygen -t ed25519`';
}

/** Each field follows its length. Empty if the bytes end inside one. */
function fieldsOf(bytes: Buffer): readonly Buffer[] {
  const fields: Buffer[] = [];
  let at = 0;
  while (at + 4 <= bytes.length) {
    const end = at + 4 + bytes.readUInt32BE(at);
    fields.push(bytes.subarray(at + 4, end));
    at = end;
  }
  return at === bytes.length ? fields : [];
}

function bitsOf(number: Buffer): number {
  return (number.length - 1) * 8 + 32 - Math.clz32(number[0] ?? 0);
}
