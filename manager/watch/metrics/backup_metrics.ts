// The state of backups as metrics. Pure.
import { backupState } from '../../../shared/api/backups.ts';
import { mapped, type Sliced } from '../../../shared/async/slices.ts';
import { labelText, metric, type Series } from '../../../shared/metrics/exposition.ts';
import { dataBackup, leftOutOfService, localHomes } from '../../data/backup_status/backups.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';

export function* backupMetrics(view: ReadView, now: number): Sliced<string> {
  const states = yield* mapped(localHomes(view), (home): Series => {
    const data = dataBackup(view, home);
    const state = data.Method === 'excluded' ? data.Method : backupState(data, now);
    return [labelText({ name: data.Name, home: data.Node, state }), 1];
  });
  const leftOut = yield* mapped([...view.all('service')], (service) =>
    leftOutOfService(view, service).map(({ Name, Service, Reason }) =>
      labelText({ name: Name, service: Service, reason: Reason }),
    ),
  );
  // A service may mount one volume twice.
  const gaps = Array.from(new Set(leftOut.flat()), (labels): Series => [labels, 1]);
  const goodAt = clusterOf(view)?.backups?.outcome.goodAt ?? 0;
  return [
    metric('skein_data_backup', 'Data with a home, by the state of its backup.', states),
    metric('skein_data_left_out', 'Data that a service writes and no backup saves, by reason.', gaps),
    metric(
      'skein_backup_last_success_timestamp_seconds',
      'When the last complete backup began.',
      goodAt / 1_000,
    ),
  ].join('');
}
