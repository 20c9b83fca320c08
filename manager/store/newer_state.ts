// Tells whether the store holds something that a manager before 1.1.0 would lose, or would open to everybody.
import { ACME_LABELS } from '../../shared/api/https_labels.ts';
import { isBound } from '../../shared/api/port_address.ts';
import type { Feature } from '../../shared/model/features.ts';
import { isProtected } from '../../shared/model/networks/domains.ts';
import { markOf } from '../../shared/model/volumes/volume.ts';
import type { ReadView } from './api.ts';
import { hasCompactLog } from './commit/siblings.ts';
import { clusterOf } from './the_cluster.ts';

export function excludesEarlierManagers(view: ReadView): boolean {
  return (
    view.count('volume') > 0 ||
    view.count('issuers') > 0 ||
    clusterOf(view)?.backups !== undefined ||
    [...view.all('service')].some(
      ({ spec, previousSpec, hold }) =>
        hold !== undefined || [spec, previousSpec].some((one) => one?.endpoint?.ports.some(isBound)),
    )
  );
}

/**
 * A manager before 1.2.0 cannot read these tables, and would drop the marks of data from each record that it writes.
 * As the leader, it would serve protected domains to everybody, and lose the keys of ACME.
 */
export function featureSince120(view: ReadView): Feature | undefined {
  if (view.count('mirror') > 0) {
    return 'mirrors';
  }
  const specs = view.servicesWithDomains().flatMap(({ spec, previousSpec = spec }) => [spec, previousSpec]);
  const labels = clusterOf(view)?.spec.labels ?? {};
  if (specs.some(isProtected) || labels[ACME_LABELS.dns] || labels[ACME_LABELS.bindingId]) {
    return 'domain-rules';
  }
  if (view.count('access') > 0) {
    return 'access';
  }
  if (view.count('alerting') > 0) {
    return 'alerts';
  }
  if (view.count('operation') + view.count('stack') + view.count('release') > 0) {
    return 'operations';
  }
  const hasMarks = [...view.all('volume')].some(
    ({ copy }) => copy !== undefined && markOf(copy) !== undefined,
  );
  return hasMarks ? 'data-marks' : undefined;
}

/** The newest feature that a further manager needs for this state. */
export function neededFeature(view: ReadView): Feature | undefined {
  const newest = featureSince120(view);
  if (newest !== undefined) {
    return newest;
  }
  if (excludesEarlierManagers(view)) {
    return 'data-homes';
  }
  return hasCompactLog(view) ? 'compact-log' : undefined;
}
