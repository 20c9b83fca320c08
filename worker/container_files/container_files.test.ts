// Files of real containers, running and stopped. Needs root.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { systemRandom } from '../../shared/random.ts';
import { type BuiltProgram, buildProgram } from '../../test/support/built_program.ts';
import { tarOf, type TestEntry } from '../../test/support/images/tar.ts';
import { fakeImages, fakeNetwork } from '../agent/test/fake_node.ts';
import { unpackLayer } from '../image/layers/unpack.ts';
import type { ContainerConfig } from '../plain_container/api.ts';
import { Containers } from '../plain_container/containers.ts';
import type { PlainContainer } from '../plain_container/plain_container.ts';
import { findProgram } from '../runtime/host/host_facts.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { BusyboxHost, EMPTY_SPEC } from '../runtime/test/busybox.ts';
import { folderWithMarker, swapForLink } from '../../test/support/link_swap.ts';
import { LocalVolumes } from '../volume/local_volumes.ts';
import { ContainerFiles, type FileOwner } from './container_files.ts';

const able = process.getuid?.() === 0 && (await findProgram('conmon')) !== undefined;
const never = new AbortController().signal;
const PLAIN = { keepsKinds: false, toUser: false };

function config(script: string, spec: Partial<ContainerConfig['spec']> = {}): ContainerConfig {
  return {
    resources: undefined,
    stdinOnce: false,
    ports: [],
    publishAll: false,
    autoRemove: false,
    binds: [],
    logDriver: undefined,
    networking: { kind: 'none' },
    restart: { name: 'no', maximumRetryCount: 0 },
    attach: { stdin: false, stdout: true, stderr: true },
    spec: { ...EMPTY_SPEC, command: ['/bin/sh', '-c', script], ...spec },
  };
}

function ownerOf(plain: PlainContainer): FileOwner {
  return { reference: 'box', view: plain.view(), plain };
}

