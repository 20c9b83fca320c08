import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock as clock } from '../../../shared/clock.ts';
import { silentLogger as log } from '../../../shared/log.ts';
import { folderWithMarker, swapForLink } from '../../../test/support/link_swap.ts';
import { createUserNamespace, pathForOthers } from '../../kernel/process/user_namespace.ts';
import { LocalVolumes } from '../../volume/local_volumes.ts';
import { UserRemap } from '../remap/user_remap.ts';
import { resolveMounts } from '../spec_mounts.ts';
import { canRunContainers, INSTALLED_RUNTIMES } from '../test/able.ts';
import { BusyboxHost, EMPTY_SPEC } from '../test/busybox.ts';

const never = new AbortController().signal;

describe.runIf(canRunContainers)('a subpath of a volume', () => {
  let host: BusyboxHost;
  let volumes: LocalVolumes;
  let inside: string;
  let outside: string;
  beforeEach(async () => {
    host = new BusyboxHost();
    volumes = new LocalVolumes({ clock, log }, { root: host.root });
    const { mountpoint } = await volumes.create({ name: 'data', labels: {}, options: {} });
    inside = folderWithMarker(join(mountpoint, 'sub'), 'inside\n');
    outside = folderWithMarker(join(host.directory, 'outside'), 'outside\n');
  });
  afterEach(() => host.dispose());

  function mountsOf(...subpaths: readonly string[]) {
    const mounts = subpaths.map((subpath, at) => ({
      type: 'volume' as const,
      source: 'data',
      target: `/m${at}`,
      readOnly: false,
      volume: { noCopy: false, labels: {}, subpath },
    }));
    return resolveMounts(volumes, 'c1', { ...EMPTY_SPEC, mounts }, [], never);
  }

  /** The runtime calls `keep` right before it starts conmon. */
  const swapLate = () => {
    swapForLink(inside, outside);
    return [];
  };
  const pins = () => readdirSync(join(host.execRoot, 'subpaths'));

  describe.each(INSTALLED_RUNTIMES)('with %s', (name) => {
    it.each(['first', 'second'])('is mounted as it was checked, at the %s start', async (start) => {
      const runtime = await host.runtime(name);
      const mounts = await mountsOf('sub', 'sub/marker');
      if (start === 'second') {
        await runtime.create(host.container('c1', 'exit', { mounts }));
        await runtime.clean('c1');
      }
      await runtime.create(host.container('c1', 'cat /m0/marker /m1', { mounts, keep: swapLate }));
      expect(pins()).toEqual([]);
      expect(runtime.get('c1')?.mounts.map(({ source }) => source)).toEqual([inside, `${inside}/marker`]);
      await runtime.startContainer('c1');
      await runtime.wait('c1');
      expect(host.log(runtime, 'c1')).toBe('inside\ninside\n');
    });
  });

  it('keeps the ids of its files with --userns-remap', async () => {
    chmodSync(host.directory, 0o711);
    mkdirSync(join(host.execRoot, 'remapped'), { recursive: true, mode: 0o711 });
    const map = { uid: 500_000, gid: 500_000, count: 65_536 };
    const forContainers = await createUserNamespace(clock, map, { hasHostRoot: false });
    const forMounts = await createUserNamespace(clock, map, { hasHostRoot: true });
    const { root, execRoot } = host;
    const remap = new UserRemap({ clock }, { root, execRoot, map, forContainers, forMounts });
    const network = await remap.createNetwork();
    onTestFinished(
      async () => void (await Promise.all([forContainers, forMounts, network].map((one) => one.close()))),
    );
    const runtime = await host.runtime('auto', { remap });
    const desired = host.container('c1', 'cat /m0/marker /m1; stat -c %u /m0 /m1', {
      mounts: await mountsOf('sub', 'sub/marker'),
      netnsPath: pathForOthers(network),
      keep: swapLate,
    });
    expect((await host.run(runtime, desired)).text).toBe('inside\ninside\n0\n0\n');
  });

  it.each(['sub', 'sub/marker'])('is refused if %s has got a link since the check', async (subpath) => {
    const runtime = await host.runtime();
    const mounts = await mountsOf(subpath);
    swapForLink(inside, outside);
    await expect(runtime.create(host.container('c1', 'exit', { mounts }))).rejects.toThrow(
      `the subpath ${subpath} was removed or replaced by a link`,
    );
    expect([...pins(), ...host.traces()]).toEqual([]);
  });

  it('that a killed skeind has left pinned is released, and keeps its files and mounts', async () => {
    const below = join(inside, 'below');
    mkdirSync(below);
    execFileSync('mount', ['-t', 'tmpfs', '--make-shared', 'tmpfs', below]);
    mkdirSync(join(below, 'deeper'));
    execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', join(below, 'deeper')]);
    const before = host.traces();
    const [killed, mounts] = [await host.runtime(), await mountsOf('sub')];
    await new Promise((pinned) => killed.subpaths.during(mounts, () => new Promise(() => pinned(undefined))));
    expect(pins()).toHaveLength(1);
    await host.runtime();
    expect([pins(), host.traces()]).toEqual([[], before]);
    expect(readFileSync(join(inside, 'marker'), 'utf8')).toBe('inside\n');
  });
});
