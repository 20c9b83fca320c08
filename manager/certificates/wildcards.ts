// The rule for hosts under a wildcard domain: they share its certificate, and order none of their own. So a stack for each
// branch is served at once, and uses up no limit of the CA.
import type { Certificate, IssuedCertificate } from '../../shared/model/certificate.ts';
import type { ReadView, StoreChange } from '../store/api.ts';
import { namesCovering } from './bundle.ts';
import { isOrdered, standing } from './policy.ts';
import { settingsOf } from './served.ts';

/** The wildcard whose certificate the host has or awaits. One whose first order fails holds up no host. */
export function coveringWildcard(view: ReadView, host: string): string | undefined {
  const wildcard = wildcardOver(host);
  if (wildcard === undefined || view.servicesByHost(wildcard).length === 0) {
    return undefined;
  }
  const settings = settingsOf(view);
  if (settings === undefined || !isOrdered(wildcard, settings)) {
    return undefined;
  }
  const row = view.get('certificate', wildcard);
  return row?.issued?.directory || standing(row?.failure, settings) === undefined ? wildcard : undefined;
}

/** What the covered hosts serve. Undefined until the CA has signed. */
export function sharedCertificate(
  wildcard: Certificate | undefined,
  now: number,
): IssuedCertificate | undefined {
  const issued = wildcard?.issued;
  return issued?.directory && issued.notAfter > now ? issued : undefined;
}

/** The host of a changed certificate, and the hosts that it may cover. */
export function hostsConcerned(view: ReadView, { object: { id } }: StoreChange): readonly string[] {
  const all = id.startsWith('*.') ? Array.from(view.all('certificate'), (row) => row.id) : [];
  return [id, ...all.filter((host) => wildcardOver(host) === id)];
}

function wildcardOver(host: string): string | undefined {
  return namesCovering(host).find((name) => name !== host);
}
