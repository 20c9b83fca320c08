// Reads from the store what the entry nodes serve, and which CA is set up.
import { type AcmeSettings, acmeSettings } from '../../shared/api/https_labels.ts';
import { ISSUERS_ID } from '../../shared/model/certificate.ts';
import type { Cluster } from '../../shared/model/cluster.ts';
import { hasFeature } from '../../shared/model/features.ts';
import { same } from '../../shared/model/same.ts';
import type { ReadView, StoreChange } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';

/** The chain and the key, without empty lines. Undefined for a moment after the host got its first route. */
export function servedPem(view: ReadView, host: string): string | undefined {
  const certificate = view.get('certificate', host);
  return (certificate?.brought ?? certificate?.issued)?.pem;
}

/** Empty without an ACME account. */
export function acmeThumbprint(view: ReadView): string {
  return view.get('issuers', ISSUERS_ID)?.account?.thumbprint ?? '';
}

/** Whether tokens and the CA's advice may be stored. A manager that has just joined has been checked at its join. */
export function managersKnowChallenges(view: ReadView): boolean {
  return view.managers().every((node) => node.description === undefined || hasFeature(node, 'domain-rules'));
}

export function settingsOf(view: ReadView): AcmeSettings | undefined {
  return settingsIn(clusterOf(view));
}

function settingsIn(cluster: Cluster | undefined): AcmeSettings | undefined {
  return acmeSettings(cluster?.spec.labels ?? {}, cluster?.acmeKeys);
}

export function changesSettings(change: StoreChange): boolean {
  return (
    change.table === 'cluster' &&
    change.action === 'update' &&
    !same(settingsIn(change.previous), settingsIn(change.object))
  );
}
