import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { serviceSpec } from '../../test/support/objects.ts';
import { readSchedule } from './labels.ts';
import { nextTime, timesProblem } from './times.ts';

it.each([
  ['0 3 * * *', 'UTC', '01-01T00:00:00', '01-01T03:00:00 01-02T03:00:00'],
  ['0 3 * * *', 'Europe/Berlin', '01-01T00:00:00', '01-01T02:00:00 01-02T02:00:00'],
  ['CRON_TZ=Asia/Tokyo 0 12 * * *', 'UTC', '01-01T00:00:00', '01-01T03:00:00 01-02T03:00:00'],
  ['0/20 * * * * ?', 'UTC', '01-01T00:00:00', '01-01T00:00:20 01-01T00:00:40'],
  ['0 0 2 * MON', 'UTC', '01-01T00:00:00', '01-02T00:00:00 01-04T00:00:00'],
  ['@daily', 'UTC', '01-01T00:00:00', '01-02T00:00:00 01-03T00:00:00'],
  ['@every 1h30m', 'UTC', '01-01T00:00:07', '01-01T01:30:07 01-01T03:00:07'],
  // Summer time leaves 2:30 out in March, and has it twice in October.
  ['30 2 * * *', 'Europe/Berlin', '03-28T00:00:00', '03-28T01:00:00 03-29T00:30:00'],
  ['30 2 * * *', 'Europe/Berlin', '10-31T00:00:00', '10-31T00:30:00 11-01T01:30:00'],
])('%s in %s after %s', (expression, timeZone, from, expected) => {
  const anchor = Date.parse(`2027-${from}Z`);
  const first = nextTime({ expression, timeZone }, anchor, anchor);
  const second = nextTime({ expression, timeZone }, first + 700, anchor);
  expect([first, second].map((time) => new Date(time).toISOString().slice(5, 19)).join(' ')).toBe(expected);
});

it.each([
  [{ 'skein.schedule': '3 *' }, /write minute, hour/],
  [{ 'skein.schedule': '2030-01-01T00:00:00' }, /write minute, hour/],
  [{ 'skein.schedule': '@reboot' }, /write minute, hour/],
  [{ 'skein.schedule': '61 * * * *' }, /61/],
  [{ 'skein.schedule': '0 0 30 2 *' }, /no such day/],
  [{ 'skein.schedule': '@every 10ms' }, /between a second and a year/],
  [{ 'skein.schedule': '@every 1d2h' }, /such as 90s/],
  [{ 'skein.schedule': '1,'.repeat(200) }, /at most 256/],
  [{ 'skein.schedule': '@daily', 'skein.schedule.time-zone': 'Berlin' }, /unknown time zone/],
  [{ 'skein.schedule': '@daily', 'skein.schedule.timezone': 'UTC' }, /unknown label/],
  [{ 'skein.schedule': '@daily', 'skein.schedule.overlap': 'yes' }, /skip, replace or allow/],
  [{ 'skein.schedule': '@daily', 'skein.schedule.catch-up': 'all' }, /none or once/],
  [{ 'skein.schedule': '@daily', 'swarm.cronjob.enable': 'true' }, /twice/],
  [{ 'skein.schedule.overlap': 'skip' }, /need a schedule/],
  [{ 'swarm.cronjob.enable': '1', 'swarm.cronjob.replicas': '0' }, /between 1 and/],
])('wrong labels %# are explained', (labels, problem) => {
  expect(readSchedule(serviceSpec({ labels, mode: { kind: 'global-job' } })).problem).toMatch(problem);
});

it('an accepted expression always has a later time, also while summer time ends', async () => {
  const field = fc.constantFrom('*', '*', '*', '?', '0', '2', '1-5', '*/7', '2,4', '31', 'L', '*/0', '');
  const night = fc.integer({ min: 0, max: 3 * 3_600_000 }).map((ms) => Date.UTC(2027, 9, 30, 23, 30) + ms);
  await fc.assert(
    fc.property(fc.array(field, { minLength: 5, maxLength: 6 }), night, (fields, after) => {
      const times = { expression: fields.join(' '), timeZone: 'Europe/Berlin' };
      return timesProblem(times) !== undefined || nextTime(times, after, after) > after;
    }),
    { seed: 1, numRuns: 300 },
  );
});