describe.runIf(able)('the files of a container', () => {
  let program: BuiltProgram;
  let host: BusyboxHost;
  let runtime: ContainerRuntime;
  let containers: Containers;
  let files: ContainerFiles;
  beforeAll(async () => {
    program = await buildProgram('worker/container_files/file_process.ts');
  });
  afterAll(() => program.remove());
  beforeEach(async () => {
    host = new BusyboxHost();
    mkdirSync(join(host.layer, 'data'));
    writeFileSync(join(host.layer, 'data/of-image'), 'image');
    runtime = await host.runtime();
    const [log, network, clock] = [silentLogger, fakeNetwork([]), systemClock];
    const images = fakeImages([host.layer], []);
    const volumes = new LocalVolumes({ clock, log }, { root: host.root });
    containers = new Containers(
      {
        clock,
        log,
        random: systemRandom,
        runtime,
        images,
        volumes,
        network: async () => network,
        addresses: {
          attach: async () => [],
          release: async () => undefined,
          retain: async () => undefined,
          attached: () => [],
          onLost: () => () => undefined,
        },
        check: async () => undefined,
      },
      { root: host.root },
    );
    await containers.start();
    files = new ContainerFiles({ clock, runtime, images, volumes }, { entry: program.path });
  });
  afterEach(async () => {
    await files.stop();
    await containers.stop();
    await host.dispose();
  });

  async function box(
    isRunning: boolean,
    spec: Partial<ContainerConfig['spec']> = {},
  ): Promise<PlainContainer> {
    const plain = await containers.create(config('sleep 1000', spec), 'box');
    if (isRunning) {
      await plain.start();
    }
    return plain;
  }

  const put = (plain: PlainContainer, path: string, entries: readonly TestEntry[], options = PLAIN) =>
    files.write(ownerOf(plain), path, Readable.from([tarOf(entries)]), options, never);

  /** The archive's list, as GNU tar prints it. */
  async function listOf(archive: AsyncIterable<Buffer>, ...flags: readonly string[]): Promise<string[]> {
    const input = await buffer(archive);
    const listed = execFileSync('tar', ['--numeric-owner', ...flags, '-tf', '-'], { input });
    return listed.toString().trim().split('\n');
  }

  async function textOf(plain: PlainContainer, path: string): Promise<string> {
    const { archive } = await files.read(ownerOf(plain), path, never);
    return execFileSync('tar', ['-xOf', '-'], { input: await buffer(archive) }).toString();
  }

  it('come from the subpath that was checked, if a link replaces it in a stopped one', async () => {
    const volume = { noCopy: true, labels: {}, subpath: 'sub' };
    const mounts = [{ type: 'volume' as const, source: 'kept', target: '/data', readOnly: true, volume }];
    const plain = await box(false, { mounts });
    const sub = folderWithMarker(join(host.root, 'volumes/kept/_data/sub'), 'inside');
    const during = runtime.subpaths.during.bind(runtime.subpaths);
    runtime.subpaths.during = (resolved, work) =>
      during(resolved, (pinned) => {
        swapForLink(sub, folderWithMarker(join(host.directory, 'outside'), 'outside'));
        return work(pinned);
      });
    expect(await textOf(plain, '/data/marker')).toBe('inside');
    expect(readFileSync(join(sub, 'marker'), 'utf8')).toBe('outside');
  });

  describe.each([
    ['running', true],
    ['stopped', false],
  ])('that is %s', (_what, isRunning) => {
    it('go in and out with owners, links and volumes', async () => {
      const mounts = [{ type: 'volume' as const, source: 'kept', target: '/data', readOnly: false }];
      const plain = await box(isRunning, { mounts });
      await put(plain, '/data', [
        { name: 'mine', content: 'text', uid: 7, gid: 8, mode: 0o640 },
        { name: 'same', type: 'hard-link', linkName: 'mine' },
        { name: 'link', type: 'symbolic-link', linkName: '/etc/passwd' },
      ]);
      const { stat, archive } = await files.read(ownerOf(plain), '/data', never);
      expect(stat).toMatchObject({ name: 'data', linkTarget: '' });
      const listed = await listOf(archive, '-v');
      expect(listed.map((line) => line.replace(/\s+\d+ \d{4}-\S+ \S+/, ''))).toEqual([
        expect.stringMatching(/^drwxr-xr-x 0\/0 data\/$/),
        'lrwxrwxrwx 0/0 data/link -> /etc/passwd',
        '-rw-r----- 7/8 data/mine',
        '-rw-r--r-- 0/0 data/of-image',
        'hrw-r----- 7/8 data/same link to data/mine',
      ]);
      // They are in the volume, not in the container's root.
      expect(readFileSync(join(host.root, 'volumes/kept/_data/mine'), 'utf8')).toBe('text');
      expect(await files.stat(ownerOf(plain), '/data/link', never)).toMatchObject({
        linkTarget: '/etc/passwd',
      });
      if (!isRunning) {
        await plain.start();
        expect(readFileSync(`/proc/${plain.view().pid}/root/data/mine`, 'utf8')).toBe('text');
      }
    });

    it('cannot be written where the root is read-only', async () => {
      const mounts = [{ type: 'volume' as const, source: 'kept', target: '/data', readOnly: false }];
      const plain = await box(isRunning, { readOnly: true, mounts });
      const entries = [{ name: 'new', content: 'x' }];
      await expect(put(plain, '/etc', entries)).rejects.toThrow('container rootfs is marked read-only');
      await put(plain, '/data', entries);
      expect(await textOf(plain, '/data/new')).toBe('x');
    });

    it('say in the words of Docker what is wrong with a path', async () => {
      const plain = await box(isRunning);
      await expect(files.stat(ownerOf(plain), '/no/such', never)).rejects.toThrow(
        'Could not find the file /no/such in container box',
      );
      await expect(put(plain, '/etc/passwd', [])).rejects.toThrow('extraction point is not a directory');
      await expect(put(plain, '/nowhere', [])).rejects.toThrow('Could not find the file /nowhere');
    });

    it('are exported without volumes and mounts', async () => {
      const plain = await box(isRunning);
      await put(plain, '/etc', [{ name: 'new', content: 'x' }]);
      const listed = await listOf(await files.export(ownerOf(plain), never));
      expect(listed).toEqual(expect.arrayContaining(['bin/', 'bin/busybox', 'etc/new', 'data/of-image']));
      expect(listed.filter((name) => /^(?:proc|sys)\/./.test(name))).toEqual([]);
    });
  });

  it('belong to the user of the container if that is asked for', async () => {
    const plain = await box(true, { user: 'web' });
    await put(plain, '/etc', [{ name: 'his', content: 'x', uid: 7 }], { keepsKinds: true, toUser: true });
    const { archive } = await files.read(ownerOf(plain), 'etc/his', never);
    expect((await listOf(archive, '-v'))[0]).toContain(' 33/34 ');
  });

  it('are found through links as the container sees them, never on the host', async () => {
    const plain = await box(true);
    const entries: readonly TestEntry[] = [
      { name: 'out', type: 'symbolic-link', linkName: `../../../..${host.directory}` },
      { name: 'self', type: 'symbolic-link', linkName: '/proc/1/root' },
    ];
    await put(plain, '/', entries);
    await expect(put(plain, '/out', [])).rejects.toThrow('Could not find the file');
    await expect(put(plain, '/self', [])).rejects.toThrow('Could not find the file');
    expect(readdirSync(host.directory).sort()).toEqual(['layer', 'run', 'state']);
  });

  it('show a folder that was made anew as changed, with what it has lost', async () => {
    mkdirSync(join(host.layer, 'remade/sub'), { recursive: true });
    for (const name of ['back', 'old', 'sub/old']) {
      writeFileSync(join(host.layer, 'remade', name), 'image');
    }
    const script =
      '/bin/busybox rm -r /remade; /bin/busybox mkdir -p /remade/sub; echo >/remade/back; echo >/remade/new';
    const plain = await containers.create(config(script), 'box');
    await plain.start();
    await plain.wait('not-running', never);
    const listed: string[] = [];
    for await (const { path, kind } of await files.changes(ownerOf(plain), never)) {
      listed.push(`${path} ${kind}`);
    }
    expect(listed.filter((line) => line.startsWith('/remade')).sort()).toEqual([
      '/remade modified',
      '/remade/back modified',
      '/remade/new added',
      '/remade/old deleted',
      '/remade/sub modified',
      '/remade/sub/old deleted',
    ]);
  });

  it('include those of the engine before the first start', async () => {
    const plain = await containers.create(config('true'), 'box');
    for (const name of ['hosts', 'hostname', 'resolv.conf']) {
      expect(await textOf(plain, `/etc/${name}`)).toBe('');
    }
  });

  it('are compared with the image by the rules of Docker', async () => {
    const script =
      'echo x >/etc/new; echo y >>/data/of-image; /bin/busybox rm /bin/dd; /bin/busybox mkdir /own; sleep 1000';
    const plain = await containers.create(config(script), 'box');
    await plain.start();
    const changes = async (): Promise<string[]> => {
      const listed: string[] = [];
      for await (const { path, kind } of await files.changes(ownerOf(plain), never)) {
        listed.push(`${kind} ${path}`);
      }
      return listed;
    };
    const expected = [
      'modified /bin',
      'deleted /bin/dd',
      'modified /data/of-image',
      'modified /etc',
      'added /etc/new',
      'added /own',
    ];
    await expect.poll(changes).toEqual(expected);
    await plain.stop({ graceSeconds: 0 });
    expect(await changes()).toEqual(expected);

    const layer = await files.layer(ownerOf(plain), never, { isPaused: true });
    const root = join(host.directory, 'unpacked');
    mkdirSync(root);
    const bytes = await buffer(layer);
    expect(await listOf(Readable.from([bytes]))).toEqual([
      'bin/',
      'bin/.wh.dd',
      'data/',
      'data/of-image',
      'etc/',
      'etc/new',
      'own/',
    ]);
    await unpackLayer(Readable.from([bytes]), root, never);
    expect(existsSync(join(root, 'bin/dd'))).toBe(true);
  });

  it('are read from a paused container, which goes on also if the daemon is killed meanwhile', async () => {
    const plain = await box(true);
    await put(plain, '/', [{ name: 'big', content: Buffer.alloc(5_000_000) }]);
    const layer = await files.layer(ownerOf(plain), never, { isPaused: true });
    const reading = layer[Symbol.asyncIterator]();
    await reading.next();
    expect(plain.view().status).toBe('paused');
    await files.start();
    expect(plain.view().status).toBe('running');
    await plain.pause();
    await reading.return?.();
    expect(plain.view().status).toBe('running');
  });

  it('change nothing in a container that did nothing', async () => {
    const plain = await box(true);
    const listed = [];
    for await (const change of await files.changes(ownerOf(plain), never)) {
      listed.push(change);
    }
    expect(listed).toEqual([]);
  });

  it('leave no mount behind when the client goes away in the middle', async () => {
    const plain = await box(false);
    await put(plain, '/', [{ name: 'big', content: Buffer.alloc(20_000_000) }]);
    const client = new AbortController();
    const { archive } = await files.read(ownerOf(plain), '/big', client.signal);
    const reading = archive[Symbol.asyncIterator]();
    await reading.next();
    client.abort(new Error('gone'));
    await expect(
      (async () => {
        while ((await reading.next()).done !== true) {
          // Until the cut.
        }
      })(),
    ).rejects.toThrow();
    // The start waits for the end of the copy.
    await plain.start();
    expect(host.traces().filter((line) => line.includes('-files'))).toEqual([]);
  });
});
