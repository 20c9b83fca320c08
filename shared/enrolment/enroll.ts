// Gets the identity of a node: joins with a token, or renews with the present certificate. This is the client's
// side. Private keys leave this process only in the returned identity.
import { createPrivateKey } from 'node:crypto';
import type { Clock } from '../clock.ts';
import { SkeinError, errorMessage } from '../errors.ts';
import { parseCertificates, verifyCertificate } from '../identity/certificate.ts';
import { caMismatch, clockSkew } from '../identity/errors.ts';
import { CurrentIdentity, type Identity } from '../identity/identity.ts';
import { createKey, createRequest } from '../identity/keys.ts';
import { equalInConstantTime, parseJoinToken, rootDigest } from '../identity/token.ts';
import type { NodeAvailability } from '../model/node.ts';
import type { CaService, IssueCertificateResponse } from '../protocol/ca.ts';
import type { CallContext } from '../protocol/peer.ts';
import type { Random } from '../random.ts';
import { client } from '../rpc/client.ts';
import type { RpcTarget } from '../rpc/client_link.ts';
import { RpcConnection } from '../rpc/connection.ts';
import type { MethodTable } from '../rpc/method.ts';
import { whileBusy } from './busy_manager.ts';

export interface EnrollDependencies {
  readonly clock: Clock;
  /** Spreads the retries at a busy manager. */
  readonly random?: Random;
  /** The CA's methods as shared/wire describes them. */
  readonly caMethods: MethodTable<CaService>;
}

export interface EnrollOptions {
  /** Managers to ask, `host:port`, in this order; the next one is asked only when one cannot be reached. */
  readonly addresses: readonly string[];
  readonly token: string;
  readonly availability: NodeAvailability;
  readonly signal: AbortSignal;
}

export interface RenewOptions {
  /** The one held now. */
  readonly identity: Identity;
  readonly addresses: readonly string[];
  readonly signal: AbortSignal;
}

/**
 * Joins a cluster: gets its root, checks it against the token, and gets a certificate for a new key. Throws
 * `token-malformed`, `ca-mismatch`, `token-refused` (wrong or rotated), `clock-skew`, `unreachable`,
 * `manager-busy` or `managers-unreachable`. Writes nothing and does not keep the token.
 */
export async function enroll(dependencies: EnrollDependencies, options: EnrollOptions): Promise<Identity> {
  const token = parseJoinToken(options.token);
  const { signal, availability } = options;
  const keyPem = await createKey();
  const request = { csrPem: await createRequest(keyPem), token: options.token.trim(), availability };
  const joinAt = async (address: string): Promise<Identity> => {
    const rootPem = await fetchRoot(dependencies, address, signal);
    const digest = rootDigest(rootPem);
    if (!equalInConstantTime(digest, token.rootDigest)) {
      throw caMismatch(token.rootDigest, digest);
    }
    const target: RpcTarget = { kind: 'tcp', address, trust: { kind: 'pinned-root', rootPem } };
    const response = await withCa(dependencies, target, (ca) =>
      ca.issueCertificate(request, ownCall(signal)),
    );
    return accept(dependencies.clock, response, keyPem);
  };
  return await fromAny(options.addresses, (address) =>
    whileBusy(dependencies, signal, () => joinAt(address)),
  );
}

/**
 * Gets a new certificate for a new key. The present certificate proves who asks. The new role is the one that the
 * cluster wants. Throws `node-removed`, `demotion-pending` (retry later), `certificate-expired` and the errors of
 * the transport. The caller saves the identity and makes it current.
 */
export async function renew(dependencies: EnrollDependencies, options: RenewOptions): Promise<Identity> {
  const { signal } = options;
  const identity = new CurrentIdentity(options.identity);
  const keyPem = await createKey();
  const request = { csrPem: await createRequest(keyPem), token: '', availability: 'active' } as const;
  return await fromAny(options.addresses, async (address) => {
    const target: RpcTarget = { kind: 'tcp', address, trust: { kind: 'member', identity } };
    const response = await withCa(dependencies, target, (ca) =>
      ca.issueCertificate(request, ownCall(signal)),
    );
    return accept(dependencies.clock, response, keyPem);
  });
}

