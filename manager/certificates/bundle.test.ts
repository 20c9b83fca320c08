import { createPrivateKey } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type OutsideRoot, outsideRoot, P256 } from '../../test/support/outside_ca.ts';
import { readBundle, readSecret } from './bundle.ts';

const NAMES = '-subj /CN=leaf -addext subjectAltName=DNS:Example.com,DNS:*.example.com,IP:10.0.0.1';
const by = ({ certFile, keyFile }: OutsideRoot) => `-CA ${certFile} -CAkey ${keyFile}`;
const both = ({ certPem, keyPem }: OutsideRoot) => certPem + keyPem;

it.each([
  [P256, 'sec1'],
  ['rsa:2048', 'pkcs1'],
] as const)('reads %s in any order, and as editors save it', async (key, type) => {
  const root = await outsideRoot();
  const leaf = await outsideRoot(key, `${NAMES} ${by(root)}`);
  const oldKey = String(createPrivateKey(leaf.keyPem).export({ type, format: 'pem' }));
  const blocks = [leaf.certPem, root.certPem, oldKey, leaf.certPem, 'Bag Attributes\n'];
  await fc.assert(
    fc.property(
      fc.shuffledSubarray(blocks, { minLength: blocks.length }),
      fc.constantFrom('\n', '\r\n', '\r', ' \n\n\t', ''),
      fc.constantFrom('utf8' as const, 'utf16le' as const),
      (order, end, encoding) => {
        expect(
          readSecret(Buffer.from(`\ufeff${order.join('').replaceAll('\n', end)}`, encoding)),
        ).toMatchObject({
          names: ['example.com', '*.example.com'],
          issuer: 'Example root',
          pem: leaf.certPem + root.certPem + leaf.keyPem,
        });
      },
    ),
    { seed: 1, numRuns: 30 },
  );
});

const PSS = '-sigopt rsa_padding_mode:pss';

it('takes a signature by RSA-PSS', async () => {
  const leaf = await outsideRoot(P256, `${NAMES} ${by(await outsideRoot('rsa:2048'))} ${PSS}`);
  expect(readBundle(both(leaf)).names).toContain('example.com');
});

it('takes a root that has signed itself with SHA-1, as HAProxy does', async () => {
  const root = await outsideRoot(P256, '-sha1');
  const leaf = await outsideRoot(P256, `${NAMES} ${by(root)}`);
  expect(readBundle(both(leaf) + root.certPem).pem).toBe(leaf.certPem + root.certPem + leaf.keyPem);
});

it('names each mistake, and never the key', async () => {
  const [root, other, weak] = await Promise.all([outsideRoot(), outsideRoot(), outsideRoot('rsa:1024')]);
  const leaf = await outsideRoot(P256, `${NAMES} ${by(root)}`);
  const rsa = await outsideRoot('rsa:2048');
  const locked = (type: 'pkcs8' | 'sec1') =>
    createPrivateKey(leaf.keyPem).export({ type, format: 'pem', cipher: 'aes-128-cbc', passphrase: 'word' });
  const cases = [
    [leaf.certPem, 'no private key'],
    [leaf.keyPem, 'no certificate'],
    [leaf.certPem + other.keyPem, 'does not belong'],
    [both(leaf) + other.keyPem, 'several private keys'],
    [both(leaf) + other.certPem, 'chain is broken'],
    [both(leaf) + root.certPem.slice(0, 200), 'cut off'],
    [both(leaf).replace('\nMI', '\n'), 'number 1 is damaged'],
    [leaf.certPem + leaf.keyPem.replace('\nMI', '\n'), 'key is damaged'],
    [leaf.certPem + locked('pkcs8'), 'encrypted'],
    [leaf.certPem + locked('sec1'), 'encrypted'],
    [both(root), 'no DNS name'],
    [both(weak), 'too weak'],
    [both(await outsideRoot('ed25519', NAMES)), 'unknown to browsers'],
    [both(await outsideRoot(P256, `${NAMES} ${by(root)} -sha1`)), 'too weak'],
    [both(await outsideRoot(P256, `${NAMES} ${by(rsa)} ${PSS} -sha1`)), 'too weak'],
    [both(await outsideRoot(P256, `${NAMES} ${by(weak)}`)) + weak.certPem, 'too small'],
  ] as const;
  for (const [text, message] of cases) {
    expect(() => readBundle(text), message).toThrow(message);
    expect(() => readBundle(text)).not.toThrow(/[\w+/]{30}/);
  }
});
