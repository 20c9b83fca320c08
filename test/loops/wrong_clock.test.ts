// Schedules of jobs and backups after the leader's clock was ahead.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { checkCluster } from '../../shared/doctor/cluster_checks.ts';
import { isBackupDue } from '../../shared/schedule/backup_time.ts';
import { OperatedLoops } from './operated.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

let loops: OperatedLoops;

beforeEach(() => {
  loops = new OperatedLoops();
  return loops.start(2, 2);
});
afterEach(() => loops.stop());

const create = (name: string, schedule: string) =>
  loops.create(name, {
    mode: { kind: 'replicated-job', totalCompletions: 1, maxConcurrent: 1 },
    labels: { 'skein.schedule': schedule, 'skein.schedule.overlap': 'replace' },
  });

async function runsIn(name: string, ms: number): Promise<number> {
  const newest = () => loops.service(name).runs?.[0]?.iteration ?? -1;
  const seen = new Set([newest()]);
  for (let passed = 0; passed < ms; passed += 10_000) {
    await loops.clock.advance(10_000);
    seen.add(newest());
  }
  return seen.size - 1;
}

it.each(['* * * * *', '@every 1m'])(
  '%s keeps its rate after the clock was two years ahead',
  async (schedule) => {
    await create('old', schedule);
    loops.clock.aheadMs = 730 * DAY_MS;
    await runsIn('old', 2 * MINUTE_MS);
    loops.clock.aheadMs = 0;
    expect(await runsIn('old', 30_000)).toBeLessThanOrEqual(1);
    expect(await runsIn('old', 4 * MINUTE_MS)).toBe(4);
    await create('new', schedule);
    expect(loops.service('new').schedule?.nextAt).toBeLessThanOrEqual(loops.clock.now() + MINUTE_MS);
    const cluster = { nodes: [], services: [], tasks: [], timeOfDay: loops.store.timeOfDay() };
    expect(checkCluster(cluster, loops.store.now())).toContainEqual(
      expect.objectContaining({ kind: 'dates-ahead', severity: 'note' }),
    );
  },
);

it('a run that hangs is found while the store is two years ahead', async () => {
  loops.clock.aheadMs = 730 * DAY_MS;
  await loops.create('j', {
    mode: { kind: 'replicated-job', totalCompletions: 1, maxConcurrent: 1 },
    labels: { 'skein.schedule': '* * * * *' },
  });
  loops.clock.aheadMs = 0;
  await runsIn('j', 6 * MINUTE_MS);
  const cluster = {
    nodes: [],
    services: [loops.service('j')],
    tasks: [],
    timeOfDay: loops.store.timeOfDay(),
  };
  expect(checkCluster(cluster, loops.store.now()).map(({ kind }) => kind)).toContain('job-hangs');
});

it('a small step back repeats no run', async () => {
  await create('j', '* * * * *');
  expect(await runsIn('j', 3 * MINUTE_MS)).toBe(3);
  loops.clock.aheadMs = -2 * MINUTE_MS;
  expect(await runsIn('j', 2 * MINUTE_MS)).toBe(0);
  expect(await runsIn('j', 2 * MINUTE_MS)).toBe(2);
});

it.each([
  ['its time is tomorrow', 3 * HOUR_MS + MINUTE_MS, DAY_MS, false],
  ['the clock went back an hour after the backup', 2 * HOUR_MS + MINUTE_MS, DAY_MS, false],
  ['the clock was three days ahead', 12 * HOUR_MS, 4 * DAY_MS, true],
])('a nightly backup, if %s', (_scenario, now, dueDay, isDue) => {
  const plan = { isPaused: false, dueAt: dueDay + 3 * HOUR_MS, settings: { schedule: '0 3 * * *' } };
  expect(isBackupDue(plan, now)).toBe(isDue);
  expect(isBackupDue({ ...plan, isPaused: true }, now)).toBe(false);
});
