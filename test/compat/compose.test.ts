// A project's life under the programs of that name: compose 5, Debian 13's `docker compose` and Debian 12's `docker-compose`.
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { useCluster } from '../cluster/support/cluster.ts';
import { useDocker } from '../cluster/support/docker.ts';
import { addressOf, lab } from '../cluster/support/lab.ts';
import { docker29WithPlugins, dockerWithPlugins } from '../support/api/docker_client.ts';

const PROJECT = readFileSync(new URL('compose/shop.yml', import.meta.url));
const SEPARATE = { path: '/usr/bin/docker-compose', version: 'of this machine' };
/** It starts slowly, so only the long run takes it. */
const takesSeparate = process.env['SKEIN_LONG_TESTS'] === '1' && existsSync(SEPARATE.path);

useCluster({ managers: 1, swarm: false });
const docker = useDocker('h1');

describe.each([
  { name: 'docker compose 5', client: docker29WithPlugins(), words: 'compose -f -' },
  { name: 'docker compose', client: dockerWithPlugins(), words: 'compose -f -' },
  { name: 'docker-compose', client: takesSeparate ? SEPARATE : undefined, words: '-f -' },
])('$name', ({ client, words }) => {
  const program = useDocker('h1', client);
  const compose = (line: string) => program(`${words} -p shop ${line}`, PROJECT);

  test.skipIf(client === undefined)('takes a project from up to down', async () => {
    await compose('up -d');
    expect((await lab.exec('client', ['curl', '-fsS', `http://${addressOf('h1')}:8080/`])).stdout).toContain(
      'replica=',
    );

    const first = (await docker('ps -q')).split('\n');
    await compose('up -d --scale worker=2');
    expect((await docker('ps -q')).split('\n')).toEqual([expect.any(String), ...first]);

    await compose('exec -T web cp /etc/hosts /data/note');
    expect(await compose('run --rm -T --no-deps worker cat /data/note')).toContain('localhost');
    expect(await compose('exec -T --index 2 worker wget -qO- http://store/')).toContain('replica=');
    expect((await compose('logs --no-color worker')).match(/worker[-_][12] +\| at work/g)).toHaveLength(2);

    await compose('pause worker');
    expect(await docker('ps --format {{.State}}')).toBe('paused\npaused\nrunning');
    await compose('unpause worker');

    await compose('down -v');
    for (const list of ['ps -aq', 'volume ls -q', 'network ls -q -f type=custom']) {
      expect(await docker(list)).toBe('');
    }
  });
});
