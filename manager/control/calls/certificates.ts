// The calls on the certificates of domains, and the checks that other calls need for them. No answer has a key.
import { readDomains } from '../../../shared/api/domain_label.ts';
import { ACME_LABELS, isCertificateSecret } from '../../../shared/api/https_labels.ts';
import { type AcmeFailure, type AcmeKeys, ISSUERS_ID } from '../../../shared/model/certificate.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { Labels } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import type { Secret, SecretSpec } from '../../../shared/model/secret.ts';
import type { Reference } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { checkHttpsSettings, httpsLabels, keysAfter } from '../../certificates/checks.ts';
import { standing } from '../../certificates/policy.ts';
import { settingsOf } from '../../certificates/served.ts';
import { localRoot } from '../../certificates/signing.ts';
import { coveringWildcard } from '../../certificates/wildcards.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import type { CallRunner } from '../call_runner.ts';
import { checkFrontChange } from '../checks/domain_rules.ts';
import { inUse, invalid, notFound, notSupported } from '../errors.ts';

export async function getLocalRoot(
  calls: CallRunner,
  context: CallContext,
): Promise<{ readonly certPem: string }> {
  await calls.read(context, (view) => requireRelease(view, 'the local CA'));
  const { certPem } = await localRoot(calls.store, calls.random);
  return { certPem };
}

/** An open order serves this request too. A host under a wildcard domain renews the wildcard. */
export function renewCertificate(calls: CallRunner, { ref }: Reference, context: CallContext): Promise<void> {
  const [domain, ...more] = readDomains(ref).domains;
  return calls.write(context, (tx) => {
    if (domain === undefined || more.length > 0 || tx.servicesByHost(domain.host).length === 0) {
      throw notFound('domain', ref);
    }
    const own = tx.get('certificate', domain.host);
    const certificate = own?.brought
      ? own
      : tx.get('certificate', coveringWildcard(tx, domain.host) ?? domain.host);
    const issuers = tx.get('issuers', ISSUERS_ID);
    if (certificate === undefined) {
      // Its first certificate is being made.
      return;
    }
    const secret = tx.get('secret', certificate.brought?.secretId ?? '')?.spec.name;
    if (secret !== undefined) {
      throw invalid(
        `the certificate of ${domain.host} is a secret: replace it with \`skein secret update ${secret} FILE\``,
      );
    }
    tx.update('certificate', {
      ...certificate,
      isRenewalAsked: true,
      failure: withoutWait(tx, certificate.failure),
    });
    if (issuers?.failure !== undefined) {
      tx.update('issuers', { ...issuers, failure: withoutWait(tx, issuers.failure) });
    }
  });
}

function withoutWait(tx: WriteTransaction, stored: AcmeFailure | undefined): AcmeFailure | undefined {
  const settings = settingsOf(tx);
  const failure = settings && standing(stored, settings);
  if (failure?.isImposed && failure.retryAt > tx.timeOfDay) {
    throw invalid(
      `the CA takes no order before ${new Date(failure.retryAt).toISOString()}: ${failure.reason}`,
    );
  }
  return failure && { ...failure, retryAt: tx.timeOfDay };
}

/** @param labels of the swarm */
export function checkHttpsChange(view: ReadView, labels: Labels, givenKeys?: AcmeKeys): void {
  checkFrontChange(view, labels);
  const cluster = clusterOf(view);
  const before = cluster?.spec.labels ?? {};
  if (givenKeys === undefined && same(httpsLabels(before), httpsLabels(labels))) {
    return;
  }
  checkHttpsSettings(labels, keysAfter(labels, cluster?.acmeKeys, givenKeys), before);
  requireRelease(view, 'a setting of HTTPS');
  const isNew = (key: string) => labels[key] && labels[key] !== before[key];
  const problem = [ACME_LABELS.dns, ACME_LABELS.bindingId].some(isNew)
    ? managerUpgradeProblem(view.managers(), 'domain-rules', 'a DNS hook or an external account')
    : undefined;
  if (problem !== undefined) {
    throw notSupported(problem);
  }
}

export function checkCertificateRelease(view: ReadView, { labels }: SecretSpec): void {
  if (isCertificateSecret(labels)) {
    requireRelease(view, 'a certificate in a secret');
  }
}

/** @param secret as clients see it */
export function checkNotServed(view: ReadView, { id, spec }: Secret): void {
  for (const { id: host, brought } of isCertificateSecret(spec.labels) ? view.all('certificate') : []) {
    if (brought?.secretId === id && view.servicesByHost(host).length > 0) {
      throw inUse(
        `secret '${spec.name}' is in use as the certificate of ${host}: first run \`skein secret update --label-rm skein.certificate ${spec.name}\``,
      );
    }
  }
}

function requireRelease(view: ReadView, part: string): void {
  const problem =
    view.count('issuers') > 0 ? undefined : managerUpgradeProblem(view.managers(), 'domains', part);
  if (problem !== undefined) {
    throw notSupported(problem);
  }
}
