// Reads public keys of ssh, as `.pub` files have them. No problem quotes its input, which may be a private key. Pure.
import { typedLines } from './typed_text.ts';

export type ReadKey = { readonly key: string } | { readonly problem: string };

/** An RSA key of the largest size has 2,800 characters. */
const MAX_LINE_LENGTH = 8_192;
const RSA_BITS = { min: 2_048, max: 16_384 };
const ED25519_BYTES = 32;
const BLOCK = { begin: '---- BEGIN SSH2 PUBLIC KEY ----', end: '---- END SSH2 PUBLIC KEY ----' };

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
  return /PRIVATE KEY ?-|PuTTY-User-Key-File/.test(text);
}

/** A line of the file, from 1, and the key that begins there. */
export type KeyInFile = ReadKey & { readonly line: number };

/** Reads lines of OpenSSH, and the blocks of RFC 4716, as PuTTYgen saves them. Empty lines and comments do not count. */
export function readSshKeys(text: string): readonly KeyInFile[] {
  const lines = typedLines(text).map((line) => line.trim());
  const keys: KeyInFile[] = [];
  for (let at = 0; at < lines.length; at += 1) {
    const line = lines[at] ?? '';
    if (line.replaceAll('\u00a0', ' ') === BLOCK.begin) {
      const end = lines.indexOf(BLOCK.end, at);
      if (end < 0) {
        return [...keys, { line: at + 1, problem: 'begins a key that is cut short: copy the whole file' }];
      }
      keys.push({ line: at + 1, ...readBlock(lines.slice(at + 1, end)) });
      at = end;
    } else if (line !== '' && !line.startsWith('#')) {
      keys.push({ line: at + 1, ...readSshKey(line) });
    }
  }
  return keys;
}

/** Headers have a colon, and a backslash continues them. The other lines are the key's bytes, which begin with its type. */
function readBlock(lines: readonly string[]): ReadKey {
  const unfolded = lines.join('\n').replaceAll('\\\n', '').split('\n');
  const base64 = unfolded.filter((line) => !line.includes(':')).join('');
  const type = typeIn(base64);
  return type === undefined
    ? { problem: 'begins a key that is damaged: copy the whole file' }
    : readSshKey(`${type} ${base64}`);
}

/** The key is its type and its base64, without the comment. A problem continues a sentence about the line. */
export function readSshKey(line: string): ReadKey {
  if (isPrivateKey(line)) {
    return { problem: PRIVATE_KEY_PROBLEM };
  }
  if (line.length > MAX_LINE_LENGTH || /[\n\r\0]/.test(line)) {
    return { problem: 'is not one line of a .pub file' };
  }
  const words = line.trim().split(/[ \t\u00a0]+/);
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
  // `cat` joins two files so if the first lacks its last line break.
  if (words.slice(2).some((word) => FIELDS.has(typeIn(word) ?? ''))) {
    return { problem: 'has two keys: give each a line of its own' };
  }
  const bits = type === 'ssh-rsa' ? bitsOf(fields[1] ?? Buffer.alloc(0)) : RSA_BITS.min;
  if (bits < RSA_BITS.min || bits > RSA_BITS.max) {
    return { problem: `is an RSA key of ${bits} bits: it needs ${RSA_BITS.min} to ${RSA_BITS.max}` };
  }
  return { key: `${type} ${base64}` };
}

function typeIn(base64: string): string | undefined {
  return fieldsOf(Buffer.from(base64, 'base64'))[0]?.toString('latin1');
}

function typeProblem(words: readonly string[]): string {
  if (FIELDS.has(words[0]?.replace(/^["'“]/, '') ?? '')) {
    return 'has quotes around the key: remove them';
  }
  if (words.some((word) => FIELDS.has(word))) {
    return 'has options before the key: remove them, because skein sets its own';
  }
  if (words.some((word) => word.includes('SSH2')) || words[0] === '----') {
    return 'is a changed first or last line of a key in the form SSH2: copy the whole file';
  }
  if (/^-----BEGIN (?:RSA )?PUBLIC KEY-----$/.test(words.join(' '))) {
    return 'is a key in the form PEM: give the .pub file, which `ssh-keygen -y -f PRIVATE-KEY` prints';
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
