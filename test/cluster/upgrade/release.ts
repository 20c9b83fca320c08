// A cluster of an earlier release, and the steps that upgrade it node by node. It does not know what a release can store.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { Cluster, type Layout } from '../support/cluster.ts';
import { run } from '../support/command.ts';
import { eventually } from '../support/eventually.ts';
import { daemonPid, type Host, lab, logOf, projectRoot, socketOf } from '../support/lab.ts';
import { SECOND } from '../support/services.ts';
import { BUILD_LIMIT_MS, buildRelease, releaseFolder } from './build.ts';

/** A daemon has three periods for its restart. A busy machine needs more than the usual 15 s, and tasks would be replaced. */
const HEARTBEAT_NS = 30 * SECOND;
/** Five times the default, because the tests choose the leader, and a stalled machine must not elect another one. */
const ELECTION_TICKS = 50;

/** Only ends a test that hangs. The longest takes a minute, and more than four at a load of 14 on two cores. */
export const UPGRADE_LIMIT_MS = 900_000;

export interface Stored {
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly Raft?: object };
}

function commandOf(build: string) {
  return (host: Host, line: string, input = '') =>
    run(join(build, 'bin/skein'), ['-H', `unix://${socketOf(host)}`, ...line.split(' ')], { input });
}

/** The command of this tree. */
export const skein = commandOf(projectRoot);

/** Reads the daemon's command line, because this tree may still have the version of the last release. */
async function expectBuild(host: Host, build: string): Promise<void> {
  const words = (await readFile(`/proc/${await daemonPid(host)}/cmdline`, 'utf8')).split('\0');
  expect(words, `the daemon of ${host}`).toContain(join(build, 'bin/skeind'));
}

async function allowSlowMachine(cluster: Cluster): Promise<void> {
  await eventually('the cluster has longer time-outs', 20_000, async () => {
    const { Version, Spec } = (await cluster.on('h1').call('GET', '/swarm')) as Stored;
    await cluster.on('h1').call('POST', `/swarm/update?version=${Version.Index}`, {
      ...Spec,
      Dispatcher: { HeartbeatPeriod: HEARTBEAT_NS },
      Raft: { ...Spec.Raft, ElectionTick: ELECTION_TICKS },
    });
    return true;
  });
}

async function countSessions(host: Host): Promise<number> {
  return (await logOf(host)).filter((line) => line.includes('"session with the leader"')).length;
}

/** Raises a cluster of that commit around the tests of a suite. */
export function useRelease(commit: string, layout: Layout) {
  const cluster = new Cluster(layout);
  const old = releaseFolder(commit);

  beforeAll(() => buildRelease(commit), BUILD_LIMIT_MS);
  beforeAll(async () => {
    process.env['SKEIN_LAB_PROGRAM'] = join(old, 'bin/skeind');
    try {
      await cluster.raise();
    } finally {
      delete process.env['SKEIN_LAB_PROGRAM'];
    }
    await Promise.all(cluster.hosts.map((host) => expectBuild(host, old)));
    await allowSlowMachine(cluster);
  });
  beforeEach(({ onTestFailed }) => onTestFailed(() => cluster.showLogs()));
  afterAll(() => lab.down());

  const start = async (host: Host, build: string): Promise<void> => {
    const sessions = await countSessions(host);
    await lab.start(host, { SKEIN_LAB_PROGRAM: join(build, 'bin/skeind') });
    await expectBuild(host, build);
    // A node stays ready during a restart, so its state does not show that the leader knows the new daemon.
    await eventually(`${host} has a new session`, 60_000, async () => (await countSessions(host)) > sessions);
  };
  const startOld = (host: Host) => start(host, old);

  const isBack = (host: Host) =>
    eventually(`${host} is back`, 20_000, async () => {
      const isManager = cluster.managers.includes(host);
      const node = await cluster.node(host, isManager ? host : 'h1');
      return (
        node?.Status.State === 'ready' && (!isManager || node.ManagerStatus?.Reachability === 'reachable')
      );
    });
  const upgrade = async (host: Host): Promise<void> => {
    await lab.stop(host);
    await start(host, projectRoot);
    await isBack(host);
  };
  const containersOf = async (service: string) =>
    (await cluster.running(service)).map((task) => task.ID).sort();

  /** The old leader comes back as a follower. */
  const loseLeadership = async (
    leader: Host,
    witness: Host,
    meanwhile?: () => Promise<void>,
  ): Promise<void> => {
    await lab.stop(leader);
    await eventually('another leader', 20_000, async () => (await cluster.leader(witness)) !== leader);
    await meanwhile?.();
    await startOld(leader);
    await isBack(leader);
  };

  return { cluster, upgrade, containersOf, loseLeadership, startOld, oldSkein: commandOf(old) };
}
