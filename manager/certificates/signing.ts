// Makes the local CA, its certificates, and requests to other CAs. The local CA shares nothing with the CA of the nodes,
// so the key of a domain never opens a session.
import 'reflect-metadata';
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  Pkcs10CertificateRequestGenerator,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509CertificateGenerator,
} from '@peculiar/x509';
import type { Random } from '../../shared/random.ts';
import { createKey, importKey, SIGNATURE_ALGORITHM } from '../../shared/identity/keys.ts';
import {
  BACKDATE_MS,
  createRoot,
  issuerOf,
  newSerial,
  type RootPair,
} from '../../shared/identity/signing.ts';
import { ISSUERS_ID, type IssuedCertificate } from '../../shared/model/certificate.ts';
import type { Store } from '../store/api.ts';

const LIFE_MS = 90 * 24 * 3_600_000;
const LOCAL_CA = 'skein local CA';
/** People install the root in their browsers, so it must stay valid if the clock that made it was ahead. */
const ROOT_BEGIN = Date.UTC(2020, 0, 1);
/** The limit of X.509. */
const MAX_COMMON_NAME = 64;

/** Makes the root when it is first needed. Every manager must know its table. */
export async function localRoot(
  store: Pick<Store, 'view' | 'timeOfDay' | 'update'>,
  random: Random,
): Promise<RootPair> {
  const known = store.view.get('issuers', ISSUERS_ID);
  if (known !== undefined) {
    return known.localRoot;
  }
  // A browser may trust the roots of several clusters, and finds them by name.
  const made = await createRoot(
    store.timeOfDay(),
    random,
    `${LOCAL_CA} ${newSerial(random).slice(-8)}`,
    ROOT_BEGIN,
  );
  return store.update((tx) => {
    const other = tx.get('issuers', ISSUERS_ID);
    if (other === undefined) {
      tx.create('issuers', {
        id: ISSUERS_ID,
        meta: { version: 0, createdAt: 0, updatedAt: 0 },
        localRoot: made,
      });
    }
    return other?.localRoot ?? made;
  });
}

export async function signLocally(
  root: RootPair,
  host: string,
  now: number,
  random: Random,
): Promise<IssuedCertificate> {
  const keyPem = await createKey();
  const { publicKey } = await importKey(keyPem);
  const issuer = await issuerOf(root);
  const certificate = await X509CertificateGenerator.create({
    serialNumber: newSerial(random),
    subject: [{ CN: [host.slice(0, MAX_COMMON_NAME)] }],
    issuer: issuer.name,
    notBefore: new Date(now - BACKDATE_MS),
    notAfter: new Date(now + LIFE_MS),
    signingKey: issuer.signingKey,
    signingAlgorithm: SIGNATURE_ALGORITHM,
    publicKey,
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth]),
      new SubjectAlternativeNameExtension([{ type: 'dns', value: host }]),
      await SubjectKeyIdentifierExtension.create(publicKey),
      ...issuer.authorityKey,
    ],
  });
  return {
    directory: '',
    pem: `${certificate.toString('pem')}\n${keyPem}`,
    issuer: LOCAL_CA,
    notBefore: certificate.notBefore.getTime(),
    notAfter: certificate.notAfter.getTime(),
  };
}

/** PKCS#10, in PEM. */
export async function requestFor(host: string, keyPem: string): Promise<string> {
  const request = await Pkcs10CertificateRequestGenerator.create({
    name: host.length > MAX_COMMON_NAME ? [] : [{ CN: [host] }],
    keys: await importKey(keyPem),
    signingAlgorithm: SIGNATURE_ALGORITHM,
    extensions: [new SubjectAlternativeNameExtension([{ type: 'dns', value: host }])],
  });
  return request.toString('pem');
}
