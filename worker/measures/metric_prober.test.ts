import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { labelText, metric } from '../../shared/metrics/exposition.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { MetricProber } from './metric_prober.ts';
import { metricValue } from './metric_text.ts';

type Answer = (response: ServerResponse, clock: VirtualClock) => unknown;

async function scene(answer: Answer) {
  const clock = new VirtualClock();
  const server = createServer((_request, response) => answer(response, clock)).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const prober = new MetricProber({ clock, connect: async () => connect(port, '127.0.0.1') });
  const probe = async (query: string) =>
    (
      await prober.probe([{ taskId: 't', port, path: '/m', queries: [query] }], new AbortController().signal)
    ).get('t');
  return { clock, probe };
}

const TEXT = [
  '# TYPE jobs gauge',
  'jobs{q="a",} 1.0 1700000000',
  ' jobs { q = "b}", r="x" }\t2e1\r',
  'jobs{q="c"} NaN',
  'jobs{q="d"} +Inf',
  'jobs_done 500',
].join('\n');

it.each([
  ['jobs', 21],
  ['max(jobs)', 20],
  ['jobs{q="a"}', 1],
  ['jobs{r="x",q="b}"}', 20],
])('%s is %i', async (query, value) => {
  const { probe } = await scene((response) => response.end(TEXT));
  expect(await probe(query)).toEqual({ readings: [{ query, value }], problem: '' });
});

it('a rate needs two answers, and skips a counter that was reset', async () => {
  const counts = [100, 150, 5, 25];
  const { clock, probe } = await scene((response) => response.end(`hits ${counts.shift()}\n`));
  const rates = [];
  while (counts.length > 0) {
    rates.push((await probe('rate(hits)'))?.readings[0]?.value);
    await clock.advance(10_000);
  }
  expect(rates).toEqual([undefined, 5, undefined, 2]);
});

it.each<[string, Answer]>([
  ['has no such metric', (response) => response.end('<html>')],
  ['status 302', (response) => response.writeHead(302, { location: '/' }).end()],
  ['has more than', (response) => response.end(Buffer.alloc(3e6))],
  ['did not answer within', (_response, clock) => clock.advance(2_000)],
  ['did not answer within', (response, clock) => response.write('jobs', () => clock.advance(2_000))],
  ['socket hang up', (response) => response.destroy()],
])('says that an endpoint failed: %s', async (words, answer) => {
  const { probe } = await scene(answer);
  expect(await probe('jobs')).toEqual({ readings: [], problem: expect.stringContaining(words) });
});

it('any label value stays one value, when written and when read', async () => {
  const text = fc.string({ unit: fc.constantFrom('"', '\\', '\n', '}', ',', 'jobs 1', 'é') });
  await fc.assert(
    fc.property(text, fc.nat(), (q, value) => {
      const written = metric('jobs', 'Jobs.', [[labelText({ q }), value]]);
      expect(written.split('\n')).toHaveLength(4);
      expect(metricValue(written, { kind: 'sum', name: 'jobs', labels: [labelText({ q })] })).toBe(value);
    }),
    { seed: 1 },
  );
});
