import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Histogram } from '../../shared/metrics/histogram.ts';
import { type ProxyParts, proxyMetrics } from './proxy_metrics.ts';

const seriesOf = (text: string) => text.match(/^skein.*/gm);

function metricsOf(proxy: ProxyParts['proxy'], latencies = new Map<string, Histogram>()): Promise<string> {
  return proxyMetrics({ proxy, accessLog: { latencies: () => latencies }, requests: { lost: { total: 5 } } });
}

it('has requests, errors and latency for each service', async () => {
  const web = {
    serviceName: 'web',
    responses: { '2xx': 7, '5xx': 2 },
    errors: 1,
    retries: 3,
    inFlight: 4,
    responseMs: 25,
  };
  const durations = new Histogram([10, 250]);
  for (const ms of [0, 10, 11, 3_000]) {
    durations.add(ms);
  }
  const text = await metricsOf(
    { status: () => ({ state: 'serving' }), counters: async () => [web] },
    new Map([['web', durations]]),
  );
  expect(seriesOf(text)).toEqual([
    'skein_proxy_up 1',
    'skein_proxy_requests_total{service="web",code="2xx"} 7',
    'skein_proxy_requests_total{service="web",code="5xx"} 2',
    'skein_proxy_errors_total{service="web"} 1',
    'skein_proxy_retries_total{service="web"} 3',
    'skein_proxy_requests_in_flight{service="web"} 4',
    'skein_proxy_response_seconds{service="web"} 0.025',
    'skein_proxy_request_duration_seconds_bucket{service="web",le="0.01"} 2',
    'skein_proxy_request_duration_seconds_bucket{service="web",le="0.25"} 3',
    'skein_proxy_request_duration_seconds_bucket{service="web",le="+Inf"} 4',
    'skein_proxy_request_duration_seconds_sum{service="web"} 3.021',
    'skein_proxy_request_duration_seconds_count{service="web"} 4',
    'skein_proxy_log_lost_lines_total 5',
  ]);
  const board = readFileSync(new URL('../../deploy/grafana/skein.json', import.meta.url), 'utf8');
  const served = text.match(/^skein_\w+/gm);
  expect(served).toEqual(expect.arrayContaining(board.match(/skein_proxy_\w+/g) ?? ['none on the board']));
});

it('shows a stuck proxy as down, and nothing of one that is off', async () => {
  const counters = () => Promise.reject(new Error('no answer'));
  const stuck = await metricsOf({ status: () => ({ state: 'failing', problem: 'stuck' }), counters });
  expect(seriesOf(stuck)).toEqual(['skein_proxy_up 0', 'skein_proxy_log_lost_lines_total 5']);
  expect(await metricsOf({ status: () => ({ state: 'off' }), counters })).toBe('');
});
