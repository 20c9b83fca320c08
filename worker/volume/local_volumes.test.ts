import {
  chownSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  statfsSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { MNT, umount2 } from '../kernel/mounts/mount.ts';
import { LocalVolumes } from './local_volumes.ts';

const never = new AbortController().signal;

let root: string;
let volumes: LocalVolumes;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
  volumes = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root });
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

describe('local volumes', () => {
  it('tell every part of a removal, also if one of them fails', async () => {
    const told: string[] = [];
    volumes.onRemoved(async ({ name }) => {
      told.push(`marks: ${name}`);
      throw new Error('the disk is full');
    });
    volumes.onRemoved(async ({ name }) => void told.push(`databases: ${name}`));
    await volumes.create({ name: 'data', labels: {}, options: {} });
    await volumes.remove('data');
    expect(told).toEqual(['marks: data', 'databases: data']);
  });

  it('are created once, and survive a restart', async () => {
    const made = await volumes.create({ name: 'data', labels: { a: 'b' }, options: {} });
    expect(await volumes.create({ name: 'data', labels: {}, options: {} })).toEqual(made);
    const again = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root });
    expect(await again.list()).toEqual([made]);
  });

  it('that a killed skeind had only begun are removed at its next start', async () => {
    const directory = join(root, 'volumes');
    await volumes.create({ name: 'whole', labels: {}, options: {} });
    const begun = ['bare', 'unrecorded/_data', 'torn/_data'];
    for (const path of [...begun, 'filled/_data/files', 'foreign/files', 'saved', 'lost+found']) {
      mkdirSync(join(directory, path), { recursive: true });
    }
    writeFileSync(join(directory, 'torn/volume.json.next'), '{');
    writeFileSync(join(directory, 'saved/volume.json.bak'), '{}');
    await new LocalVolumes({ clock: systemClock, log: silentLogger }, { root }).takeUp([]);
    expect(readdirSync(directory).sort()).toEqual(['filled', 'foreign', 'lost+found', 'saved', 'whole']);
  });

  it('are shared by replicas that ask for a new one at the same time', async () => {
    const request = { name: 'new', labels: {}, options: {} };
    const made = await Promise.all(Array.from({ length: 8 }, () => volumes.create(request)));
    expect(new Set(made.map(({ createdAt }) => createdAt)).size).toBe(1);
    expect(await volumes.list()).toEqual([made[0]]);
  });

  it.each(['', '../x', 'a/b', '.hidden', '-x'])('cannot have the name %j', async (name) => {
    await expect(volumes.create({ name, labels: {}, options: {} })).rejects.toThrow('is invalid');
  });

  it('cannot be removed or pruned while they are held', async () => {
    await volumes.create({ name: 'a', labels: {}, options: {} });
    await volumes.create({ name: 'b', labels: {}, options: {} });
    volumes.hold('a', 'task1');
    await expect(volumes.remove('a')).rejects.toThrow('volume is in use - [task1]');
    expect((await volumes.prune(() => true, never)).names).toEqual(['b']);
    await volumes.release('task1');
    await volumes.remove('a');
    await expect(volumes.inspect('a')).rejects.toThrow('get a: no such volume');
  });

  it('are filled from the image once, with links, modes and owners', async () => {
    const source = join(root, 'image');
    mkdirSync(join(source, 'sub'), { recursive: true, mode: 0o750 });
    writeFileSync(join(source, 'sub/file'), 'hello');
    linkSync(join(source, 'sub/file'), join(source, 'same'));
    symlinkSync('/etc/passwd', join(source, 'link'));
    const owner = process.getuid?.() === 0 ? 33 : (process.getuid?.() ?? 0);
    chownSync(join(source, 'sub'), owner, owner);
    chownSync(source, owner, owner);
    const { mountpoint } = await volumes.create({ name: 'v', labels: {}, options: {} });
    await Promise.all([1, 2].map(() => volumes.contents.copyUp('v', mountpoint, source, never)));
    expect(readFileSync(join(mountpoint, 'sub/file'), 'utf8')).toBe('hello');
    expect(statSync(join(mountpoint, 'same')).ino).toBe(statSync(join(mountpoint, 'sub/file')).ino);
    expect(readlinkSync(join(mountpoint, 'link'))).toBe('/etc/passwd');
    expect(statSync(mountpoint)).toMatchObject({ uid: owner, gid: owner });
    expect(statSync(join(mountpoint, 'sub'))).toMatchObject({ uid: owner, gid: owner });
    writeFileSync(join(source, 'sub/file'), 'changed');
    await volumes.contents.copyUp('v', mountpoint, source, never);
    expect(readFileSync(join(mountpoint, 'sub/file'), 'utf8')).toBe('hello');
  });

  it('stay empty after a failed copy, so that the next container fills them', async () => {
    const { mountpoint } = await volumes.create({ name: 'v', labels: {}, options: {} });
    writeFileSync(join(root, 'file'), 'hello');
    // The source contains the volume, which cannot be copied into itself.
    await expect(volumes.contents.copyUp('v', mountpoint, root, never)).rejects.toThrow('into itself');
    expect(readdirSync(mountpoint)).toEqual([]);
    const source = join(root, 'image');
    mkdirSync(source);
    writeFileSync(join(source, 'file'), 'hello');
    await volumes.contents.copyUp('v', mountpoint, source, never);
    expect(readdirSync(join(root, 'volumes/v')).sort()).toEqual(['_data', 'volume.json']);
    expect(readdirSync(mountpoint)).toEqual(['file']);
  });
});