/** Gets the root from a manager. Nothing proves yet that the answer is right. */
async function fetchRoot(
  dependencies: EnrollDependencies,
  address: string,
  signal: AbortSignal,
): Promise<string> {
  const target: RpcTarget = { kind: 'tcp', address, trust: { kind: 'unverified' } };
  const { certPem } = await withCa(dependencies, target, (ca) => ca.getRootCertificate(ownCall(signal)));
  return certPem;
}

async function withCa<T>(
  dependencies: EnrollDependencies,
  target: RpcTarget,
  ask: (ca: CaService) => Promise<T>,
): Promise<T> {
  const connection = new RpcConnection({ clock: dependencies.clock }, { target });
  try {
    return await ask(client(dependencies.caMethods, connection));
  } catch (error) {
    throw clockError(error, connection) ?? busyError(error, connection) ?? error;
  } finally {
    connection.close();
  }
}

/** A manager that has too many connections without a certificate cuts a further one after the handshake. */
function busyError(error: unknown, connection: RpcConnection): SkeinError | undefined {
  return error instanceof SkeinError && error.code === 'unreachable' && connection.serverFacts() !== undefined
    ? new SkeinError(
        'unavailable',
        'manager-busy',
        `the manager at ${connection.address} is too busy: try again`,
        { cause: error },
      )
    : undefined;
}

/** A server certificate outside its validity means, nearly always, that one of the clocks is wrong. */
function clockError(error: unknown, connection: RpcConnection): SkeinError | undefined {
  const facts = connection.serverFacts();
  const isTime =
    error instanceof SkeinError &&
    (error.code === 'certificate-not-yet-valid' || error.code === 'certificate-expired');
  if (!isTime || facts === undefined) {
    return undefined;
  }
  const now = connection.clock.now();
  if (now >= facts.notBefore && now <= facts.notAfter) {
    // The server's certificate is valid, so the manager refused ours. Its message names both times.
    return undefined;
  }
  const what = `the certificate of the manager at ${connection.address}`;
  return clockSkew(what, now, facts.notBefore, facts.notAfter);
}

/** Checks that the new certificate is valid now and matches the key. */
function accept(clock: Clock, response: IssueCertificateResponse, keyPem: string): Identity {
  const chain = parseCertificates(response.certificateChainPem);
  const roots = parseCertificates(response.rootCertPem);
  const leaf = chain[0];
  if (leaf?.checkPrivateKey(createPrivateKey(keyPem)) !== true) {
    throw new SkeinError(
      'internal',
      'certificate-mismatch',
      'the manager issued a certificate for another key',
    );
  }
  const now = clock.now();
  const notBefore = Date.parse(leaf.validFrom);
  const notAfter = Date.parse(leaf.validTo);
  if (now < notBefore || now > notAfter) {
    throw clockSkew('the certificate that the manager issued just now', now, notBefore, notAfter);
  }
  const facts = verifyCertificate({ chain, roots, now });
  return {
    nodeId: facts.nodeId,
    clusterId: facts.clusterId,
    role: facts.role,
    certificateChainPem: response.certificateChainPem,
    keyPem,
    rootPem: response.rootCertPem,
  };
}

/** Asks one address after the other until one answers; an answer that is an error is final. */
async function fromAny<T>(addresses: readonly string[], ask: (address: string) => Promise<T>): Promise<T> {
  const failures: SkeinError[] = [];
  for (const address of addresses) {
    try {
      return await ask(address);
    } catch (error) {
      if (!(error instanceof SkeinError) || (error.kind !== 'unavailable' && error.kind !== 'timeout')) {
        throw error;
      }
      failures.push(error);
    }
  }
  const [first] = failures;
  if (first !== undefined && failures.length === 1) {
    throw first;
  }
  throw new SkeinError(
    'unavailable',
    'managers-unreachable',
    first === undefined
      ? 'no manager address is known: name one'
      : `none of the managers ${addresses.join(', ')} can be asked; the first one: ${errorMessage(first)}`,
    { data: { addresses: addresses.join(',') }, cause: first },
  );
}

function ownCall(signal: AbortSignal): CallContext {
  return { peer: { kind: 'local' }, signal };
}
