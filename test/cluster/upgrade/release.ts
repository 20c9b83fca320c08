// A cluster of an earlier release, and the steps that upgrade it node by node. It does not know what a release can store.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { Cluster, type Layout } from '../support/cluster.ts';
import { run } from '../support/command.ts';
import { eventually } from '../support/eventually.ts';
import { daemonPid, type Host, lab, projectRoot, socketOf } from '../support/lab.ts';
import { BUILD_LIMIT_MS, buildRelease, releaseFolder } from './build.ts';

export interface Stored {
  readonly Version: { readonly Index: number };
  readonly Spec: object;
}

function commandOf(build: string) {
  return (host: Host, line: string, input = '') =>
    run(join(build, 'bin/skein'), ['-H', `unix://${socketOf(host)}`, ...line.split(' ')], { input });
}

/** The command of this tree. */
export const skein = commandOf(projectRoot);

/** Reads the daemon's command line, because this tree has the version of the last release until the next one. */
async function expectBuild(host: Host, build: string): Promise<void> {
  const words = (await readFile(`/proc/${await daemonPid(host)}/cmdline`, 'utf8')).split('\0');
  expect(words, `the daemon of ${host}`).toContain(join(build, 'bin/skeind'));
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
  });
  beforeEach(({ onTestFailed }) => onTestFailed(() => cluster.showLogs()));
  afterAll(() => lab.down());

  const start = async (host: Host, build: string): Promise<void> => {
    await lab.start(host, { SKEIN_LAB_PROGRAM: join(build, 'bin/skeind') });
    await expectBuild(host, build);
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
