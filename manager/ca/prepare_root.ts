// Makes the root and the list of signers that `swarm init` or an update asks for. The caller commits them. A trial
// certificate proves that they work, because a cluster that cannot sign would lose its nodes one by one.
import { SkeinError } from '../../shared/errors.ts';
import { parseCertificates, verifyCertificate } from '../../shared/identity/certificate.ts';
import { createKey, createRequest } from '../../shared/identity/keys.ts';
import { type RootPair, createRoot, crossSign } from '../../shared/identity/signing.ts';
import { newId } from '../../shared/ids.ts';
import {
  type Cluster,
  type ClusterSpec,
  type ExternalCa,
  type RootCa,
  withExternalCas,
} from '../../shared/model/cluster.ts';
import { same } from '../../shared/model/same.ts';
import { rootRefused } from './errors.ts';
import { crossSignExternally } from './external.ts';
import { type IssueDependencies, issueNodeCertificate } from './issue.ts';
import { checkRootLife, readOwnRoot } from './own_root.ts';
import { type SignerRequest, decideRootChange, decideSigners, urlsOf } from './root_change.ts';

/** Four for each root of a rotation. A node's call ends before more could be asked. */
const MAX_EXTERNAL_CAS = 8;
const MAX_URL_CHARACTERS = 2048;

export interface RootRequest {
  readonly spec: ClusterSpec;
  readonly signingCa?: RootPair | undefined;
}

/** For a new cluster. The certificate of its first manager is the trial. @throws SkeinError `root-refused` */
export async function firstRoot(
  { clock, random }: IssueDependencies,
  { spec, signingCa }: RootRequest,
): Promise<{ readonly root: RootPair; readonly spec: ClusterSpec }> {
  const asked = readSigners(spec);
  const named = asked.find(({ caCertPem }) => caCertPem !== '');
  const own = signingCa ? readOwnRoot(signingCa) : named && { certPem: named.caCertPem, keyPem: '' };
  if (own === undefined && asked.length > 0) {
    throw rootRefused(
      'an external CA needs its root certificate: add cacert=FILE to --external-ca, ' +
        'or init without it and run swarm ca --rotate --ca-cert FILE --external-ca …',
    );
  }
  const root = own ?? (await createRoot(clock.now(), random));
  checkRootLife(root.certPem, clock.now());
  const signers = signersOf({ rootPem: root.certPem, issuer: root, stored: [], asked });
  return { root, spec: withExternalCas(spec, signers) };
}

/** The cluster after the update. @throws SkeinError `root-refused` */
export async function prepareRoot(
  dependencies: IssueDependencies,
  cluster: Cluster,
  request: RootRequest,
): Promise<Cluster> {
  try {
    const prepared = await changed(dependencies, cluster, request);
    // A key for the present root is taken although its signer is gone: it is the way out.
    const [before, after] = [issuerOf(cluster), issuerOf(prepared)];
    if (after.keyPem === '' || after.certPem !== before.certPem || !same(after.urls, before.urls)) {
      await tryOut(dependencies, prepared);
    }
    return prepared;
  } catch (error) {
    const isOfSigning = error instanceof SkeinError && /^(signer|certificate)-/.test(error.code);
    throw isOfSigning ? rootRefused(`${error.message}. Nothing was changed`) : error;
  }
}

async function changed(
  dependencies: IssueDependencies,
  cluster: Cluster,
  { spec, signingCa }: RootRequest,
): Promise<Cluster> {
  const { clock, random } = dependencies;
  const stored = cluster.spec.ca.externalCas ?? [];
  const asked = readSigners(spec);
  const change = decideRootChange(cluster.rootCa, {
    isForced: spec.ca.forceRotate !== cluster.spec.ca.forceRotate,
    own: signingCa && readOwnRoot(signingCa),
  });
  const specFor = (issuer: RootPair) =>
    withExternalCas(spec, signersOf({ rootPem: cluster.rootCa.certPem, issuer, stored, asked }));
  switch (change.action) {
    case 'refuse':
      throw rootRefused(change.problem);
    case 'keep':
      return { ...cluster, rootCa: change.rootCa, spec: specFor(change.rootCa.rotation ?? change.rootCa) };
    case 'rotate': {
      const next = change.next ?? (await createRoot(clock.now(), random));
      checkRootLife(next.certPem, clock.now());
      const nextSpec = specFor(next);
      const rootCa = await rotating(dependencies, cluster.rootCa, next, [...asked, ...stored]);
      return { ...cluster, rootCa, spec: nextSpec };
    }
  }
}

async function rotating(
  dependencies: IssueDependencies,
  rootCa: RootCa,
  next: RootPair,
  signers: readonly ExternalCa[],
): Promise<RootCa> {
  const rootPem = rootCa.certPem;
  const crossSignedPem =
    rootCa.keyPem === ''
      ? await crossSignExternally(dependencies, { rootPem, urls: urlsOf(signers, rootPem) }, next)
      : await crossSign(rootCa, next.certPem, dependencies.random);
  return { ...rootCa, rotation: { ...next, crossSignedPem } };
}

/** Nodes that have only the present root must accept a new certificate, and so must nodes that have only the next. */
async function tryOut(dependencies: IssueDependencies, cluster: Cluster): Promise<void> {
  const { clock, random } = dependencies;
  const csrPem = await createRequest(await createKey());
  const request = { csrPem, nodeId: newId(random), role: 'worker', now: clock.now() } as const;
  const chain = parseCertificates((await issueNodeCertificate(cluster, request, dependencies)).chainPem);
  for (const rootPem of [cluster.rootCa.certPem, issuerOf(cluster).certPem]) {
    verifyCertificate({ chain, roots: parseCertificates(rootPem), now: clock.now() });
  }
}

function issuerOf({ rootCa, spec }: Cluster): RootPair & { readonly urls: readonly string[] } {
  const { certPem, keyPem } = rootCa.rotation ?? rootCa;
  return { certPem, keyPem, urls: urlsOf(spec.ca.externalCas, certPem) };
}

function signersOf(request: SignerRequest): readonly ExternalCa[] {
  const decision = decideSigners(request);
  if (decision.action === 'refuse') {
    throw rootRefused(decision.problem);
  }
  return decision.signers;
}

function readSigners({ ca: { externalCas = [] } }: ClusterSpec): readonly ExternalCa[] {
  if (externalCas.length > MAX_EXTERNAL_CAS) {
    throw rootRefused(`a cluster can have at most ${MAX_EXTERNAL_CAS} external CAs`);
  }
  return externalCas.map(({ url, caCertPem }) => {
    checkUrl(url);
    return { url, caCertPem: caCertPem && readOwnRoot({ certPem: caCertPem, keyPem: '' }).certPem };
  });
}

/** The errors do not quote the URL, because it may have a password. */
function checkUrl(url: string): void {
  const parsed = url.length <= MAX_URL_CHARACTERS && URL.canParse(url) ? new URL(url) : undefined;
  if (parsed?.protocol !== 'https:' || /[\s\p{Cc}]/u.test(url)) {
    throw rootRefused('the URL of an external CA must look like https://ca.example:8888/api/v1/cfssl/sign');
  }
  if (parsed.username !== '' || parsed.password !== '') {
    throw rootRefused('the URL of an external CA cannot have a login: managers show it their certificates');
  }
}
