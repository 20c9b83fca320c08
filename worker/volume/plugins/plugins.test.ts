// A node's volumes beside a fake plugin. test/cluster/two_nodes/volume_plugins.ts has the real mounts.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { EXTERNAL_LABEL } from '../../../shared/api/stack_names.ts';
import { silentLogger } from '../../../shared/log.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import type { CreateVolume } from '../api.ts';
import { LocalVolumes } from '../local_volumes.ts';
import { pluginFolders } from './discovery.ts';
import { socketIn, withoutValues } from './protocol.ts';
import { FakePlugin } from './test/fake_plugin.ts';

const never = new AbortController().signal;
const SOON = { timeout: 20_000 };

let root: string;
let folder: string;
let clock: VirtualClock;
let plugin: FakePlugin;
let volumes: LocalVolumes;
let bound: string[];

async function restart(): Promise<void> {
  await volumes?.plugins.stop();
  const newMounter = () => ({
    mount: async ({ device }: { readonly device: string }) => void bound.push(device),
    unmount: async () => undefined,
  });
  volumes = new LocalVolumes({ clock, log: silentLogger, newMounter }, { root, pluginFolders: [folder] });
}

const listen = () => plugin.listen(join(folder, 'fake.sock'));
const create = (name: string, over: Partial<CreateVolume> = {}) =>
  volumes.create({ name, driver: 'fake', labels: {}, options: {}, ...over });
const listed = async () => (await volumes.list()).map(({ name, driver }) => `${name} ${driver}`).sort();
const called = (call: string) => expect.poll(() => plugin.calls, SOON).toContain(call);

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'skt-'));
  folder = join(root, 'plugins');
  mkdirSync(folder);
  clock = new VirtualClock();
  plugin = new FakePlugin();
  bound = [];
  await restart();
});
afterEach(async () => {
  await volumes.plugins.stop();
  await plugin.close();
  rmSync(root, { recursive: true, force: true });
});

describe('a plugin', () => {
  it('is noticed when it starts after skeind, and when it ends', async () => {
    const seen: string[] = [];
    volumes.plugins.onChange(() => seen.push(volumes.plugins.names().join()));
    await volumes.plugins.start();
    await listen();
    await clock.advance(3_000);
    await called('List');
    await plugin.close();
    await volumes.plugins.refresh();
    expect(seen).toEqual(['fake', '']);
  });

  it.each([
    ['fake.spec', 'unix://SOCKET\n'],
    ['fake.json', '{"Name":"other","Addr":"unix://SOCKET"}'],
    ['fake/fake.spec', 'unix://SOCKET'],
  ])('is found by %s', async (file, content) => {
    await plugin.listen(join(root, 'elsewhere'));
    mkdirSync(join(folder, 'fake'));
    writeFileSync(join(folder, file), content.replace('SOCKET', join(root, 'elsewhere')));
    expect(await create('data', { driver: 'fake:latest' })).toMatchObject({ driver: 'fake' });
  });

  it('is refused if it is missing, on TCP, or not for volumes', async () => {
    await expect(create('data')).rejects.toThrow(`start a plugin that listens on fake.sock in ${folder}`);
    writeFileSync(join(folder, 'fake.spec'), 'tcp://127.0.0.1:1');
    await expect(create('data')).rejects.toThrow('skein calls no plugin by TCP');
    plugin.subsystem = 'NetworkDriver';
    await listen();
    await expect(create('data')).rejects.toThrow('does not implement VolumeDriver');
    expect([volumes.plugins.names(), await listed()]).toEqual([[], []]);
  });

  it('of the machine is not found by a daemon with a folder of its own for /etc', () => {
    expect(pluginFolders('/etc')[0]).toBe('/run/docker/plugins');
    expect(pluginFolders('/lab/etc')).toEqual(['/lab/etc/docker/plugins']);
  });

  it('that hangs on one volume blocks no other, and the call ends with an error', async () => {
    await listen();
    plugin.hangs = /^Create slow/;
    const slow = create('slow').catch((error: Error) => error.message);
    await called('Create slow');
    await volumes.mount(await create('quick'), 'c1', never);
    await create('plain', { driver: '' });
    expect(await volumes.find('slow')).toBeUndefined();
    await clock.advance(120_000);
    expect(await slow).toBe('volume plugin fake did not answer VolumeDriver.Create within 120 s');
    expect(await listed()).toEqual(['plain local', 'quick fake']);
  });

  it('that answers nothing delays only the first new local volume', async () => {
    await listen();
    plugin.hangs = /./;
    const first = create('one', { driver: '' });
    await called('Activate');
    await clock.advance(3_000);
    await first;
    await create('two', { driver: '' });
    expect(await listed()).toEqual(['one local', 'two local']);
  });
});

