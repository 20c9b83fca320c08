// Networks of one host, with the docker commands that people have: containers find each other by name, join and leave while
// they run, and keep their addresses over a killed daemon, a reboot, and a swarm that comes and goes.
import { afterAll, describe, expect, test } from 'vitest';
import { Docker, dockerClients } from '../support/api/docker_client.ts';
import { init, useCluster, WEB_IMAGE } from './support/cluster.ts';
import { Engine } from './support/engine.ts';
import { eventually } from './support/eventually.ts';
import { addressOf, lab, socketOf } from './support/lab.ts';

useCluster({ managers: 1, swarm: false });

const PAGE = 'http://web/';
const ADDRESS = '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}';

const clients = dockerClients();

describe.each(clients)('docker $version', (client) => {
  const docker = new Docker(client, socketOf('h1'));
  afterAll(() => docker.close());

  async function say(...words: readonly string[]): Promise<string> {
    const { stdout, stderr, code } = await docker.run(words);
    return code === 0 ? stdout.trim() : `exit ${code}: ${stderr.trim()}`;
  }

  test('containers of a network find each other by name, and others do not', async () => {
    await say('network', 'create', '--subnet', '172.30.0.0/24', '--label', 'a=b', 'red');
    await say('network', 'create', '--internal', 'blue');
    expect(
      await say('network', 'ls', '--filter', 'label=a=b', '--format', '{{.Name}} {{.Driver}} {{.Scope}}'),
    ).toBe('red bridge local');
    const web = ['--name', 'web', '--restart', 'always', '--network', 'red', '--network-alias', 'shop'];
    await say('run', '-d', ...web, WEB_IMAGE);
    expect(await say('run', '--rm', '--network', 'red', WEB_IMAGE, 'wget', '-qO-', 'http://shop/')).toContain(
      'replica=',
    );
    expect(await say('run', '--rm', '--network', 'blue', WEB_IMAGE, 'wget', '-qO-', PAGE)).toMatch(
      /exit 1.*bad address/s,
    );
    expect(await say('network', 'rm', 'red')).toContain('has active endpoints (web)');
    expect(await say('run', '--rm', '--network', 'nowhere', WEB_IMAGE, 'true')).toContain(
      'network nowhere not found',
    );
  });

  test('a container has the MAC that its user chose, and its network shows it', async () => {
    const mac = '02:11:22:33:44:55';
    await say('run', '-d', '--name', 'own', '--network', 'red', '--mac-address', mac, WEB_IMAGE);
    expect(await say('exec', 'own', 'cat', '/sys/class/net/eth0/address')).toBe(mac);
    expect(
      await say('network', 'inspect', '-f', '{{range .Containers}}{{.Name}}={{.MacAddress}} {{end}}', 'red'),
    ).toContain(`own=${mac}`);
    await say('rm', '-f', 'own');
  });

  test('a container joins and leaves while it runs and while it is stopped', async () => {
    await say('run', '-d', '--name', 'guest', WEB_IMAGE, 'sleep', '1000');
    await say('network', 'connect', '--ip', '172.30.0.77', '--alias', 'visitor', 'red', 'guest');
    expect(await say('exec', 'guest', 'wget', '-qO-', PAGE)).toContain('client=172.30.0.77');
    expect(await say('exec', 'web', 'ping', '-c', '1', 'visitor')).toContain('172.30.0.77');
    await say('rename', 'guest', 'friend');
    expect(await say('exec', 'web', 'ping', '-c', '1', 'friend')).toContain('172.30.0.77');
    await say('rename', 'friend', 'guest');
    await say('network', 'disconnect', 'bridge', 'guest');
    expect(await say('inspect', '-f', ADDRESS, 'guest')).toBe('172.30.0.77');
    await say('stop', '-t', '0', 'guest');
    await say('network', 'connect', 'blue', 'guest');
    await say('start', 'guest');
    expect(await say('inspect', '-f', ADDRESS, 'guest')).toMatch(/^172\.\d+\.0\.2 172\.30\.0\.77$/);
  });

  // skein gives the priorities, because the older client cannot.
  test.runIf(client === clients[0])(
    'the default route and the published ports follow the highest priority',
    async () => {
      await say('network', 'create', '--subnet', '172.31.0.0/24', 'green');
      const skein = (line: string) => lab.exec('h1', ['skein', ...line.split(' ')]);
      const gateway = async () => {
        expect(
          (await lab.exec('client', ['curl', '-fsS', `http://${addressOf('h1')}:8070/`])).stdout,
        ).toContain('replica=');
        return /default via (\S+)/.exec(await say('exec', 'routed', 'ip', 'route'))?.[1];
      };
      await skein(
        `run -d --name routed -p 8070:80 --network bridge --network name=green,gw-priority=1 ${WEB_IMAGE}`,
      );
      expect(await gateway()).toBe('172.31.0.1');
      await skein('network connect --gw-priority 2 --link web:linked red routed');
      expect(await gateway()).toBe('172.30.0.1');
      const hosts = () => say('exec', 'routed', 'cat', '/etc/hosts');
      expect(await hosts()).toMatch(/^172\.30\.0\.\d+\t\w+\trouted$/m);
      expect(await say('exec', 'routed', 'wget', '-qO-', 'http://linked/')).toContain('replica=');
      await say('network', 'disconnect', 'red', 'routed');
      expect(await gateway()).toBe('172.31.0.1');
      expect((await hosts()).match(/^172\.3[01]/gm)).toEqual(['172.31']);
      await say('rm', '-f', 'routed');
      await say('network', 'rm', 'green');
    },
  );

  // One client is enough: no command takes part in what happens.
  test.runIf(client === clients[0])(
    'addresses and names outlast a killed daemon, a reboot and a swarm',
    async () => {
      await say('rm', '-f', 'guest');
      const guest = [
        'run',
        '-d',
        '--name',
        'guest',
        '--restart',
        'always',
        '--network',
        'red',
        WEB_IMAGE,
        'sleep',
        '1000',
      ];
      await say(...guest);
      const addresses = await say('inspect', '-f', ADDRESS, 'web', 'guest');
      const isWhole = async () =>
        (await say('exec', 'guest', 'wget', '-qO-', PAGE)).includes('replica=') &&
        (await say('inspect', '-f', ADDRESS, 'web', 'guest')) === addresses;
      await lab.stop('h1', { hard: true });
      await lab.start('h1');
      expect(await isWhole()).toBe(true);
      await init('h1');
      expect((await lab.exec('h1', ['skein', 'network', 'check'])).stdout).toContain('no difference');
      await new Engine('h1').call('POST', '/swarm/leave?force=true');
      expect(await isWhole()).toBe(true);
      await lab.kill('h1');
      await lab.boot('h1');
      await eventually('both are back', 20_000, isWhole);
    },
  );

  test('nothing stays when they are gone', async () => {
    await say('rm', '-f', 'web', 'guest');
    expect(await say('network', 'prune', '-f')).toMatch(/Deleted Networks:\n(?:red\nblue|blue\nred)/);
    expect((await lab.exec('h1', ['ip', '-br', 'link'])).stdout.match(/sk-\w+/g) ?? []).toEqual(
      expect.not.arrayContaining([expect.stringMatching(/sk-[0-9a-f]{12}/)]),
    );
  });
});
