import { expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { parseCertificates, verifyCertificate } from '../../shared/identity/certificate.ts';
import type { Identity } from '../../shared/identity/identity.ts';
import { createKey, createRequest } from '../../shared/identity/keys.ts';
import { systemRandom } from '../../shared/random.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import type { WriteTransaction } from '../store/api.ts';
import { createCluster, type NewCluster } from './bootstrap.ts';
import { issueNodeCertificate } from './issue.ts';
import { certifyOneself, needsOwnCertificate } from './own_certificate.ts';

const DAY_MS = 24 * 60 * 60_000;
/** The first certificate lives 90 days. */
const LATER = Date.now() + 100 * DAY_MS;

/** The certificate that the first manager of a cluster issues itself after something happened to its node. */
async function certified(
  happens: (tx: WriteTransaction, first: Pick<NewCluster, 'cluster' | 'node'>) => void,
): Promise<{ readonly before: Identity; readonly after: Identity | undefined }> {
  const store = memoryStore();
  const first = await createCluster({ clock: systemClock, random: systemRandom }, { address: '10.0.0.1' });
  await store.update((tx) => {
    tx.create('cluster', first.cluster);
    tx.create('node', first.node);
  });
  await store.update((tx) => {
    const [cluster] = tx.all('cluster');
    const [node] = tx.all('node');
    happens(tx, { cluster: cluster ?? expect.fail(), node: node ?? expect.fail() });
  });
  const after = await certifyOneself(store.view, first.identity, LATER, {
    clock: systemClock,
    random: systemRandom,
  });
  return { before: first.identity, after };
}

it('a manager can renew its own certificate, and the new one is valid even if its clock was ahead', async () => {
  const { before, after } = await certified(() => undefined);
  const { certificateChainPem = '', rootPem = '' } = after ?? {};
  const [chain, roots] = [parseCertificates(certificateChainPem), parseCertificates(rootPem)];
  for (const now of [Date.now(), LATER, LATER + 89 * DAY_MS]) {
    const facts = verifyCertificate({ chain, roots, now, clusterId: before.clusterId });
    expect(facts).toMatchObject({ nodeId: before.nodeId, role: 'manager' });
  }
  expect(after?.keyPem).not.toBe(before.keyPem);
});

it('a manager replaces a certificate that is not valid yet, unless its clock is before the root', async () => {
  const real = { clock: systemClock, random: systemRandom };
  const store = memoryStore();
  const { cluster, node, identity } = await createCluster(real, { address: '10.0.0.1' });
  await store.update((tx) => {
    tx.create('cluster', cluster);
    tx.create('node', node);
  });
  const csrPem = await createRequest(await createKey());
  const request = { csrPem, nodeId: node.id, role: 'manager', now: LATER } as const;
  const { chainPem } = await issueNodeCertificate(cluster, request, real);
  const held = { ...identity, certificateChainPem: chainPem };
  const now = Date.now();
  expect([needsOwnCertificate(held, now), needsOwnCertificate(held, 0)]).toEqual([true, false]);
  const own = (await certifyOneself(store.view, held, now, real)) ?? expect.fail();
  expect([needsOwnCertificate(own, now), needsOwnCertificate(own, LATER)]).toEqual([false, false]);
});

it.each<[string, Parameters<typeof certified>[0]]>([
  ['removed', (tx, { node }) => tx.remove('node', node.id)],
  [
    'demoted',
    (tx, { node }) => tx.update('node', { ...node, spec: { ...node.spec, desiredRole: 'worker' } }),
  ],
  [
    'refused',
    (tx, { cluster, node }) =>
      tx.update('cluster', { ...cluster, revoked: [{ nodeId: node.id, expiresAt: LATER }] }),
  ],
])('a manager that was %s cannot renew its own certificate', async (_what, happens) => {
  expect((await certified(happens)).after).toBeUndefined();
});
