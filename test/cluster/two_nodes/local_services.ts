// Services on networks that each node carries by itself: `bridge`, and bridge and macvlan networks of the swarm.
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { WEB_IMAGE } from '../support/cluster.ts';
import { useDocker } from '../support/docker.ts';
import { eventually } from '../support/eventually.ts';
import { lab, stateOf, subnet } from '../support/lab.ts';
import { cluster } from './cluster.ts';

const [manager, worker] = [useDocker('h1'), useDocker('h2')];

const CREATE = 'service create -d --no-resolve-image --stop-grace-period 10ms --restart-delay 200ms';
const STACK = `
version: '3.8'
services:
  web: { image: '${WEB_IMAGE}', networks: [inner], stop_grace_period: 10ms, deploy: { mode: global } }
networks:
  inner: { driver: bridge, attachable: true }
`;

test('a stack runs on a bridge network, whose names and addresses outlast a killed daemon', async () => {
  await manager('stack deploy --resolve-image never -c - shop', STACK);
  await cluster.whole('shop_web', 2);
  for (const docker of [manager, worker]) {
    expect(await docker('network ls -f name=inner --format {{.Driver}},{{.Scope}}')).toBe('bridge,swarm');
  }
  const visit = `run --rm --network shop_inner ${WEB_IMAGE} wget -qO- http://web/`;
  expect(await worker(visit)).toMatch(/client=172\.\d+\.0\.3/);
  const task = await worker('ps -q --no-trunc');
  await lab.stop('h2', { hard: true });
  await lab.start('h2');
  expect(await worker(visit)).toMatch(/client=172\.\d+\.0\.3/);
  expect(await worker('network inspect shop_inner')).toContain(task);
  expect(await worker(`inspect -f {{.NetworkSettings.Networks.shop_inner.IPAddress}} ${task}`)).toMatch(
    /\.0\.2$/,
  );
  await expect(manager('network rm shop_inner')).rejects.toThrow('in use by service shop_web');
});

test('each node gives its tasks addresses of its own configuration', async () => {
  const configure = (range: number) =>
    `network create --config-only --subnet ${subnet}.0/24 --ip-range ${subnet}.${range}/28 -o parent=eth0 here`;
  await manager(configure(64));
  await manager('network create -d macvlan --scope swarm --config-from here lan');
  await manager(`${CREATE} --name direct --mode global --network lan ${WEB_IMAGE}`);
  await eventually('the worker names what it lacks', 10_000, async () =>
    (await manager('service ps --no-trunc direct')).includes('make it on this node with --config-only'),
  );
  await worker(configure(80));
  await cluster.whole('direct', 2);
  for (const last of [64, 80]) {
    await eventually(`.${last} answers`, 5_000, () =>
      lab.exec('client', ['curl', '-fsS', '-m', '2', `http://${subnet}.${last}/`]),
    );
  }
  await expect(worker('network rm here')).rejects.toThrow('in use by network lan');
  await expect(worker(`run --rm --network lan ${WEB_IMAGE} true`)).rejects.toThrow('not manually attachable');
});

test('a service on bridge publishes ports, and a network of one node is refused', async () => {
  await manager(
    `${CREATE} --name plain --network bridge -p 8080:80 --constraint node.role==manager ${WEB_IMAGE}`,
  );
  await eventually('the port answers', 15_000, () =>
    lab.exec('client', ['curl', '-fsS', '-m', '2', `http://${subnet}.2:8080/`]),
  );
  expect(await manager('network inspect bridge')).toContain('plain.1.');
  await manager('network create mine');
  await expect(manager(`${CREATE} --network mine ${WEB_IMAGE}`)).rejects.toThrow('--scope swarm');
});

test('prune leaves configurations and what services use, and a container can leave a pruned network', async () => {
  await manager(`create --name left --network mine ${WEB_IMAGE}`);
  expect(await manager('network ls -f dangling=true -f driver=bridge --format {{.Name}}')).toBe('mine');
  await manager('network create --config-only --subnet 192.0.2.0/24 spare');
  expect(await manager('network prune -f')).toBe('Deleted Networks:\nmine');
  expect(await manager('network inspect spare')).toContain('192.0.2.0/24');
  await expect(manager('network connect host left')).rejects.toThrow('connected to host network');
  await manager('network disconnect mine left');
  await manager('start left');
  await manager('exec -d left sleep 100');
  expect(await manager('inspect -f {{.ExecIDs}} left')).toMatch(/^\[\w{64}\]$/);
});

test('driver options name an interface and change its settings, for tasks and plain containers', async () => {
  const option = 'driver-opt=com.docker.network.endpoint';
  const settings = `${option}.ifname=in0,${option}.sysctls=net.ipv4.conf.IFNAME.arp_ignore=2`;
  const read = 'cat /proc/sys/net/ipv4/conf/in0/arp_ignore';
  await manager(`${CREATE} --name named --network name=shop_inner,${settings} ${WEB_IMAGE}`);
  await cluster.whole('named', 1);
  expect(await manager(`exec named.1 ${read}`)).toBe('2');
  expect(await manager(`run --rm --network name=bridge,${settings} ${WEB_IMAGE} ${read}`)).toBe('2');
  await cluster.remove('named');
});

test('an instance goes with its last task', async () => {
  await cluster.remove('shop_web', 'direct', 'plain');
  await eventually('only the configuration is left', 5_000, async () => {
    const { networks } = JSON.parse(await readFile(`${stateOf('h2')}/networks.json`, 'utf8'));
    return networks.length === 1;
  });
  expect((await lab.exec('h2', ['ip', 'route'])).stdout).not.toContain('172.');
  await manager('network rm shop_inner lan here');
});
