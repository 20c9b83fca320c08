import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { storageOf } from '../../shared/model/volumes/storage.ts';
import { containerSpec, task, taskSpec } from '../../test/support/objects.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { fileSystemOf } from '../kernel/mounts/mount_table.ts';
import { ANONYMOUS_LABEL, type LocalVolume } from './api.ts';
import { NodeData } from './node_data.ts';

function volume(name: string, options = {}, labels = {}): LocalVolume {
  return { name, driver: 'local', mountpoint: '', labels, options, createdAt: 1, usedAt: 2 };
}

it('tells of each named volume and written path whether it is data of this node', async () => {
  // Not in /tmp, which is a folder of the system.
  const folder = await mkdtemp('/var/tmp/skt-data-');
  onTestFinished(() => rm(folder, { recursive: true }));
  const [file, link, missing] = [join(folder, 'file'), join(folder, 'link'), join(folder, 'missing')];
  await writeFile(file, '');
  await symlink(folder, link);
  const mounts = [folder, file, link, missing, '/etc'].map(
    (source) => ({ type: 'bind', source, target: source, readOnly: false }) as const,
  );
  const writer = task({ id: 't', spec: taskSpec({ container: containerSpec({ mounts }) }) });
  const volumes = [
    volume('plain'),
    volume('disk', { type: 'ext4', device: '/dev/sdb' }),
    volume('nfs', { type: 'nfs', device: ':/x', o: 'addr=nas.example' }),
    volume('memory', { type: 'tmpfs', device: 'tmpfs' }),
    volume('nameless', {}, { [ANONYMOUS_LABEL]: '' }),
  ];
  const never = () => () => undefined;
  const data = new NodeData({
    clock: new VirtualClock(),
    databases: { verdicts: async () => () => ({}), onChange: never, wake: () => undefined },
    volumes: { holdersOf: () => [], list: async () => volumes, onChange: never },
    tasks: { list: () => [writer], get: () => writer, onStatus: never },
  });
  const examined = new Promise<void>((resolve) => data.onChange(() => resolve()));
  await data.dataVolumes();
  await examined;
  const told = (await data.dataVolumes()).map(({ name, storage = 'local' }) => [name, storage]);
  expect(Object.fromEntries(told)).toEqual({
    [folder]: 'local',
    [file]: 'none',
    [link]: 'local',
    plain: 'local',
    disk: 'local',
    nfs: 'shared',
    memory: 'none',
  });

  const empty = await mkdtemp(join(folder, 'empty-'));
  const { dataId } = await data.findPath(folder);
  expect(dataId).not.toBe('');
  expect(await Promise.all([link, empty, file, missing].map((path) => data.findPath(path)))).toMatchObject([
    { exists: true, dataId },
    { exists: true, dataId: '', isEmptyFolder: true },
    { exists: true, dataId: '' },
    { exists: false },
  ]);
  volumes.push({ ...volume('full'), mountpoint: folder });
  expect(await Promise.all(['full', 'disk', 'absent'].map((name) => data.findPath(name)))).toEqual([
    { path: 'full', exists: true, dataId },
    { path: 'disk', exists: true, dataId: '' },
    { path: 'absent', exists: false, dataId: '' },
  ]);
});

it('reads the file system of a path from the deepest mount above it', async () => {
  expect(await fileSystemOf('/proc/1/status')).toBe('proc');
  expect(await fileSystemOf('/procession')).toBe(await fileSystemOf('/'));
});

it.each([
  ['shared', ['nfs4', 'cifs', 'ceph', 'fuse.glusterfs', 'fuse.rclone']],
  ['local', ['ext4', 'zfs', 'fuseblk', 'fuse.mergerfs', 'nfsd']],
])('takes for %s storage: %j', (storage, types) => {
  expect(new Set(types.map(storageOf))).toEqual(new Set([storage]));
});
