import { linkSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { HostMount } from '../api.ts';
import { DockerPaths } from './docker_paths.ts';

let host: string;
let paths: DockerPaths;
beforeEach(() => {
  host = mkdtempSync(join(tmpdir(), 'skt-'));
  mkdirSync(join(host, 'run/dbus'), { recursive: true });
  mkdirSync(join(host, 'skein'));
  writeFileSync(join(host, 'run/adduser'), '');
  symlinkSync('/dev/shm', join(host, 'run/shm'));
  writeFileSync(join(host, 'skein/api.sock'), '');
  paths = new DockerPaths({
    host,
    socket: join(host, 'skein/api.sock'),
    root: join(host, 'root'),
    execRoot: join(host, 'skein'),
  });
});
afterEach(() => rmSync(host, { recursive: true, force: true }));

/** The mounts that replace one of `source` on /x, as `source -> target` without the temporary folder. */
async function located(source: string): Promise<readonly string[]> {
  const mount: HostMount = {
    source,
    target: '/x',
    readOnly: true,
    propagation: 'rprivate',
    recursive: true,
  };
  const found = await paths.locate(mount);
  expect(found.every(({ readOnly }) => readOnly)).toBe(true);
  return found.map(({ source: from, target }) => `${from.replace(host, '')} -> ${target}`);
}

describe('a container that mounts the Docker socket', () => {
  it.each(['/var/run/docker.sock', '/run/docker.sock', '/var/run//docker.sock'])(
    'as %s gets the socket of its own skeind',
    async (source) => {
      expect(await located(source)).toEqual(['/skein/api.sock -> /x']);
    },
  );

  it('with the whole folder also gets the other files of the folder', async () => {
    writeFileSync(join(host, 'run/docker.sock'), "another daemon's");
    expect((await located('/var/run/')).toSorted()).toEqual([
      '/run/adduser -> /x/adduser',
      '/run/dbus -> /x/dbus',
      '/skein/api.sock -> /x/docker.sock',
      '/skein/docker-run -> /x',
    ]);
  });

  it('with the whole folder gets the folder itself, if the socket there belongs to its skeind', async () => {
    linkSync(join(host, 'skein/api.sock'), join(host, 'run/docker.sock'));
    expect(await located('/run')).toEqual(['/run -> /x']);
  });
});

describe('a container that mounts the Docker folder', () => {
  it.each([
    ['/var/lib/docker/', ['/root/docker -> /x', '/root/volumes -> /x/volumes']],
    ['/var/lib/docker/containers', ['/root/docker/containers -> /x']],
    ['/var/lib/docker/volumes', ['/root/volumes -> /x']],
    ['/var/lib/docker/volumes/db/_data', ['/root/volumes/db/_data -> /x']],
    ['/var/lib/dockers', ['/var/lib/dockers -> /x']],
  ])('as %s finds the volumes of its node', async (source, mounts) => {
    expect(await located(source)).toEqual(mounts);
  });

  it('gets the data of a dockerd that has some on this host', async () => {
    mkdirSync(join(host, 'var/lib/docker/volumes'), { recursive: true });
    expect(await located('/var/lib/docker/volumes')).toEqual(['/var/lib/docker/volumes -> /x']);
  });
});
