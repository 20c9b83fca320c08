import { createPrivateKey } from 'node:crypto';
import { expect, it } from 'vitest';
import { outsideRoot, P256 } from '../../test/support/outside_ca.ts';
import { checkRootLife, readOwnRoot } from './own_root.ts';

const DAY_MS = 86_400_000;

it.each([
  ['rsa:2048', 'pkcs1'],
  ['rsa:2048', 'pkcs8'],
  [P256, 'sec1'],
  ['ec -pkeyopt ec_paramgen_curve:P-384', 'pkcs8'],
] as const)('%s as %s is read, also from Windows and from one file', async (kind, type) => {
  const { certPem, keyPem } = await outsideRoot(kind);
  const typed = createPrivateKey(keyPem).export({ type, format: 'pem' }).toString();
  const windows = (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`;
  for (const given of [
    { certPem, keyPem: typed },
    { certPem: windows(certPem), keyPem: windows(typed) },
    { certPem: typed + certPem, keyPem: certPem + typed },
  ]) {
    expect(readOwnRoot(given)).toEqual({ certPem, keyPem });
  }
});

it('a root that cannot work is refused with the reason', async () => {
  const root = await outsideRoot();
  const { certPem, keyPem } = root;
  const other = await outsideRoot();
  const locked = (type: 'sec1' | 'pkcs8') =>
    createPrivateKey(keyPem)
      .export({ type, format: 'pem', cipher: 'aes-128-cbc', passphrase: 'p' })
      .toString();
  const cases = [
    [{ certPem: '', keyPem }, 'give --ca-cert too'],
    [{ certPem: keyPem, keyPem: certPem }, 'is no certificate in PEM form'],
    [{ certPem, keyPem: certPem }, 'is no private key in PEM form'],
    [{ certPem, keyPem: other.keyPem }, 'does not belong'],
    [{ certPem, keyPem: locked('sec1') }, 'has a passphrase'],
    [{ certPem, keyPem: locked('pkcs8') }, 'has a passphrase'],
    [{ certPem, keyPem: 'k'.repeat(40_000) }, 'more than 32768 characters'],
    [{ certPem: certPem + other.certPem, keyPem }, 'not a chain'],
    [await outsideRoot('rsa:1024'), 'at least 2048 bits'],
    [await outsideRoot('ed25519'), 'or P-256'],
    [await outsideRoot(P256, '-addext keyUsage=digitalSignature'), 'may not sign others'],
    [await outsideRoot(P256, `-CA ${root.certFile} -CAkey ${root.keyFile}`), 'is an intermediate'],
  ] as const;
  for (const [given, reason] of cases) {
    expect(() => readOwnRoot(given), reason).toThrow(reason);
  }
});

it('a new root must be valid now, and for another year', async () => {
  const { certPem } = await outsideRoot(P256, '-days 400');
  expect(() => checkRootLife(certPem, Date.now())).not.toThrow();
  expect(() => checkRootLife(certPem, Date.now() - DAY_MS)).toThrow('is not valid before');
  expect(() => checkRootLife(certPem, Date.now() + 40 * DAY_MS)).toThrow('expires too soon');
});
