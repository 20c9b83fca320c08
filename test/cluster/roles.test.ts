// The roles at work on two hosts, with both commands: `deploy` does a stack's daily work, and `view` looks at it.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Docker, dockerClients } from '../support/api/docker_client.ts';
import { useCluster } from './support/cluster.ts';
import { socketOf } from './support/lab.ts';
import { BOX, compose, QUICK } from './support/stack_bed.ts';
import { StackFolder } from './support/stack_folder.ts';

const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const cluster = useCluster({ managers: 1, workers: 1 });
const shop = new StackFolder();
const bank = new StackFolder();
const dockers: Docker[] = [];

const as =
  (name: string) =>
  (line: string, ...more: string[]) =>
    shop.skein(`--as ${name} ${line}`, ...more);
const ci = as('ci');
const ana = as('ana');

function dockerAs(name: string): (line: string) => Promise<string> {
  shop.write({ [`${name}/config.json`]: JSON.stringify({ HttpHeaders: { 'skein-as': name } }) });
  const [client = expect.unreachable('there is no docker command')] = dockerClients();
  const docker = new Docker(client, socketOf('h1'), { DOCKER_CONFIG: join(shop.path, name) });
  dockers.push(docker);
  return (line) => docker.ok(line.split(' '));
}

function project(name: string, version: string) {
  const secret = `SECRET-${name}`;
  const db = {
    ...BOX,
    command: ['sh', '-c', `echo hello from ${name}; sleep 600 # ${secret}`],
    environment: { KEY: secret, VERSION: version },
    labels: { note: secret },
    volumes: ['data:/data', './site:/site:ro'],
    secrets: ['key'],
    deploy: { ...QUICK, labels: { note: secret }, placement: { constraints: ['node.hostname==h2'] } },
  };
  const rest = { name, volumes: { data: {} }, secrets: { key: { file: 'key.txt' } } };
  return { ...compose({ db }, rest), 'key.txt': secret, 'site/index.html': `${secret} ${version}` };
}

beforeAll(async () => {
  await cluster
    .on('h1')
    .call('POST', '/skein/access/grants', { Name: 'ci', Role: 'deploy', Stacks: ['shop*'] });
  await cluster.on('h1').call('POST', '/skein/access/grants', { Name: 'ana', Role: 'view' });
  shop.write(project('shop', '1'));
  bank.write(project('bank', '1'));
  await Promise.all([bank.skein('stack deploy'), ci('stack deploy')]);
}, 200_000);

afterAll(() => {
  for (const docker of dockers) {
    docker.close();
  }
  shop.remove();
  bank.remove();
});

describe('the roles', { timeout: 400_000 }, () => {
  test('view sees state and logs with both commands, and no secret', async () => {
    const docker = dockerAs('ana');
    const ofSkein = [
      'service ls',
      'ps --cluster --no-trunc',
      'inspect bank_db',
      'inspect bank_db.1',
      'stack history bank',
    ];
    const more = [
      'top',
      'domain ls',
      'stack ps bank',
      'service inspect --pretty bank_db',
      'service history bank_db',
      'operation ls',
      'info',
      'volume ls --cluster',
      'node ls',
      'network ls',
      'config ls',
      'secret ls',
      'backup status',
      'alert ls',
      'stack services',
      'stack ls',
      'image ls',
      'stats --no-stream bank_db.1',
    ];
    const ofDocker = ['info', 'service ls', 'stack ps bank', 'inspect bank_db', 'ps'];
    const said: string[] = [];
    for (const line of [...ofSkein, ...(isLong ? more : [])]) {
      said.push(await ana(line));
    }
    said.push(...(await Promise.all(ofDocker.map(docker))), (await shop.attempt('--as ana doctor')).stdout);
    // Every role gets these as root does.
    for (const path of ['/skein/history', '/skein/operations', '/skein/domains', '/skein/volumes']) {
      said.push(JSON.stringify(await cluster.on('h1').call('GET', path)));
    }
    expect(said.join()).toContain('<hidden>');
    expect(said.join()).not.toContain('SECRET');
    expect(await ana('stack logs bank')).toContain('hello from bank');
    expect(await docker('service logs bank_db')).toContain('hello from bank');
    expect((await shop.attempt('--as ana exec bank_db.1 env')).stderr).toContain('needs the role deploy');
    expect((await shop.attempt('--as ana swarm join-token worker')).stderr).toContain('needs the role admin');
  });

  test('deploy enters its own containers on another node, and no others', async () => {
    expect(await ci('stack exec db sh -c', 'echo $KEY')).toBe('SECRET-shop\n');
    expect(await ci('stack run db cat /run/secrets/key')).toBe('SECRET-shop');
    await ci('cp shop_db.1:/site/index.html copy.html');
    expect(readFileSync(join(shop.path, 'copy.html'), 'utf8')).toBe('SECRET-shop 1');
    expect(await dockerAs('ci')('exec shop_db.1 cat /site/index.html')).toBe('SECRET-shop 1');
    for (const line of ['exec bank_db.1 env', 'stack logs bank', 'volume rm --node h2 bank_data']) {
      expect((await shop.attempt(`--as ci ${line}`)).stderr).toContain(
        'belongs to stack bank, and ci has only shop*',
      );
    }
  });

  test.runIf(isLong)('deploy does the rest of the daily work', async () => {
    shop.write({ ...project('shop', '2'), 'key.txt': 'new' });
    await ci('stack deploy --dry-run');
    await ci('stack deploy --service db');
    expect(await ci('stack exec db cat /site/index.html /run/secrets/key')).toBe('SECRET-shop 2new');
    for (const line of [
      'stack rollback',
      'stack restart db',
      'stack stop',
      'stack start',
      'stack logs',
      'stack ps',
      'stack services',
      'service scale shop_db=1',
      'top shop_db.1',
      'diff shop_db.1',
      'volume ls --cluster',
      'volume inspect shop_data',
      'service update --env-add A=b shop_db',
      'service rollback shop_db',
    ]) {
      await ci(line);
    }
    expect(await ci('stack exec db sh -c', 'echo $VERSION')).toBe('1\n');
  });

  test('deploy uses docker stack deploy, and removes its stacks with their data', async () => {
    const docker = dockerAs('ci');
    const web = { image: 'web:1', stop_signal: 'SIGKILL', command: 'sleep 600', configs: ['site'] };
    const configs = { site: { file: 'site/index.html' } };
    shop.write({ 'plain.yaml': JSON.stringify({ version: '3.8', services: { web }, configs }) });
    const deploy = `stack deploy --resolve-image never -c ${shop.path}/plain.yaml shop-2`;
    expect(await docker(deploy)).toContain('Creating service shop-2_web');
    expect(await docker(deploy)).toContain('Updating service shop-2_web');
    await docker('stack rm shop-2');
    await ci('stack rm --volumes --yes');
    expect(await shop.skein('volume ls --node h2')).not.toContain('shop_');
    expect(await shop.skein('service ls --format {{.Name}}')).toBe('bank_db\n');
  });
});