describe('a volume of a plugin', () => {
  beforeEach(listen);

  it('gets its options unread, is spared by a prune, and is deleted by a removal', async () => {
    const options = { type: 'tmpfs', size: 'large' };
    await Promise.all([create('data', { options }), create('data', { options })]);
    expect(plugin.calls.filter((call) => call === 'Create data')).toHaveLength(1);
    await expect(create('data', { options: { size: '1' } })).rejects.toThrow(
      /cannot change them.*remove the services.*may then delete its data/,
    );
    await restart();
    expect((await volumes.prune(() => true, never)).names).toEqual([]);
    expect(plugin.volumes.get('data')).toEqual(options);
    volumes.hold('data', 'c1');
    await expect(volumes.remove('data')).rejects.toThrow('volume is in use');
    expect(plugin.volumes.size).toBe(1);
    await volumes.release('c1');
    await volumes.remove('data');
    expect([plugin.volumes.size, await listed()]).toEqual([0, []]);
  });

  it('keeps its record if the plugin refuses the removal, but not if another node has removed it', async () => {
    await create('data');
    plugin.errors.set('Remove data', 'attached elsewhere');
    await expect(volumes.remove('data')).rejects.toThrow('attached elsewhere');
    expect(await listed()).toEqual(['data fake']);
    plugin.volumes.clear();
    await volumes.remove('data');
    expect(await listed()).toEqual([]);
  });

  it('that only the plugin knows is used, and does not get the labels of a stack', async () => {
    plugin.volumes.set('old', {});
    const found = await create('old', { driver: '', labels: { stack: 'shop' } });
    expect([found.driver, found.labels]).toEqual(['fake', {}]);
    await expect(create('old', { driver: 'local' })).rejects.toThrow('with the driver fake');
  });

  it('never becomes a local one while the plugin is away', async () => {
    plugin.volumes.set('old', {});
    await volumes.plugins.refresh();
    await plugin.close();
    await restart();
    await expect(create('old', { driver: '' })).rejects.toThrow('"fake" is not installed');
    expect(await listed()).toEqual(['old fake']);
  });

  it('is not listed after the plugin has lost it, unless this node has used it', async () => {
    plugin.volumes.set('found', {});
    await create('used');
    await volumes.plugins.refresh();
    expect(await listed()).toEqual(['found fake', 'used fake']);
    plugin.volumes.clear();
    await volumes.plugins.refresh();
    expect(await listed()).toEqual(['used fake']);
    await expect(create('used', { driver: '' })).rejects.toThrow('has no volume used');
  });

  it('is not created if it is external, or if a local one has its name', async () => {
    await expect(create('data', { labels: { [EXTERNAL_LABEL]: 'true' } })).rejects.toThrow('has no volume');
    await create('plain', { driver: 'local' });
    await expect(create('plain')).rejects.toThrow('with the driver local');
    expect(plugin.volumes.size).toBe(0);
  });

  it('is not replaced by a move or a restore', async () => {
    await create('data');
    await volumes.replacements.stage('m1', { name: 'data', labels: {}, options: {}, createdAt: 1 });
    await expect(volumes.replacements.install('m1', 'data')).rejects.toThrow('with the driver fake');
  });

  it('has no value of an option in its errors', async () => {
    plugin.errors.set('Create data', 'login with hunter2 fails at sesame');
    const options = { password: 'hunter2', remote: ':sftp,pass=sesame:dir' };
    await expect(create('data', { options })).rejects.toThrow('login with <password> fails at <remote>');
    expect(await listed()).toEqual([]);
  });

  it('is unmounted after its last container, also by a later skeind', async () => {
    const volume = await create('data');
    await volumes.mount(volume, 'c1', never);
    await volumes.mount(volume, 'c2', never);
    await volumes.unmount('c1');
    expect([bound[0], plugin.mounts.size]).toEqual(['/mnt/fake/data', 1]);
    await restart();
    await volumes.takeUp([{ id: 'c2', sources: [volume.mountpoint] }]);
    expect(plugin.mounts.size).toBe(1);
    await volumes.unmount('c2');
    expect(plugin.mounts.size).toBe(0);
  });

  it('is unmounted when its plugin returns, and holds up no start of skeind', async () => {
    await volumes.mount(await create('data'), 'c1', never);
    plugin.hangs = /^Unmount/;
    await restart();
    await volumes.takeUp([]);
    await called('Unmount data');
    await plugin.close();
    plugin.hangs = undefined;
    await listen();
    await volumes.plugins.refresh();
    await expect.poll(() => plugin.mounts.size, SOON).toBe(0);
  });

  it('gives no container an empty folder if the mount fails', async () => {
    const volume = await create('data');
    plugin.errors.set('Mount data', 'the disk is attached elsewhere');
    await expect(volumes.mount(volume, 'c1', never)).rejects.toThrow('attached elsewhere');
    expect(plugin.calls).not.toContain('Unmount data');
    await plugin.close();
    await expect(volumes.mount(volume, 'c1', never)).rejects.toThrow('is not installed');
    expect(bound).toEqual([]);
  });
});

describe('texts of a plugin', () => {
  it('name a socket by its absolute path, or none', async () => {
    const content = fc.oneof(
      fc.string(),
      fc.json(),
      fc.string().map((rest) => `unix://${rest}`),
    );
    await fc.assert(
      fc.property(fc.constantFrom('a.spec', 'a.json'), content, (path, text) => {
        expect(socketIn(path, text) ?? '/').toMatch(/^\//);
      }),
      { seed: 1 },
    );
  });

  it('lose any value of an option', async () => {
    await fc.assert(
      fc.property(fc.string({ minLength: 4 }), fc.string(), (secret, around) => {
        expect(withoutValues(`${around}${secret}${around}`, { k: secret })).not.toContain(secret);
      }),
      { seed: 1 },
    );
  });
});
