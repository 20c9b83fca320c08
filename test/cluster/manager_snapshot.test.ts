// One of three managers returns to a snapshot of its raft files, while the others run on.
import { rm } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import type { FindingList } from '../../shared/api/findings.ts';
import { useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, logOf, stateOf } from './support/lab.ts';
import { service } from './support/services.ts';

const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const LIMIT_MS = 60_000;

describe.runIf(isLong)('a manager that returns to a snapshot', { timeout: 240_000 }, () => {
  const cluster = useCluster({ managers: 3 });
  let writes = 0;

  async function copyFolder(host: Host, from: string, to: string): Promise<void> {
    await rm(`${stateOf(host)}/${to}`, { recursive: true, force: true });
    await run('cp', ['-a', `${stateOf(host)}/${from}`, `${stateOf(host)}/${to}`]);
  }

  /** Containers run on meanwhile. */
  async function copy(host: Host, from: string, to: string): Promise<void> {
    await lab.stop(host);
    await copyFolder(host, from, to);
    await lab.start(host);
  }
  const takeSnapshot = (host: Host) => copy(host, 'manager', 'snapshot');
  const returnToSnapshot = (host: Host) => copy(host, 'snapshot', 'manager');

  /** The host's manager takes a write, and all count it as reachable. */
  async function serves(host: Host): Promise<void> {
    await eventually(`${host} serves`, LIMIT_MS, async () => {
      writes += 1;
      await cluster.on(host).call('POST', '/configs/create', { Name: `c${writes}`, Data: 'eA==' });
      return (await cluster.node(host, host))?.ManagerStatus?.Reachability === 'reachable';
    });
  }

  function findingOn(host: Host, kind: string) {
    return eventually(`${host} finds ${kind}`, LIMIT_MS, async () => {
      const { Findings } = (await cluster.on(host).call('POST', '/skein/doctor')) as FindingList;
      return Findings.find(({ Kind }) => Kind === kind);
    });
  }

  async function fallBehind(host: Host): Promise<void> {
    await takeSnapshot(host);
    await serves(host);
    await returnToSnapshot(host);
    await findingOn(host, 'manager-behind');
  }

  test('stays off, also under the next leader, until the advice makes it a new member', async () => {
    const placement = { Constraints: ['node.hostname==h3'] };
    const container = { Mounts: [{ Type: 'volume', Source: 'data', Target: '/data' }] };
    await cluster.on('h1').createService(service('db', { placement, container }));
    const [task] = await cluster.whole('db', 1, LIMIT_MS);
    const before = await cluster.node('h3');
    await fallBehind('h3');
    const log = (await logOf('h3')).join('\n');
    expect(log).toContain(`skein node demote ${before?.ID} && skein node promote ${before?.ID}`);
    expect(log).not.toContain('    at ');

    await lab.stop('h1');
    await lab.start('h1');
    await serves('h1');
    await lab.stop('h3');
    await lab.start('h3');
    await findingOn('h3', 'manager-behind');

    const { Command } = await findingOn('h2', 'manager-behind');
    await lab.exec('h2', ['sh', '-c', Command]);
    await serves('h3');
    const [after] = await cluster.whole('db', 1, LIMIT_MS, 'h3');
    expect(after?.Status.ContainerStatus?.PID).toBe(task?.Status.ContainerStatus?.PID);
  });

  test('of an earlier member is unreachable, until the second advice is followed', async () => {
    await returnToSnapshot('h3');
    const advice = await eventually('a second advice', LIMIT_MS, async () => {
      return (await findingOn('h2', 'manager-unreachable')).Otherwise?.[0];
    });
    await lab.exec('h2', ['sh', '-c', advice]);
    await serves('h3');
  });

  test('catches up if it led until a power cut, because the next leader knows nothing of its log', async () => {
    const leader = await cluster.leader();
    await copyFolder(leader, 'manager', 'snapshot');
    await serves(leader);
    // An orderly stop would hand leadership over, and confirm the log to the next leader.
    await lab.kill(leader);
    await copyFolder(leader, 'snapshot', 'manager');
    await lab.boot(leader);
    await serves(leader);
  });

  test('can still force a new cluster', async () => {
    const behind = (await cluster.leader()) === 'h3' ? 'h2' : 'h3';
    await fallBehind(behind);
    await Promise.all(cluster.hosts.filter((host) => host !== behind).map((host) => lab.kill(host)));
    await lab.exec(behind, ['skein', 'swarm', 'init', '--force-new-cluster']);
    await lab.stop(behind);
    await lab.start(behind);
    await serves(behind);
  });
});
