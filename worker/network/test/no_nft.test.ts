// A host where nft fails or hangs, for a while or for good. Networking still starts, says why tasks are refused, takes
// tasks that need no network, and recovers by itself. Root only.
import { chmodSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Clock } from '../../../shared/clock.ts';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { LinuxNetworkPlane } from '../plane.ts';
import { Fabric, call, identityOf, sh, checkNetworks } from './fabric.ts';
import { requestOf, serviceOf, viewOf } from './views.ts';

const never = new AbortController().signal;
const NET = 'netnonft0001';
const TASK = { id: 'tasknonft001', host: 1, address: '10.9.0.11' };
/** Timeouts take a quarter of their time. */
const HASTE = 4;
const hastyClock: Clock = {
  now: () => systemClock.now(),
  slices: systemClock.slices,
  monotonic: () => systemClock.monotonic() * HASTE,
  after: (delayMs, callback) => systemClock.after(delayMs / HASTE, callback),
  sleep: (delayMs, signal) => systemClock.sleep(delayMs / HASTE, signal),
};

describe.runIf(process.getuid?.() === 0)('an nft', () => {
  const path = process.env['PATH'] ?? '';
  let fabric: Fabric;
  let plane: LinuxNetworkPlane;
  let hindrance = '';

  beforeEach(() => {
    fabric = new Fabric(1);
    const programs = join(fabric.directory, 'programs');
    hindrance = join(fabric.directory, 'hindrance');
    mkdirSync(programs);
    writeFileSync(
      join(programs, 'nft'),
      `#!/bin/sh\nif [ -e ${hindrance} ]; then . ${hindrance}; fi\nPATH='${path}' exec nft "$@"\n`,
    );
    chmodSync(join(programs, 'nft'), 0o755);
    process.env['PATH'] = `${programs}${delimiter}${path}`;
    const { execRoot, namespace } = fabric.host(1);
    plane = new LinuxNetworkPlane(
      { clock: hastyClock, log: silentLogger },
      { execRoot, hostNamespace: namespace, balancer: fabric.balancer },
    );
    fabric.host(1).plane = plane;
  });

  afterEach(async () => {
    await fabric.destroy();
    process.env['PATH'] = path;
  });

  it.each([
    ['fails', 'echo "Operation not supported" >&2; exit 1', /Operation not supported/],
    ['hangs', 'exec sleep 60', /nft did not end within/],
  ])(
    'that %s: tasks are refused with the reason until it works again, and the node can leave',
    async (_, script, reason) => {
      writeFileSync(hindrance, script);
      await plane.start();
      plane.setIdentity(identityOf(fabric.host(1)));
      plane.setView(viewOf(fabric.hosts, NET, '10.9.0.0/24', [serviceOf('web', '10.9.0.2', [TASK])]));
      expect(plane.hindrance).toMatch(reason);
      for (const local of ['host', 'none']) {
        await plane.attach(requestOf(`task${local}0001`, [[local, '']]), never);
      }
      await expect(plane.attach(requestOf(TASK.id, [[NET, TASK.address]]), never)).rejects.toThrow(reason);
      const told = new Map((await plane.report()).map(({ networkId, problems }) => [networkId, problems]));
      expect(told.get('host')).toEqual([expect.stringMatching(reason)]);
      expect(told.get(NET)).toEqual([expect.stringMatching(reason)]);

      rmSync(hindrance);
      await expect.poll(() => plane.hindrance).toBe('');
      const { netnsPath } = await plane.attach(requestOf(TASK.id, [[NET, TASK.address]]), never);
      fabric.serve(netnsPath, TASK.id, 80);
      // The tables follow an attachment; without them a task cannot call itself through the virtual address.
      await checkNetworks(plane);
      expect(await call(netnsPath, '10.9.0.2', 80)).toContain(TASK.id);

      writeFileSync(hindrance, script);
      await plane.destroyAll();
      expect(readdirSync(join(fabric.host(1).execRoot, 'netns'))).toEqual([]);
      expect(sh(fabric.host(1).namespace, 'ip -br link')).not.toContain('sk-');
    },
    60_000,
  );
});
