// One row for each kind of finding. The row provokes it, sees the same title in the doctor, the alert, `top`, the web page
// and the metrics, follows the advice, and sees it end everywhere.
import { hostname } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { doctorText } from '../../cli/system/doctor.ts';
import { findingLines } from '../../cli/top/findings.ts';
import { Doctor } from '../../daemon/doctor/doctor.ts';
import { titleOf } from '../../manager/watch/alerts/channels/words.ts';
import { findingMetrics } from '../../manager/watch/metrics/finding_metrics.ts';
import { KINDS } from '../../shared/doctor/kinds.ts';
import { noLeader } from '../../shared/rpc/errors.ts';
import { entryOf } from '../../ui/model/findings.ts';
import { CONTEXT } from '../loops/operated.ts';
import { soundFacts } from '../support/sound_facts.ts';
import { VirtualClock } from '../support/virtual_clock.ts';
import { DATA_ROWS } from './data_rows.ts';
import { NODE_ROWS } from './node_rows.ts';
import { WatchedScene } from './scene.ts';
import { SERVICE_ROWS } from './service_rows.ts';

const ROWS = { ...NODE_ROWS, ...SERVICE_ROWS, ...DATA_ROWS };
/** An alert begins within this time, and ends within it too. */
const ALERT_MS = 120_000;

/** The doctor asks for a fresh look. The others poll the kept list. */
async function views(scene: WatchedScene) {
  const kept = await scene.answered(() => scene.findings.list(CONTEXT));
  const fresh = await scene.answered(() => scene.findings.examine({ askerId: 'n1' }, CONTEXT));
  const texts = {
    doctor: doctorText(fresh),
    top: findingLines(kept).join('\n'),
    page: kept.Findings.map((finding) => entryOf(finding).title).join('\n'),
    metrics: findingMetrics(kept),
  };
  const placesOf = (title: string) =>
    Object.entries(texts)
      .filter(([, text]) => text.includes(title))
      .map(([place]) => place);
  return { findings: fresh.Findings, placesOf };
}

it('each kind of finding has a row', () => {
  expect([...Object.keys(ROWS), 'node-cut-off'].sort()).toEqual(Object.keys(KINDS).sort());
});

it.each(Object.entries(ROWS))('%s is told in each place, and its advice ends it', async (kind, row) => {
  const scene = new WatchedScene();
  await scene.start();
  onTestFinished(() => scene.stop());
  const [severity = '', title = ''] = row.title.split(': ');
  expect((await views(scene)).findings).toEqual([]);

  await row.provoke(scene);
  await scene.clock.advance(ALERT_MS);
  const during = await views(scene);
  const finding =
    during.findings.find(({ Kind }) => Kind === kind) ?? expect.fail(JSON.stringify(during.findings));
  expect(finding).toMatchObject({ Severity: severity, Title: title });
  expect(finding.Command).toEqual(
    typeof row.command === 'string' ? row.command : expect.stringMatching(row.command),
  );
  expect(during.placesOf(title)).toEqual(['doctor', 'top', 'page', 'metrics']);

  await scene.follow(finding);
  await row.mend?.(scene, finding);
  await scene.clock.advance(ALERT_MS);
  expect((await views(scene)).placesOf(title)).toEqual([]);

  const isAlert = severity !== 'note' && !row.isQuiet;
  const messages = scene.letters.map(titleOf).filter((line) => line.endsWith(title));
  expect(messages).toEqual(isAlert ? [`${severity.toUpperCase()}: ${title}`, `Resolved: ${title}`] : []);
});

it('manager-behind hides its symptoms, and a worker cannot claim it', async () => {
  const scene = new WatchedScene();
  await scene.start();
  onTestFinished(() => scene.stop());
  scene.facts.set('n2', () => ({ isManagerBehind: true }));
  expect((await views(scene)).findings).toEqual([]);
  await NODE_ROWS['manager-behind']?.provoke(scene);
  expect((await views(scene)).findings.map(({ Kind }) => Kind)).toEqual(['manager-behind']);
});

// No leader can list this one, so only the node's own doctor shows it.
it('node-cut-off is told by the doctor of a locked manager, until it is unlocked', async () => {
  const node = { state: 'locked', standing: () => undefined, status: () => ({ state: node.state }) };
  const doctor = Object.assign(Reflect.construct(Doctor, [{ node }, {}]), {
    facts: async () => soundFacts(0),
  });
  const text = doctorText(await doctor.report(CONTEXT.signal));
  expect(text).toContain(`node ${hostname()} cannot reach the leader`);
  expect(text).toContain('Run there: skein swarm unlock');
  node.state = 'active';
  expect((await doctor.report(CONTEXT.signal)).Findings).toEqual([]);
});

it.each([
  ['was removed', { isRemoved: true }, /was removed from the cluster.*Run there: skein swarm leave --force/s],
  ['has an earlier root', { stranger: 'h1:2377' }, /h1:2377 has another root.*skein swarm leave --force/s],
])('the doctor of a manager that %s advises to leave, and no new cluster', async (_, known, advice) => {
  const node = {
    standing: () => ({
      identity: { role: 'manager' },
      connection: { state: 'disconnected', ...known },
    }),
    status: () => ({ state: 'active' }),
    control: () => ({ getCluster: () => Promise.reject(noLeader()) }),
  };
  const doctor = Object.assign(Reflect.construct(Doctor, [{ node, clock: new VirtualClock() }, {}]), {
    facts: async () => soundFacts(0),
  });
  const text = doctorText(await doctor.report(CONTEXT.signal));
  expect(text).toMatch(advice);
  expect(text).not.toContain('--force-new-cluster');
});

it('a manager that is down may be locked only if the cluster has autolock', async () => {
  const scene = new WatchedScene();
  await scene.start();
  onTestFinished(() => scene.stop());
  const problem = async () =>
    (await views(scene)).findings.find(({ Kind }) => Kind === 'manager-unreachable')?.Problem;
  await NODE_ROWS['manager-unreachable']?.provoke(scene);
  await scene.setNode('n2', { state: 'down' });
  expect(await problem()).not.toContain('unlock');
  await scene.store.update((tx) => {
    for (const cluster of [...tx.all('cluster')]) {
      tx.update('cluster', { ...cluster, spec: { ...cluster.spec, encryption: { autoLockManagers: true } } });
    }
  });
  expect(await problem()).toContain('is locked until you run `skein swarm unlock` there');
});
