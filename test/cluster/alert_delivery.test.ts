// One alert and its end reach Debian 13's ntfy, with their real times. So this waits for about two minutes.
// alerts.test.ts has more faults and a mail server, in the long run.
import { describe, expect } from 'vitest';
import { useCluster } from './support/cluster.ts';
import { proveNetworks } from './support/network_truth.ts';
import { awaitMessage, hasNtfy, published, startNtfy } from './support/ntfy.ts';
import { test } from './support/stack_bed.ts';

const WAIT_MS = 300_000;
const FAULT = 'service site has a fault';

describe.runIf(hasNtfy)('an alert', { timeout: 3 * WAIT_MS }, () => {
  const cluster = useCluster({ managers: 1, workers: 1 });

  // The leader sees this fault in its store, with no wait for a heartbeat or for a node's facts.
  test('tells of a service that has lost its only node, and of its return', async ({
    folder,
    onTestFinished,
  }) => {
    const ntfy = await startNtfy(folder);
    onTestFinished(async () => {
      await ntfy.end();
    });
    await folder.skein('alert add phone --ntfy ntfy.url');
    await folder.skein(
      'service create -d --name site --stop-signal SIGKILL --constraint node.role==worker web:1',
    );
    await cluster.whole('site', 1, WAIT_MS);

    await folder.skein('node update --availability drain h2');
    const begin = await awaitMessage(`WARNING: ${FAULT}`, WAIT_MS);
    expect(begin.message).toMatch(/^Since .*site has 1 task waiting.*Run: skein service ps --explain site/s);
    expect(await folder.skein('alert ls')).toContain(FAULT);

    await folder.skein('node update --availability active h2');
    const end = await awaitMessage(`Resolved: ${FAULT}`, WAIT_MS);
    expect(end.message).toMatch(/^It is over\./);
    expect(await folder.skein('alert ls')).not.toContain(FAULT);
    // The machine's own kernel or disk may cause other alerts.
    expect((await published()).filter(({ title }) => title.endsWith(FAULT))).toEqual([begin, end]);
    await proveNetworks(cluster.hosts, 'h1');
  });
});