describe.runIf(process.getuid?.() === 0)('volumes with a file system', () => {
  const tmpfs = { type: 'tmpfs', device: 'tmpfs', o: 'size=1m,noexec' };
  const isMounted = (path: string): boolean =>
    readFileSync('/proc/self/mountinfo', 'utf8').includes(` ${path} `);

  afterEach(() => {
    for (const name of ['t', 'b']) {
      try {
        umount2(join(root, 'volumes', name, '_data'), MNT.DETACH);
      } catch {
        // Nothing is mounted there.
      }
    }
  });

  it('are mounted for the first container, and unmounted after the last', async () => {
    const volume = await volumes.create({ name: 't', labels: {}, options: tmpfs });
    await Promise.all(['c1', 'c2'].map((id) => volumes.mount(volume, id, never)));
    expect(statfsSync(volume.mountpoint)).toMatchObject({ type: 0x0102_1994, blocks: 256 });
    await volumes.unmount('c1');
    expect(isMounted(volume.mountpoint)).toBe(true);
    await volumes.unmount('c2');
    expect(isMounted(volume.mountpoint)).toBe(false);
  });

  it('stay mounted over a restart only if a container uses them', async () => {
    const source = join(root, 'source');
    mkdirSync(source);
    writeFileSync(join(source, 'file'), 'hello');
    const bind = { type: 'none', device: source, o: 'bind,ro' };
    const used = await volumes.create({ name: 't', labels: {}, options: tmpfs });
    const left = await volumes.create({ name: 'b', labels: {}, options: bind });
    await volumes.mount(used, 'c1', never);
    await volumes.mount(left, 'c2', never);
    expect(readdirSync(left.mountpoint)).toEqual(['file']);
    expect(() => writeFileSync(join(left.mountpoint, 'file'), '')).toThrow('EROFS');
    await expect(volumes.remove('b')).rejects.toThrow('something is mounted');

    const next = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root });
    await next.takeUp([{ id: 'c1', sources: [join(used.mountpoint, 'sub')] }]);
    expect([isMounted(used.mountpoint), isMounted(left.mountpoint)]).toEqual([true, false]);
    await next.remove('b');
    expect(readdirSync(source)).toEqual(['file']);
    await next.release('c1');
    expect(isMounted(used.mountpoint)).toBe(false);
  });

  it('that cannot be mounted lead to an error with the reason', async () => {
    const wrong = { type: 'tmpfs', device: 'tmpfs', o: 'colour=blue' };
    const volume = await volumes.create({ name: 't', labels: {}, options: wrong });
    await expect(volumes.mount(volume, 'c1', never)).rejects.toThrow("Unknown parameter 'colour'");
    const missing = { type: 'none', device: '/not/there', o: 'bind' };
    const changed = await volumes.create({ name: 't', labels: {}, options: missing });
    await expect(volumes.mount(changed, 'c1', never)).rejects.toThrow('cannot mount bind /not/there');
    expect(isMounted(volume.mountpoint)).toBe(false);
  });

  it('cannot have a size if the disk has no project quotas', async () => {
    // A tmpfs, which has no project quotas.
    const memory = mkdtempSync(`/dev/shm/skt-${process.pid}-`);
    try {
      const inMemory = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root: memory });
      const request = { name: 'small', labels: {}, options: { size: '1m' } };
      await expect(inMemory.create(request)).rejects.toThrow('option "size" needs project quotas');
      expect(readdirSync(join(memory, 'volumes'))).toEqual([]);
    } finally {
      rmSync(memory, { recursive: true, force: true });
    }
  });

  it('cannot replace volumes with data on this node', async () => {
    await volumes.create({ name: 't', labels: {}, options: {} });
    await expect(volumes.create({ name: 't', labels: {}, options: tmpfs })).rejects.toThrow(
      'volume t exists on this node with other options and has its data here',
    );
    expect(await volumes.create({ name: 't', labels: {}, options: {} })).toMatchObject({ options: {} });
  });
});
