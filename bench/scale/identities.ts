// Gets certificates for simulated nodes from the real manager. They share a key and connections, because thousands of whole
// joins would take longer than the bench.
import { eachOf } from '../../shared/async/each_of.ts';
import { systemClock as clock } from '../../shared/clock.ts';
import { enroll } from '../../shared/enrolment/enroll.ts';
import { parseCertificates, readFacts } from '../../shared/identity/certificate.ts';
import type { Identity } from '../../shared/identity/identity.ts';
import { createRequest } from '../../shared/identity/keys.ts';
import { client } from '../../shared/rpc/client.ts';
import { RpcConnection } from '../../shared/rpc/connection.ts';
import { MAX_CALLS_PER_STRANGER } from '../../shared/rpc/limits.ts';
import { caMethods } from '../../shared/wire/methods/ca.ts';

/** A manager soon closes the connection of a caller without a certificate. */
const PER_CONNECTION = 200;

export async function joinMany(
  count: number,
  address: string,
  token: string,
  signal: AbortSignal,
): Promise<readonly Identity[]> {
  const first = await enroll(
    { clock, caMethods },
    { addresses: [address], token, availability: 'active', signal },
  );
  const request = { csrPem: await createRequest(first.keyPem), token, availability: 'active' } as const;
  const trust = { kind: 'pinned-root', rootPem: first.rootPem } as const;
  const identities = [first];
  while (identities.length < count) {
    const connection = new RpcConnection({ clock }, { target: { kind: 'tcp', address, trust } });
    const ca = client(caMethods, connection);
    const requests = Array.from(
      { length: Math.min(PER_CONNECTION, count - identities.length) },
      () => request,
    );
    await eachOf(requests, MAX_CALLS_PER_STRANGER - 1, signal, async (one) => {
      const { certificateChainPem } = await ca.issueCertificate(one, { peer: { kind: 'local' }, signal });
      const [nodeId = ''] = parseCertificates(certificateChainPem).map((leaf) => readFacts(leaf).nodeId);
      identities.push({ ...first, nodeId, certificateChainPem });
    }).finally(() => connection.close());
  }
  return identities;
}
