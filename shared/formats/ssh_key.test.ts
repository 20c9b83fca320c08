import { generateKeyPairSync } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { keyLine, PRIVATE_KEY, publicKey } from '../../test/support/ssh_keys.ts';
import { readSshKey, readSshKeys } from './ssh_key.ts';

const EXPONENT = Buffer.from([1, 0, 1]);
const KEY = publicKey(1);
const modulus = (bits: number) => Buffer.concat([Buffer.of(0), Buffer.alloc(bits / 8, 0xc5)]);

function point(bits: number): Buffer {
  const { x = '', y = '' } = generateKeyPairSync('ec', { namedCurve: `P-${bits}` }).publicKey.export({
    format: 'jwk',
  });
  return Buffer.concat([Buffer.of(4), Buffer.from(x, 'base64url'), Buffer.from(y, 'base64url')]);
}

it.each([
  ['Ed25519', KEY],
  ['RSA', keyLine('ssh-rsa', EXPONENT, modulus(2048))],
  ...[256, 384, 521].map((bits) => [
    `P-${bits}`,
    keyLine(`ecdsa-sha2-nistp${bits}`, `nistp${bits}`, point(bits)),
  ]),
  ['a token with Ed25519', keyLine('sk-ssh-ed25519@openssh.com', Buffer.alloc(32), 'ssh:')],
  ['a token with ECDSA', keyLine('sk-ecdsa-sha2-nistp256@openssh.com', 'nistp256', point(256), 'ssh:')],
])('reads %s, and drops the comment', (_what, key) => {
  expect(readSshKey(` ${key}\t"ana" at home `)).toEqual({ key });
});

it('refuses two keys on one line', () => {
  expect(readSshKey(`${KEY} ana@home${publicKey(2)} bo`)).toEqual({
    problem: expect.stringContaining('two keys'),
  });
});

const block = (key: string, width: number) =>
  [
    '---- BEGIN SSH2 PUBLIC KEY ----',
    'Comment: "a header that goes \\',
    'on"',
    ...(key.split(' ')[1]?.match(new RegExp(`.{1,${width}}`, 'g')) ?? []),
    '---- END SSH2 PUBLIC KEY ----',
  ].join('\r\n');

it('reads blocks of RFC 4716 among lines, whatever their width', async () => {
  const rsa = keyLine('ssh-rsa', EXPONENT, modulus(2048));
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 72 }), (width) => {
      const keys = readSshKeys(`# team\r\n${block(rsa, width)}\r\n\r\n${KEY} ana\r\n${block(KEY, width)}`);
      expect(keys).toMatchObject([{ line: 2, key: rsa }, { key: KEY }, { key: KEY }]);
    }),
    { seed: 1 },
  );
});

it.each([
  ['is cut short', block(KEY, 64).slice(0, -9)],
  ['is damaged', block(KEY.slice(0, -8), 64)],
])('refuses a block that %s', (problem, text) => {
  expect(readSshKeys(text)).toEqual([{ line: 1, problem: expect.stringContaining(problem) }]);
});

it.each([
  ['is a private key', '---- BEGIN SSH2 ENCRYPTED PRIVATE KEY ----'],
  ['the form SSH2', '— BEGIN SSH2 PUBLIC KEY —'],
  ['the form PEM', '-----BEGIN PUBLIC KEY-----'],
  ['has quotes', `"${KEY} ana"`],
  ['is a private key', PRIVATE_KEY],
  ['has options', `command="sh" ${KEY}`],
  ['is not one line', `${KEY}\n${KEY}`],
  ['is not one line', `${KEY} x\r${KEY}`],
  ['is a certificate', keyLine('ssh-ed25519-cert-v01@openssh.com', 'x')],
  ['is no public key', keyLine('ssh-dss', 'p', 'q', 'g', 'y')],
  ['of 1024 bits', keyLine('ssh-rsa', EXPONENT, modulus(1024))],
  ['is damaged', KEY.slice(0, -4)],
  ['is damaged', `${KEY}",command="sh`],
  ['is damaged', KEY.replace('ssh-ed25519', 'ssh-rsa')],
  ['is damaged', keyLine('ssh-ed25519', Buffer.alloc(32), 'more')],
  ['is damaged', keyLine('ssh-rsa', Buffer.from([0, 1, 0, 1]), modulus(2048))],
])('says of a line that it %s', (problem, line) => {
  expect(readSshKey(line)).toEqual({ problem: expect.stringContaining(problem) });
});

it('whatever is put into a line, a key is a type and base64 alone', async () => {
  await fc.assert(
    fc.property(
      fc.nat(KEY.length),
      fc.nat(4),
      fc.string({ unit: fc.constantFrom(...'aA0+/=-_" ,\\\t\r\n\0é'), maxLength: 4 }),
      (at, cut, text) => {
        const read = readSshKey(KEY.slice(0, at) + text + KEY.slice(at + cut));
        return 'problem' in read || /^ssh-ed25519 [A-Za-z0-9+/]{68}$/.test(read.key);
      },
    ),
    { seed: 72, numRuns: 2_000 },
  );
});
