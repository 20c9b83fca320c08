// What a process sees in conmon's mount namespace, and that the host notices nothing of it. Needs root.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readlinkSync, rmdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import { MNT, mount, umount2 } from '../../kernel/mounts/mount.ts';
import { mountsBelow } from '../../kernel/mounts/mount_table.ts';
import { MonitorMounts, type NeededFiles } from './monitor_mounts.ts';

/** The directory is a shared mount, as all mounts are under systemd. Each container's root has a file `mark`. */
async function setUp(trial: () => Promise<void> = () => Promise.resolve()) {
  const directory = mkdtempSync(join(tmpdir(), 'skt-mounts-'));
  mount('none', directory, 'tmpfs');
  const mounts = new MonitorMounts(
    { log: silentLogger, trial },
    { programs: ['/bin/sh'], directories: [directory] },
  );
  onTestFinished(() => {
    mounts.stop();
    umount2(directory, MNT.DETACH);
    rmdirSync(directory);
  });
  execFileSync('mount', ['--make-shared', directory]);
  const addRoot = (name: string): string => {
    const root = join(directory, name, 'merged');
    mkdirSync(root, { recursive: true });
    mount('none', root, 'tmpfs');
    writeFileSync(join(root, 'mark'), '');
    return root;
  };
  const earlier = addRoot('earlier');
  await mounts.start();
  const [later, own] = [addRoot('later'), addRoot('own')];
  const config: NeededFiles = {
    root: { path: own, readonly: false },
    mounts: [{ destination: '/proc', source: 'proc' }],
    annotations: {},
    process: { terminal: false },
    linux: { namespaces: [] },
  };
  const inside = <T>(work: () => T, change: Partial<NeededFiles> = {}) =>
    mounts.spawn({ ...config, ...change }, [join(directory, 'own')], work);
  return { directory, roots: [earlier, later, own], own, inside };
}

describe.runIf(process.getuid?.() === 0)("conmon's mount namespace", () => {
  it('has the root of its own container only', async () => {
    const { roots, inside } = await setUp();
    expect(inside(() => roots.map((root) => existsSync(join(root, 'mark'))))).toEqual([false, false, true]);
  });

  it('forwards no mount and no unmount to the host', async () => {
    const { directory, roots, own, inside } = await setUp();
    const changed = inside(() => {
      umount2(own);
      mount('none', join(directory, 'later'), 'tmpfs');
      return true;
    });
    expect([changed, await mountsBelow(directory)]).toEqual([true, roots]);
  });

  it('is left again when the work fails', async () => {
    const { inside } = await setUp();
    const place = () => ['ns/mnt', 'cwd'].map((name) => readlinkSync(`/proc/thread-self/${name}`));
    const before = place();
    expect(inside(() => expect.fail('no such program'))).toBeUndefined();
    expect(place()).toEqual(before);
  });

  it('is not used if a program does not run there', async () => {
    const { inside } = await setUp(() => Promise.reject(new Error('a library is missing')));
    expect(inside(() => true)).toBeUndefined();
  });

  it.each<[string, Partial<NeededFiles>]>([
    ['a bind mount', { mounts: [{ destination: '/host', source: '/' }] }],
    ['a root in another place', { root: { path: '/run/remapped', readonly: false } }],
    ['a terminal', { process: { terminal: true } }],
    ['hooks', { hooks: {} }],
    ['annotations', { annotations: { 'run.oci.hooks.stdout': '/mnt/log' } }],
  ])('is not used for a container with %s', async (_, change) => {
    const { inside } = await setUp();
    expect(inside(() => true, change)).toBeUndefined();
  });
});
