// The certificates of domains as metrics. Pure.
import type { Sliced } from '../../../shared/async/slices.ts';
import { labelText, metric, type Series } from '../../../shared/metrics/exposition.ts';
import { certificateStatus } from '../../certificates/status.ts';
import type { ReadView } from '../../store/api.ts';

export function* certificateMetrics(view: ReadView): Sliced<string> {
  const ends: Series[] = [];
  const failures: Series[] = [];
  for (const { id: host } of [...view.all('certificate')]) {
    const status = view.servicesByHost(host).length > 0 ? certificateStatus(view, host) : undefined;
    if (status !== undefined) {
      ends.push([labelText({ host, source: status.source }), status.notAfter / 1_000]);
      failures.push([labelText({ host }), Number(status.failure !== undefined)]);
    }
    yield;
  }
  return [
    metric('skein_domain_certificate_expiry_timestamp_seconds', 'When the served certificate ends.', ends),
    metric('skein_domain_order_failed', '1 if the last order of a certificate has failed.', failures),
  ].join('');
}
