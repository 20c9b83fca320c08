// The daily commands of `skein stack` on three hosts. The tests have a stack each and mostly wait, so they run at the same time.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect } from 'vitest';
import type { FindingList } from '../../shared/api/findings.ts';
import { useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { addressOf, lab } from './support/lab.ts';
import { BOX, compose, QUICK, test } from './support/stack_bed.ts';

const WAIT_MS = 120_000;
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
useCluster({ managers: 1, workers: 2 });

describe.concurrent('skein stack, day by day', { timeout: 400_000 }, () => {
  test('runs, executes, stops, starts and deploys single services, all without the name of the stack', async ({
    folder,
  }) => {
    const project = (version: string) => {
      const usual = { ...BOX, environment: { VERSION: version } };
      const loop = (word: string) => ['sh', '-c', `echo ${word}; sleep 1; echo ${word} again; sleep 600`];
      const server = `touch /var/lib/mysql/ibdata1; printf '#!/bin/sh\\n${loop('db')[2]}; :' >/bin/mysqld; chmod +x /bin/mysqld; mysqld`;
      const db = {
        ...usual,
        command: ['sh', '-c', server],
        volumes: ['data:/var/lib/mysql'],
        secrets: ['key'],
      };
      const pinned = { ...QUICK, placement: { constraints: ['node.hostname==h3'] } };
      const services = {
        db: { ...db, deploy: pinned },
        web: { ...usual, command: loop('web'), depends_on: ['db'], deploy: { ...QUICK, replicas: 2 } },
        agent: { ...usual, command: loop('agent'), deploy: { ...QUICK, mode: 'global' } },
        tools: { ...usual, profiles: ['tools'], secrets: ['own'], depends_on: ['db'] },
      };
      const secrets = { key: { file: 'key.txt' }, own: { file: 'own.txt' } };
      return compose(services, { name: 'day', volumes: { data: {} }, secrets });
    };
    const shell = (words: string, script: string, input = '') =>
      run('env', folder.words(`stack ${words} sh -c`, script), { mayFail: true, input });
    const replicas = () => folder.skein('stack services --format {{.Name}}:{{.Replicas}}');
    const remains = async () =>
      [await folder.skein('service ls'), await folder.skein('secret ls')].join().match(/day_\S+-run-\S+/g);
    folder.write({ ...project('1'), 'key.txt': 'sesame', 'own.txt': 'mine' });
    await folder.skein('stack deploy');

    expect(await shell('exec db', 'cat >/var/lib/mysql/row; exit 4', 'kept')).toMatchObject({ code: 4 });
    await eventually('the node to see the database', WAIT_MS, async () =>
      (await folder.attempt('service scale --dry-run day_db=2')).stderr.includes('is a database'),
    );
    expect(await shell('run db', 'cat - /run/secrets/key /var/lib/mysql/row; exit 3', 'in ')).toMatchObject({
      code: 3,
      stdout: 'in sesamekept',
      stderr: expect.stringContaining('can only read it'),
    });
    expect((await folder.attempt('stack run db')).stderr).toContain('would be a second server');
    expect(await folder.attempt('stack run web nonsense')).toMatchObject({ code: 127, stdout: '' });
    const typed = ['env', ...folder.words('stack run web busybox tty')].join(' ');
    expect((await run('script', ['-qec', typed, '/dev/null'])).stdout).toContain('/dev/pts/');
    expect((await folder.attempt('restart day_db.1')).stderr).toContain(
      '`skein stack restart --stack day db`',
    );
    await folder.skein('stack restart --stack day db');

    await folder.skein('stack stop');
    expect(await replicas()).toBe('day_agent:0/0 (stopped)\nday_db:0/0 (stopped)\nday_web:0/0 (stopped)\n');
    expect((await folder.attempt('doctor')).stdout).not.toMatch(/day_(?:web|db|agent)/);
    const lines = (await folder.skein('stack logs -t')).trimEnd().split('\n');
    expect(lines.length).toBeGreaterThan(6);
    expect(lines.map((line) => line.split(' ')[0])).toEqual(lines.map((line) => line.split(' ')[0]).sort());
    expect(await shell('run db', 'echo -n " too" >>/var/lib/mysql/row')).toMatchObject({
      code: 0,
      stderr: '',
    });
    expect(await shell('run -e VERSION=x tools', 'cat /run/secrets/own; echo $VERSION')).toMatchObject({
      stdout: 'minex\n',
      stderr: expect.stringContaining('Starting day_db'),
    });
    expect(await remains()).toBeNull();
    await folder.skein('stack start');
    expect(await replicas()).toBe('day_agent:3/3\nday_db:1/1\nday_web:2/2\n');

    const server = 'mkdir -p /tmp/own; echo served >/tmp/own/index.html; busybox httpd -f -p 81 -h /tmp/own';
    const detached = await folder.skein('stack run -d -p 8391:81 tools sh -c', server);
    expect(detached).toMatch(/^day_tools-run-\w+\n$/);
    const fetch = ['curl', '-fsS', '-m', '5', '--noproxy', '*', `http://${addressOf('h2')}:8391`];
    const answer = await eventually('the port of the command', WAIT_MS, () => lab.exec('client', fetch));
    expect(answer.stdout).toBe('served\n');
    await folder.skein(`service rm ${detached.trim()}`);

    const client = spawn('env', folder.words('stack run tools sh -c', 'echo here; sleep 600'));
    await once(client.stdout, 'data');
    client.kill('SIGKILL');
    folder.write(project('2'));
    await folder.skein('stack deploy --no-deps --service web');
    expect((await shell('exec --index 2 web', 'echo $VERSION')).stdout).toBe('2\n');
    expect((await shell('exec day db', 'echo $VERSION; cat /var/lib/mysql/row')).stdout).toBe('1\nkept too');
    expect(await folder.skein('stack history --format {{.Release}}')).toBe('2\n1\n');
    if (isLong) {
      await eventually(
        'the command of the dead client goes',
        WAIT_MS,
        async () => (await remains()) === null,
      );
    }
    await folder.skein('stack rm --volumes --yes');
    expect(await folder.skein('service ls')).not.toContain('day_');
  });

  test('calls a site down whose database is scaled to 0 or stopped, and its advice brings it up', async ({
    folder,
  }) => {
    const web = { ...BOX, ports: ['8392:80'], depends_on: ['db'] };
    folder.write(compose({ db: BOX, web }, { name: 'idle' }));
    await folder.skein('stack deploy');
    const startAlone = 'service update -d --label-rm skein.stopped idle_web';
    const scaleAway = 'service scale -d idle_db=0';
    for (const lines of [[scaleAway, 'stack start -d'], [startAlone], [scaleAway, startAlone]]) {
      await folder.skein('stack stop');
      for (const line of lines) {
        await folder.skein(line);
      }
      const advice = await eventually('the finding', WAIT_MS, async () => {
        const { Findings } = JSON.parse((await folder.attempt('doctor --format json')).stdout) as FindingList;
        return Findings.find(({ Problem }) => Problem.includes('idle_web waits for idle_db'))?.Command;
      });
      for (const line of advice.split(' && ')) {
        await folder.skein(line.replace('skein ', ''));
      }
      await eventually('both services', WAIT_MS, async () => {
        return (await folder.skein('stack services --format {{.Replicas}}')) === '1/1\n1/1\n';
      });
    }
  });

  test('fails a start that waits for a failed migration, which the doctor only notes after a rollback', async ({
    folder,
  }) => {
    const write = (command: string) => {
      const web = { ...BOX, depends_on: { migrate: { condition: 'service_completed_successfully' } } };
      folder.write(compose({ migrate: { image: 'web:1', command }, web }, { name: 'late' }));
    };
    write('true');
    await folder.skein('stack deploy');
    write('false');
    expect((await folder.attempt('stack deploy')).code).toBe(1);
    await folder.skein('stack stop');
    expect((await folder.attempt('stack start')).stderr).toContain('late_migrate failed');
    await folder.skein('stack rollback');
    expect((await folder.attempt('doctor')).stdout).toMatch(
      /late_migrate\s+has\s+1\s+failing.*?rolled\s+back/s,
    );
  });
});
