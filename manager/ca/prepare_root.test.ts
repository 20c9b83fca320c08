// Changes of the root with real certificates, and with a real signer on loopback.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { parseCertificates, verifyCertificate } from '../../shared/identity/certificate.ts';
import { loadIdentity, saveIdentity } from '../../shared/identity/files.ts';
import type { Identity } from '../../shared/identity/identity.ts';
import { createKey, createRequest } from '../../shared/identity/keys.ts';
import { type Cluster, type SigningCa, trustedRoots, withExternalCas } from '../../shared/model/cluster.ts';
import type { ClusterSettings } from '../../shared/protocol/manager_process.ts';
import { systemRandom } from '../../shared/random.ts';
import { outsideRoot, P256, type Signer, startSigner } from '../../test/support/outside_ca.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { createCluster, firstManager } from './bootstrap.ts';
import { prepareRoot } from './prepare_root.ts';

const PARTS = { clock: systemClock, random: systemRandom };
const found = (settings: ClusterSettings = {}) => createCluster(PARTS, { address: '', settings });
/** As a restore makes it. */
const issued = async (cluster: Cluster) => (await firstManager(cluster, { address: '' }, PARTS)).identity;

function forced(cluster: Cluster): Promise<Cluster> {
  const { spec } = cluster;
  return prepareRoot(PARTS, cluster, {
    spec: { ...spec, ca: { ...spec.ca, forceRotate: spec.ca.forceRotate + 1 } },
  });
}

function brought(signingCa: SigningCa, ...urls: string[]) {
  const signers = urls.map((url) => ({ url, caCertPem: '' }));
  return (cluster: Cluster) => ({ spec: withExternalCas(cluster.spec, signers), signingCa });
}

function accepts(rootPem: string, { certificateChainPem }: Identity): boolean {
  const [chain, roots] = [parseCertificates(certificateChainPem), parseCertificates(rootPem)];
  try {
    return verifyCertificate({ chain, roots, now: Date.now() }).role === 'manager';
  } catch {
    return false;
  }
}

/** Nodes before, in and after the rotation get on with their neighbours, but the first and the last do not. */
async function expectHandover(before: Identity, rotating: Cluster): Promise<void> {
  const during = await issued(rotating);
  const { certPem, keyPem } = rotating.rootCa.rotation ?? expect.fail();
  const { digest, joinTokens } = rotating.rootCa;
  const after = await issued({ ...rotating, rootCa: { certPem, keyPem, digest, joinTokens } });
  const all = [before, during, after];
  expect(all.map(({ rootPem }) => all.map((peer) => accepts(rootPem, peer)))).toEqual([
    [true, true, false],
    [true, true, true],
    [false, true, true],
  ]);
}

it('nodes of a replaced rotation and of the next one accept each other', async () => {
  const { cluster, identity } = await found();
  const first = await forced(cluster);
  const second = await forced(first);
  await expectHandover(identity, second);
  const [one, two] = [await issued(first), await issued(second)];
  expect([accepts(one.rootPem, two), accepts(two.rootPem, one)]).toEqual([true, true]);
});

it.each([
  ['rsa:2048', '-days 3650'],
  ['ec -pkeyopt ec_paramgen_curve:P-521', '-days 3650 -addext subjectKeyIdentifier=0102'],
  [P256, '-days 3650 -addext subjectKeyIdentifier=none -addext authorityKeyIdentifier=none'],
])('a cluster rotates to a root with %s %s, begins with it, and leaves it', async (key, more) => {
  const root = await outsideRoot(key, more);
  const { cluster, identity } = await found();
  await expectHandover(identity, await prepareRoot(PARTS, cluster, brought(root)(cluster)));
  const own = await found({ signingCa: root });
  expect(own.identity.rootPem).toBe(root.certPem);
  await expectHandover(own.identity, await forced(own.cluster));
});

it('a node that crashed between saving the next root and its certificate reports the old root', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'skt-ca-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const { cluster, identity } = await found();
  const rotating = await forced(cluster);
  await saveIdentity(directory, identity);
  await writeFile(join(directory, 'root-ca.crt'), trustedRoots(rotating.rootCa));
  expect(await loadIdentity(directory, Date.now())).toEqual(identity);
  await saveIdentity(directory, await issued(rotating));
  expect((await loadIdentity(directory, Date.now())).rootPem).toBe(trustedRoots(rotating.rootCa));
});

