import { expect, it } from 'vitest';
import { proxyMetrics } from './proxy_metrics.ts';

const seriesOf = (text: string) => text.match(/^skein.*/gm);

it('has requests, errors and latency for each service', async () => {
  const web = {
    serviceName: 'web',
    responses: { '2xx': 7, '5xx': 2 },
    errors: 1,
    retries: 3,
    inFlight: 4,
    responseMs: 25,
  };
  const text = await proxyMetrics({ status: () => ({ state: 'serving' }), counters: async () => [web] });
  expect(seriesOf(text)).toEqual([
    'skein_proxy_up 1',
    'skein_proxy_requests_total{service="web",code="2xx"} 7',
    'skein_proxy_requests_total{service="web",code="5xx"} 2',
    'skein_proxy_errors_total{service="web"} 1',
    'skein_proxy_retries_total{service="web"} 3',
    'skein_proxy_requests_in_flight{service="web"} 4',
    'skein_proxy_response_seconds{service="web"} 0.025',
  ]);
});

it('shows a stuck proxy as down, and nothing of one that is off', async () => {
  const counters = () => Promise.reject(new Error('no answer'));
  const stuck = await proxyMetrics({ status: () => ({ state: 'failing', problem: 'stuck' }), counters });
  expect(seriesOf(stuck)).toEqual(['skein_proxy_up 0']);
  expect(await proxyMetrics({ status: () => ({ state: 'off' }), counters })).toBe('');
});
