// A store with the control API and the loops of certificates, in virtual time. The only CA is a fake one.
import { onTestFinished, vi } from 'vitest';
import { createRoot } from '../../../shared/identity/signing.ts';
import { silentLogger } from '../../../shared/log.ts';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import type { AcmeKeys } from '../../../shared/model/certificate.ts';
import type { Labels } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import { seededRandom } from '../../../shared/random.ts';
import { harness } from '../../../test/support/control_harness.ts';
import { node, service, serviceSpec } from '../../../test/support/objects.ts';
import { Orderer } from '../acme/orderer.ts';
import { CertificateKeeper } from '../keeper.ts';
import { acmeThumbprint, servedPem } from '../served.ts';
import { signLocally } from '../signing.ts';
import { certificateStatus } from '../status.ts';
import { FakeCa } from './fake_ca.ts';
import { FakeDns } from './fake_dns.ts';

export const HOST = 'shop.example.com';
export const ACME = { 'skein.acme.directory': 'https://ca.test/dir' };
export const DNS = { ...ACME, 'skein.acme.dns': 'dns_fake' };

export function upgraded(over: Partial<Node> & { readonly id: string }): Node {
  const { description, ...rest } = node(over);
  return {
    ...rest,
    ...(description && {
      description: { ...description, engine: { ...description.engine, plugins: FEATURE_PLUGINS } },
    }),
  };
}

export async function scene() {
  const { api, store, clock, context } = await harness((tx) =>
    tx.create('node', upgraded({ id: 'h1', role: 'manager' })),
  );
  const ca = new FakeCa(clock);
  const dns = new FakeDns();
  ca.recordsOf = (host) => dns.recordsOf(host);
  const connect = vi.fn(async () => ca);
  const random = seededRandom(3);
  /** Nodes whose proxies have not taken the tokens yet. */
  const behind = new Set<string>();
  const tokens: string[] = [];
  store.watch((event) => {
    for (const change of event.kind === 'commit' ? event.commit.changes : []) {
      if (change.table === 'certificate' && change.object.order?.token !== undefined) {
        tokens.push(change.object.order.token);
      }
    }
  });
  const tokensAt = (nodeId: string) => (behind.has(nodeId) ? [] : tokens);
  const dependencies = {
    store,
    clock,
    random,
    log: silentLogger,
    connect,
    tokensAt,
    runHook: dns.runHook,
    nameServers: dns,
  };
  let loops: readonly (CertificateKeeper | Orderer)[] = [];
  /** Keys are made in other threads, so time moves only in small steps. An order with a record waits for long. */
  const step = () => clock.advance(dns.records.size > 0 ? 500 : 50);
  const until = (holds: () => unknown) =>
    vi.waitUntil(async () => holds() || (await step()), { timeout: 60_000, interval: 1 });
  const stop = async () => {
    // A pass may be waiting for its next slice of time.
    const stopped = vi.fn();
    void Promise.all(loops.map((loop) => loop.stop())).then(stopped);
    await until(() => stopped.mock.calls.length > 0);
  };
  const lead = async () => {
    await stop();
    loops = [new CertificateKeeper(dependencies), new Orderer(dependencies)];
    await Promise.all(loops.map((loop) => loop.start()));
  };
  const changeNode = (id: string, fields: Partial<Node>) =>
    store.update((tx) => {
      const stored = tx.get('node', id);
      return stored && tx.update('node', { ...stored, ...fields });
    });
  store.watch((event) => {
    if (event.kind === 'commit' && event.commit.changes.some(({ table }) => table === 'issuers')) {
      queueMicrotask(() =>
        changeNode('h1', { proxy: { problem: '', thumbprint: acmeThumbprint(store.view) } }),
      );
    }
  });
  onTestFinished(stop);
  await lead();
  const status = (host = HOST) => certificateStatus(store.view, host);
  return {
    api,
    store,
    clock,
    context,
    ca,
    dns,
    connect,
    behind,
    stop,
    lead,
    until,
    status,
    changeNode,
    pem: (host = HOST) => servedPem(store.view, host) ?? '',
    servedBy: (source: string, host = HOST) =>
      until(() => status(host)?.source === source && !status(host)?.isOrdering),
    /** A new leader begins after this time. */
    async skip(ms: number) {
      await stop();
      await clock.advance(ms);
      await lead();
    },
    route: (domains = HOST, id = 'web') =>
      store.update((tx) =>
        tx.create(
          'service',
          service({ id, spec: serviceSpec({ name: id, labels: { 'skein.domain': domains } }) }),
        ),
      ),
    unroute: () => store.update((tx) => tx.remove('service', 'web')),
    async set(labels: Labels, acmeKeys?: AcmeKeys) {
      const { meta, spec } = await api.getCluster(context);
      const kept = { rotateWorkerToken: false, rotateManagerToken: false, rotateUnlockKey: false };
      await api.updateCluster(
        { ...kept, version: meta.version, spec: { ...spec, labels }, ...(acmeKeys && { acmeKeys }) },
        context,
      );
    },
    /** The spec of a secret with a certificate of 90 days. */
    async bought(name: string, host: string, ageMs = 0) {
      const { pem } = await signLocally(
        await createRoot(clock.now(), random),
        host,
        clock.now() - ageMs,
        random,
      );
      return { name, labels: { 'skein.certificate': 'true' }, data: new TextEncoder().encode(pem) };
    },
  };
}