it('a cluster rotates to an external CA, whose second server signs when the first fails', async () => {
  const root = await outsideRoot();
  const [broken, good] = [await startSigner(root), await startSigner(root)];
  broken.meddle = () => expect.fail();
  const { cluster, identity } = await found();
  const request = brought({ ...root, keyPem: '' }, broken.url, good.url)(cluster);
  await expectHandover(identity, await prepareRoot({ ...PARTS, identity: () => identity }, cluster, request));
  expect(good.callers[0]).toBe(identity.nodeId);
});

it('a cluster begins with an external CA, which cross-signs the next root', async () => {
  const root = await outsideRoot();
  const signer = await startSigner(root);
  await expect(found({ externalCas: [{ url: signer.url, caCertPem: '' }] })).rejects.toThrow(
    'add cacert=FILE',
  );
  const { cluster, identity } = await found({ externalCas: [{ url: signer.url, caCertPem: root.certPem }] });
  expect(cluster.rootCa).toMatchObject({ certPem: root.certPem, keyPem: '' });
  await expectHandover(identity, await forced(cluster));
  signer.meddle = (order) => ({ ...order, profile: '' });
  await expect(forced(cluster)).rejects.toThrow('did not sign the new root as a CA');
  // Its key is the way out when the signer does not work any more.
  signer.meddle = () => expect.fail();
  await forced(await prepareRoot(PARTS, cluster, { spec: cluster.spec, signingCa: root }));
});

it('a signer whose answer is wrong is refused before anything changes', async () => {
  const [root, other] = [await outsideRoot(), await outsideRoot()];
  const [signer, foreign] = [await startSigner(root), await startSigner(other)];
  const { cluster } = await found();
  const attempt = (url: string) =>
    prepareRoot(PARTS, cluster, brought({ ...root, keyPem: '' }, url)(cluster));
  const anotherRequest = await createRequest(await createKey());
  const cases: readonly (readonly [string, Signer['meddle']])[] = [
    ['names no node', ({ certificate_request }) => ({ certificate_request })],
    [
      'names another node, role or cluster',
      (order) => JSON.parse(JSON.stringify(order).replaceAll('swarm-worker', 'swarm-manager')),
    ],
    ['for another key', (order) => ({ ...order, certificate_request: anotherRequest })],
    ['could sign others', (order) => ({ ...order, profile: 'CA' })],
    ['status 400 without a certificate: AssertionError: policy', () => expect.fail('policy')],
    ['status 200 without a certificate', (_, response) => void response.end('<html>')],
    ['status 307', (_, response) => void response.writeHead(307, { location: signer.url }).end()],
    ['more than 65536 bytes', (_, response) => void response.write('x'.repeat(100_000))],
  ];
  for (const [reason, meddle] of cases) {
    signer.meddle = meddle;
    await expect(attempt(signer.url)).rejects.toMatchObject({
      kind: 'invalid',
      message: expect.stringContaining(reason),
    });
  }
  signer.meddle = (order) => order;
  signer.root = other;
  await expect(attempt(signer.url)).rejects.toThrow('not signed by the CA certificate');
  await expect(attempt(foreign.url)).rejects.toThrow('no external CA signed');
  expect(foreign.callers).toEqual([]);
  await expect(attempt(signer.url.replace('https', 'http'))).rejects.toThrow('must look like https://');
  await expect(attempt(signer.url.replace('//', '//me:word@'))).rejects.toThrow('cannot have a login');
});

it('a signer that stops in the middle of its answer is given up', async () => {
  const root = await outsideRoot();
  const signer = await startSigner(root);
  const clock = new VirtualClock();
  const { cluster } = await found({ externalCas: [{ url: signer.url, caCertPem: root.certPem }] });
  signer.meddle = (_, response) => void response.write('{', () => void clock.advance(4_000));
  await expect(firstManager(cluster, { address: '' }, { ...PARTS, clock })).rejects.toThrow(
    'no answer within 4 s',
  );
});
