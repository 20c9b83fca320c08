// The node's network plane is made anew when it could not start. Root only.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { Fabric } from '../../worker/network/test/fabric.ts';
import { NodeNetwork } from './node_network.ts';

describe.runIf(process.getuid?.() === 0)('the network of a node', () => {
  let fabric: Fabric;
  let network: NodeNetwork;

  beforeEach(() => {
    fabric = new Fabric(0);
    network = new NodeNetwork(
      {
        clock: systemClock,
        log: silentLogger,
        survivors: () => [],
        ownViews: () => [],
        beforeLeave: async () => undefined,
      },
      {
        execRoot: join(fabric.directory, 'exec'),
        balancer: 'nft',
        hostNamespace: fabric.client,
      },
    );
  });
  afterEach(async () => {
    await network.leave();
    await fabric.destroy();
  });

  it('starts when what was in its way is gone', async () => {
    // Where the folder of the tasks' records belongs.
    const file = join(fabric.directory, 'exec', 'network');
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, '');
    await expect(network.started()).rejects.toThrow();
    expect(network.hindrance).toBeUndefined();
    rmSync(file);
    const plane = await network.started();
    expect([plane, network.hindrance]).toEqual([network.plane, '']);
  });
});
