// Tells whether the store holds something that a manager before 1.1.0 would lose, or would open to everybody.
import { isBound } from '../../shared/api/port_address.ts';
import type { ReadView } from './api.ts';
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
