// The metrics of the proxy that serves domains. A node that runs none has none.
import { labelText, metric, type Series } from '../../shared/metrics/exposition.ts';
import { histogramMetric } from '../../shared/metrics/histogram.ts';
import type { AccessLog } from '../../worker/proxy/access_log/access_log.ts';
import type { DomainProxy, ServiceCounters } from '../../worker/proxy/api.ts';

export interface ProxyParts {
  readonly proxy: Pick<DomainProxy, 'status' | 'counters'>;
  readonly accessLog: Pick<AccessLog, 'latencies'>;
  readonly requests: { readonly lost: { readonly total: number } };
}

export async function proxyMetrics({ proxy, accessLog, requests: { lost } }: ProxyParts): Promise<string> {
  const { state } = proxy.status();
  if (state === 'off') {
    return '';
  }
  // A proxy that is stuck must not hide the node's other metrics.
  const services = await proxy.counters().catch(() => []);
  const each = (value: (counters: ServiceCounters) => number) =>
    services.map((one): Series => [labelText({ service: one.serviceName }), value(one)]);
  const requests = services.flatMap(({ serviceName, responses }) =>
    Object.entries(responses).map(
      ([code, count]): Series => [labelText({ service: serviceName, code }), count],
    ),
  );
  return [
    metric('skein_proxy_up', '1 if HAProxy serves every route and certificate.', Number(state === 'serving')),
    metric('skein_proxy_requests_total', 'Requests that have ended, by class of status.', requests),
    metric(
      'skein_proxy_errors_total',
      'Requests that reached no replica, or got no whole answer.',
      each((one) => one.errors),
    ),
    metric(
      'skein_proxy_retries_total',
      'Further tries to reach a replica.',
      each((one) => one.retries),
    ),
    metric(
      'skein_proxy_requests_in_flight',
      'Open requests, with websockets.',
      each((one) => one.inFlight),
    ),
    metric(
      'skein_proxy_response_seconds',
      'Mean wait for the headers of a response, over about 1,000 requests.',
      each((one) => one.responseMs / 1000),
    ),
    histogramMetric(
      'skein_proxy_request_duration_seconds',
      'From the first byte of a request to the last byte of its answer, without websockets.',
      'service',
      accessLog.latencies(),
    ),
    metric('skein_proxy_log_lost_lines_total', 'Requests that the access log lacks.', lost.total),
  ].join('');
}
