// Volumes of a real plugin, `rclone serve docker`, whose files lie in a folder that all hosts see.
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { afterEach, describe, expect } from 'vitest';
import { Background } from '../support/background.ts';
import { WEB_IMAGE } from '../support/cluster.ts';
import { type Host, lab, stateOf } from '../support/lab.ts';
import { BOX, compose, QUICK, test } from '../support/stack_bed.ts';
import { cluster } from './cluster.ts';

const HAS_TOOLS = ['/usr/bin/rclone', '/usr/bin/fusermount3', '/dev/fuse'].every((path) => existsSync(path));
const SERVER = `${stateOf('h1')}/server`;

function startPlugin(host: Host): Promise<Background> {
  const state = stateOf(host);
  mkdirSync(`${state}/etc/docker/plugins`, { recursive: true });
  mkdirSync(SERVER, { recursive: true });
  const flags = [
    `--socket-addr=${state}/etc/docker/plugins/rclone.sock`,
    `--base-dir=${state}/rclone/mounts`,
    `--cache-dir=${state}/rclone/cache`,
    '--config=/dev/null',
    '--no-spec',
  ];
  return Background.start(host, ['rclone', 'serve', 'docker', '-v', ...flags], 'Serving');
}

const skein = (host: Host, line: string, ...more: readonly string[]) =>
  lab.exec(host, ['skein', ...line.split(' '), ...more], { mayFail: true });
const mountsOf = (host: Host) =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .filter((line) => line.includes(`${stateOf(host)}/`) && line.includes('fuse.rclone'));

describe.runIf(HAS_TOOLS)('rclone as a volume plugin', () => {
  const plugins: Background[] = [];
  afterEach(() => Promise.all(plugins.splice(0).map((plugin) => plugin.end())));

  test('serves a stack once it has started, and keeps its data from everything but `volume rm`', async ({
    folder,
  }) => {
    const writer = {
      ...BOX,
      command: ['sh', '-c', 'echo kept >/www/note; sleep 600'],
      volumes: ['files:/www'],
    };
    const files = { driver: 'rclone', driver_opts: { remote: SERVER } };
    folder.write(compose({ writer }, { volumes: { files } }));
    await expect(folder.skein('stack deploy shop')).rejects.toThrow(
      'driver rclone is not installed on 2 nodes',
    );
    plugins.push(await startPlugin('h2'));
    await expect.poll(async () => JSON.stringify(await cluster.node('h2'))).toContain('rclone');
    await folder.skein('stack deploy shop');
    await expect.poll(() => readFileSync(`${SERVER}/note`, 'utf8')).toBe('kept\n');
    expect(existsSync(`${SERVER}/cgi-bin/index.cgi`)).toBe(true);
    expect(await folder.skein('stack deploy --dry-run shop')).not.toContain('update');
    const elsewhere = { ...files, driver_opts: { remote: `${SERVER}/other` } };
    folder.write(compose({ writer }, { volumes: { files: elsewhere } }));
    await expect(folder.skein('stack deploy --dry-run shop')).rejects.toThrow('exists with other options');
    expect((await skein('h1', 'volume move shop_files h1')).stderr).toContain(
      'the plugin rclone has its data',
    );

    plugins.push(await startPlugin('h1'));
    await skein('h1', `volume create -d rclone -o remote=${SERVER} shop_files`);
    expect((await skein('h1', 'volume rm shop_files')).stderr).toContain('a service mounts it');

    await lab.stop('h2', { hard: true });
    await lab.start('h2');
    await folder.skein('stack rm shop');
    await expect.poll(() => mountsOf('h2')).toEqual([]);
    await skein('h2', 'volume prune -af');
    expect((await skein('h2', 'volume ls')).stdout).toMatch(/rclone +shop_files/);
    await expect.poll(async () => (await skein('h2', 'volume rm shop_files')).stderr).toBe('');
  });

  test('gives its volume to those that name no driver, and never an empty one', async ({ folder }) => {
    plugins.push(await startPlugin('h2'));
    await skein('h2', `volume create -d rclone -o remote=${SERVER} old`);
    await skein('h2', `run --name first -v old:/data ${WEB_IMAGE} sh -c`, 'echo old >/data/word');
    expect((await skein('h2', 'inspect -f', '{{(index .Mounts 0).Driver}}', 'first')).stdout).toBe(
      'rclone\n',
    );

    const reader = { ...BOX, volumes: ['old:/data:ro'], deploy: { ...QUICK, replicas: 2 } };
    folder.write(compose({ reader }, { volumes: { old: { external: true } } }));
    await folder.skein('stack deploy site');
    expect(await cluster.runsOn('h1', 'site_reader')).toBe(false);
    expect(await folder.skein('stack deploy --dry-run site')).not.toContain('update');

    // The replicas keep a bind that has died with the plugin.
    await plugins.pop()?.end();
    const read = () =>
      skein('h2', `run --rm --volume-driver rclone -v old:/data ${WEB_IMAGE} cat /data/word`);
    expect(await read()).toMatchObject({ code: 125, stderr: expect.stringContaining('rclone') });
    plugins.push(await startPlugin('h2'));
    expect(await read()).toMatchObject({ stdout: 'old\n' });
    await folder.skein('stack rm --volumes --yes site');
    expect((await skein('h2', 'volume ls')).stdout).toMatch(/rclone +old/);
  });
});
