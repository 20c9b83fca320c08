// A stack's life under CI, on three managers: pushes that wait, builds on any manager, previews, and a power cut.
import { existsSync } from 'node:fs';
import { describe, expect } from 'vitest';
import { useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, socketOf } from './support/lab.ts';
import { BOX, compose, QUICK, test } from './support/stack_bed.ts';

const WAIT_MS = 180_000;
const HOSTS: readonly Host[] = ['h1', 'h2', 'h3'];
const on = (host: Host, line: string) => `-H unix://${socketOf(host)} ${line}`;
const pinned = (host: Host) => ({ ...QUICK, placement: { constraints: [`node.hostname==${host}`] } });

describe.runIf(process.env['SKEIN_LONG_TESTS'] === '1')('a stack under CI', { timeout: 400_000 }, () => {
  useCluster({ managers: 3 });

  test('a push that builds slowly is not overtaken, and an older commit is skipped', async ({ folder }) => {
    const git = (line: string) => run('git', ['-C', folder.path, ...line.split(' ')]);
    const build = { context: '.', args: ['PAUSE'] };
    folder.write({
      ...compose({ web: { ...BOX, image: undefined, build, environment: ['V'] } }),
      Dockerfile: 'FROM web:1\nARG PAUSE=0\nRUN sleep $PAUSE\n',
    });
    await git('init -q');
    for (const title of ['first', 'second']) {
      await git(`-c user.name=t -c user.email=t@example.com commit -q --allow-empty -m ${title}`);
    }
    const slow = folder.attempt('stack deploy push', { env: { V: '1', PAUSE: '15' } });
    await eventually('the slow build', WAIT_MS, async () => (await folder.skein('ps')).includes('build-'));
    const fast = await folder.attempt(on('h2', 'stack deploy push'), { env: { V: '2' } });
    expect((await slow).stdout).toContain('Release 1 of push is ready');
    expect(fast.stdout).toContain('Release 2 of push is ready');

    await git('checkout -q HEAD~');
    const older = { env: { V: '0' } };
    expect((await folder.attempt('stack deploy --dry-run push', older)).stderr).toContain('is older than');
    expect(await folder.attempt('stack deploy --skip-older push', older)).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/^Skipped: commit \w{7} is older than commit \w{7} of release 2/),
    });
    expect(await folder.skein('stack exec push web sh -c', 'echo $V')).toBe('2\n');
  });

  test('a late job is skipped after a push that changed nothing, although it lacks that push', async ({
    folder,
  }) => {
    const git = (line: string) => run('git', ['-C', folder.path, ...line.split(' ')]);
    const commit = (title: string) =>
      git(`-c user.name=t -c user.email=t@example.com commit -q --allow-empty -m ${title}`);
    const deploy = (flags: string, V: string) => folder.attempt(`stack deploy ${flags} late`, { env: { V } });
    folder.write({
      ...compose({ web: { ...BOX, image: undefined, build: '.', environment: ['V'] } }),
      Dockerfile: 'FROM web:1\n',
    });
    await git('init -q');
    await commit('first');
    await deploy('--skip-older', '1');
    await commit('change');
    await commit('revert');
    expect((await deploy('--skip-older', '1')).stdout).toContain('nothing to change');

    for (const line of [
      'reset -q --hard HEAD~',
      'update-ref -d ORIG_HEAD',
      'reflog expire --expire=now --all',
      'gc -q --prune=now',
    ]) {
      await git(line);
    }
    expect((await deploy('--dry-run', '1')).stderr).toContain('is older than');
    // An older commit with the same specs does not take the place of the later one.
    expect((await deploy('--detach', '1')).stdout).toContain('nothing to change');
    expect((await deploy('--skip-older', '2')).stderr).toMatch(/^Skipped: .* of release 1.*\nTo go back/);

    await commit('forced');
    expect((await deploy('--skip-older', '3')).stdout).toContain('Release 2 of late is ready');
  });

  test('a deploy says that its stack was removed while it built', async ({ folder }) => {
    const build = { context: '.', args: ['PAUSE'] };
    folder.write({
      ...compose({ web: { ...BOX, image: undefined, build } }),
      Dockerfile: 'FROM web:1\nARG PAUSE=0\nRUN sleep $PAUSE\n',
    });
    await folder.skein('stack deploy gone');
    const slow = folder.attempt('stack deploy gone', { env: { PAUSE: '14' } });
    await eventually('the slow build', WAIT_MS, async () =>
      (await folder.skein('ps --format {{.Names}}')).includes('build-'),
    );
    await folder.skein('stack rm gone');
    expect(await slow).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('stack gone was removed while'),
    });
    expect(await folder.skein('stack ls')).not.toContain('gone');
  });

  test('a deploy starts all of a stack that was stopped while it built', async ({ folder }) => {
    const build = { context: '.', args: ['PAUSE'] };
    folder.write({
      ...compose({ db: BOX, web: { ...BOX, image: undefined, build, depends_on: ['db'] } }),
      Dockerfile: 'FROM web:1\nARG PAUSE=0\nRUN sleep $PAUSE\n',
    });
    await folder.skein('stack deploy halted');
    const slow = folder.attempt('stack deploy --timeout 90s halted', { env: { PAUSE: '13' } });
    await eventually('the slow build', WAIT_MS, async () =>
      (await folder.skein('ps --format {{.Names}}')).includes('build-'),
    );
    await folder.skein('stack stop halted');
    expect(await slow).toMatchObject({ code: 0 });
    expect(await folder.skein('stack services --format {{.Replicas}} halted')).toBe('1/1\n1/1\n');
  });

  test("a preview leaves no volume, and deletes no host's folder and no external volume", async ({
    folder,
  }) => {
    await folder.skein('volume create kept');
    const volumes = ['./data:/data', './work:/work', './pg:/pg', `${folder.path}/own:/own`, 'kept:/kept'];
    folder.write({
      ...compose({ db: { ...BOX, volumes } }, { volumes: { kept: { external: true } } }),
      'work/file': '',
      'pg/PG_VERSION': '17',
      'own/file': '',
    });
    await folder.skein('stack deploy preview');
    await folder.skein('stack rm --yes --volumes --project-data preview');
    const left = JSON.stringify(
      await Promise.all(HOSTS.map((host) => folder.skein(on(host, 'volume ls -q')))),
    );
    expect(left).toContain('kept');
    expect(left).not.toContain('preview');
    expect(['pg/PG_VERSION', 'own/file'].map((path) => existsSync(`${folder.path}/${path}`))).toEqual([
      true,
      true,
    ]);
  });

  test("a command says that it takes the stack's name for a service", async ({ folder }) => {
    folder.write(compose({ twin: BOX, db: BOX }, { name: 'twin' }));
    await folder.skein('stack deploy');
    expect((await folder.attempt('stack stop twin')).stderr).toContain('write --stack twin');
    expect(await folder.attempt('stack stop --stack twin')).toMatchObject({
      stdout: expect.stringContaining('Stopping twin_db'),
      stderr: '',
    });
  });

  test('unchanged sources restart nothing, also if their builder is dead', async ({ folder }) => {
    const built = { ...BOX, image: undefined, deploy: pinned('h3') };
    folder.write({
      ...compose({
        base: { ...built, image: 'own-base', build: 'base' },
        web: { ...built, build: '.', depends_on: ['base'] },
      }),
      'base/Dockerfile': 'FROM web:1\nRUN date >/built\n',
      Dockerfile: 'FROM own-base\nCOPY app /app\n',
      app: '1',
    });
    await folder.skein('stack deploy same');
    const tasks = await folder.taskIds('same');
    folder.write({ README: 'new' });
    expect(await folder.skein(on('h2', 'stack deploy same'))).toContain('nothing to change');
    await lab.kill('h1');
    await eventually('a leader', WAIT_MS, async () =>
      /h1\s+Down/.test(await folder.skein(on('h3', 'node ls'))),
    );
    expect(await folder.skein(on('h3', 'stack deploy same'))).toContain('nothing to change');
    expect((await folder.skein(on('h3', 'stack ps -q same'))).split('\n').sort()).toEqual(tasks);
    folder.write({ app: '2' });
    expect(await folder.skein(on('h2', 'stack deploy same'))).toContain('unchanged: base');
    expect(await folder.skein(on('h2', 'stack exec same web cat /app'))).toBe('2');
    await lab.boot('h1');
  });

  test('after a power cut, the application waits for its database, whose host is late', async ({
    folder,
  }) => {
    const db = {
      ...BOX,
      command: ['sh', '-c', 'sleep 5; exec busybox httpd -f -p 80 -h /www'],
      healthcheck: { ...BOX.healthcheck, test: 'busybox wget -qO- 127.0.0.1' },
      volumes: ['db:/data'],
      deploy: pinned('h3'),
    };
    const web = {
      ...BOX,
      command: [
        'sh',
        '-c',
        '(timeout 3 wget -qO- http://db/ >/dev/null && echo up || echo down) >>/data/seen; sleep 900',
      ],
      depends_on: { db: { condition: 'service_healthy' } },
      volumes: ['web:/data'],
      deploy: pinned('h2'),
    };
    folder.write(compose({ db, web }, { volumes: { db: {}, web: {} } }));
    const skein = (line: string) => folder.skein(on('h2', line));
    const starts = (count: number) =>
      eventually(`start ${count}`, WAIT_MS, async () => {
        const seen = await skein('stack exec cut web cat /data/seen');
        return seen.split('\n').length > count && seen;
      });
    await skein('stack deploy cut');
    await starts(1);
    for (const host of HOSTS) {
      await lab.kill(host);
    }
    await lab.boot('h1');
    await lab.boot('h2');
    await eventually('the wait', WAIT_MS, async () =>
      (await skein('service ps --no-trunc cut_web')).includes('waiting for cut_db to be healthy'),
    );
    await lab.boot('h3');
    expect(await starts(2)).toBe('up\nup\n');
  });

  test('after a power cut, a replica that leaves a late host waits for the database there', async ({
    folder,
  }) => {
    const db = { ...BOX, volumes: ['db:/data'], deploy: pinned('h3') };
    const deploy = { ...QUICK, placement: { constraints: ['node.labels.closed!=true'] } };
    const web = { ...BOX, depends_on: { db: { condition: 'service_healthy' } }, deploy };
    folder.write(compose({ db, web }, { volumes: { db: {} } }));
    const label = (change: string) =>
      Promise.all(['h1', 'h2'].map((host) => folder.skein(`node update ${change} ${host}`)));
    const shows = (pattern: RegExp) =>
      eventually(String(pattern), WAIT_MS, async () =>
        pattern.test(await folder.skein('service ps --no-trunc -f desired-state=running moved_web')),
      );
    await label('--label-add closed=true');
    await folder.skein('stack deploy moved');
    await label('--label-rm closed');
    for (const host of HOSTS) {
      await lab.kill(host);
    }
    await lab.boot('h1');
    await lab.boot('h2');
    await shows(/waiting for moved_db to be healthy/);
    await lab.boot('h3');
    await shows(/Running\s+Running/);
  });
});
