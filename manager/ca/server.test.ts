// Each certificate costs the leader processor time and all managers a write, so the CA limits their pace.
import { beforeEach, expect, it } from 'vitest';
import { ownTurn } from '../../shared/async/slices.ts';
import { parseCertificates } from '../../shared/identity/certificate.ts';
import { createKey, createRequest } from '../../shared/identity/keys.ts';
import { silentLogger } from '../../shared/log.ts';
import { systemRandom } from '../../shared/random.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import { node } from '../../test/support/objects.ts';
import { settle, VirtualClock } from '../../test/support/virtual_clock.ts';
import { createCluster } from './bootstrap.ts';
import { CaServer } from './server.ts';

const NODES = ['busy', 'other', 'third', 'fourth'];

let clock: VirtualClock;
/** Throws when the node is refused. */
let renew: (nodeId: string, csrPem?: string) => ReturnType<CaServer['issueCertificate']>;

beforeEach(async () => {
  clock = new VirtualClock();
  const parts = { clock, random: systemRandom };
  const { cluster } = await createCluster(parts, { address: '10.0.0.1' });
  const store = memoryStore({ clock });
  await store.update((tx) => {
    tx.create('cluster', cluster);
    for (const id of NODES) {
      tx.create('node', node({ id }));
    }
  });
  const ca = new CaServer({ ...parts, store, log: silentLogger });
  const request = {
    csrPem: await createRequest(await createKey()),
    token: '',
    availability: 'active',
  } as const;
  renew = (nodeId, csrPem = request.csrPem) => {
    const peer = {
      kind: 'node',
      nodeId,
      role: 'worker',
      clusterId: cluster.id,
      address: '10.0.0.2',
    } as const;
    return ca.issueCertificate({ ...request, csrPem }, { peer, signal: new AbortController().signal });
  };
});

it('a node that asks all the time gets one certificate every few seconds, without blocking others', async () => {
  let written = 0;
  for (let tenths = 0; tenths < 600; tenths += 1) {
    await renew('busy').then(
      () => {
        written += 1;
      },
      (error: unknown) => expect(error).toMatchObject({ code: 'renewal-under-way', retryable: true }),
    );
    await clock.advance(100);
  }
  expect(written).toBeGreaterThan(20);
  expect(written).toBeLessThan(40);
  await renew('other');
});

it('a node that retries at the normal pace always gets a certificate', async () => {
  for (const pauseMs of [0, 500, 1_000, 2_000, 4_000, ...Array<number>(100).fill(5_000)]) {
    await clock.advance(pauseMs);
    await renew('busy');
  }
});

it('a renewal by a clock that is two days ahead is valid by the right time', async () => {
  const rightTime = clock.now();
  await clock.advance(2 * 86_400_000);
  const { certificateChainPem } = await renew('busy');
  const [leaf] = parseCertificates(certificateChainPem);
  expect(Date.parse(leaf?.validFrom ?? '')).toBeLessThan(rightTime);
});

it('one certificate begins in each turn, and other long work does not wait for all of them', async () => {
  const order: string[] = [];
  for (const nodeId of NODES) {
    // A malformed request fails in the turn in which it begins.
    renew(nodeId, 'malformed').catch(() => order.push(nodeId));
  }
  await settle();
  expect(order).toEqual(['busy']);
  void ownTurn(clock).then(() => order.push('a slice'));
  await clock.advance(0);
  expect(order).toEqual(['busy', 'other', 'a slice', 'third', 'fourth']);
});
