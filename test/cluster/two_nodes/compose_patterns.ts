// What compose files need of real nodes: ports on one address, fixed addresses, container names, checks by own name,
// hooks, and the network of another service.
import { afterAll, expect, test } from 'vitest';
import { WEB_IMAGE } from '../support/cluster.ts';
import { useDocker } from '../support/docker.ts';
import { eventually } from '../support/eventually.ts';
import { lab, stateOf, subnet } from '../support/lab.ts';
import { StackFolder } from '../support/stack_folder.ts';
import { cluster } from './cluster.ts';

const docker = useDocker('h1');

type Place = Parameters<typeof lab.exec>[0];
const sh = async (place: Place, line: string) => (await lab.exec(place, ['sh', '-ec', line])).stdout;
const get = (place: Place, address: string) => sh(place, `curl -gfsS -m 1 http://${address}/`);
const answers = (place: Place, address: string) =>
  eventually(`${address} answers on ${place}`, 20_000, () => get(place, address));
const create = (flags: string) =>
  sh('h1', `skein service create -d --no-resolve-image --stop-grace-period 10ms ${flags} ${WEB_IMAGE}`);
const ON_WORKER = '--constraint node.role==worker';

test('a port on one address answers only there, also after an update by docker', async () => {
  const hostMode = 'published=8082,target=80,mode=host,host_ip=127.0.0.1';
  await create(
    `--name inner ${ON_WORKER} -p 127.0.0.1:8080:80 -p [::1]:8080:80 -p ${subnet}.1:8081:80 -p ${hostMode}`,
  );
  await cluster.whole('inner', 1);
  await docker('service update -d --no-resolve-image --publish-add 8083:80 inner');
  await answers('client', `${subnet}.2:8083`);
  await answers('client', `${subnet}.1:8081`);
  await answers('h2', '127.0.0.1:8082');
  for (const host of ['h1', 'h2'] as const) {
    await answers(host, '127.0.0.1:8080');
    await answers(host, '[::1]:8080');
  }
  for (const closed of ['1:8080', '2:8080', '2:8081', '2:8082']) {
    await expect(get('client', `${subnet}.${closed}`)).rejects.toThrow('(7)');
  }
  expect(await sh('h1', 'skein service ls')).toContain('127.0.0.1:8080->80/tcp, [::1]:8080->80/tcp');
  await expect.poll(() => sh('h1', 'skein network check')).not.toContain('8080');
});

test('a neighbour that routes 127.0.0.1 to a node does not reach the port', async () => {
  const allowLoopback = 'echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet';
  await sh(
    'client',
    `${allowLoopback}; ip addr del 127.0.0.1/8 dev lo; ip route add 127.0.0.1 via ${subnet}.2`,
  );
  await Promise.all(
    [8080, 8082].map((port) => expect(get('client', `127.0.0.1:${port}`)).rejects.toThrow('(28)')),
  );
});

test('a service has a fixed address and a container name, and checks itself by that name', async () => {
  await docker('network create -d overlay --subnet 10.44.0.0/24 --aux-address db=10.44.0.9 fixed');
  const labels = '-l skein.virtual-ips=10.44.0.9 -l skein.container-name=my.db';
  const check = "--health-cmd 'wget -qO- http://my.db/' --health-interval 500ms --health-retries 20";
  await create(
    `--name db ${ON_WORKER} --network name=fixed,alias=my.db --shm-size 128m --host out:host-gateway ${labels} ${check}`,
  );
  await cluster.whole('db', 1);
  const reaches = (address: string) =>
    eventually(`${address} answers`, 20_000, () => docker(`exec my.db wget -qO- http://${address}/`));
  await reaches('10.44.0.9');
  expect(await docker('exec my.db busybox cat /etc/hosts')).toMatch(/^[\d.]+\sout$/m);
  await expect(create('--network fixed -l skein.virtual-ips=10.45.0.9')).rejects.toThrow(
    'invalid virtual IP',
  );
  await create('--name rival --network fixed -l skein.virtual-ips=10.44.0.9');
  await expect.poll(() => docker('service ps --no-trunc rival')).toContain('10.44.0.9 is in use');
  await docker('service update -d --no-resolve-image --label-add skein.virtual-ips=10.44.0.77 db');
  await reaches('10.44.0.77');
  await cluster.whole('rival', 1);
});

test('the nodes say whether they have a device, and a missing folder is made', async () => {
  await sh('h1', 'skein swarm update --allow-privilege devices');
  await create('--name radio --device /dev/no-such-stick');
  await expect.poll(() => docker('service ps --no-trunc radio')).toContain('is missing on 2 nodes');
  await create(
    `--name files --device /dev/null --mount type=bind,src=${stateOf('h1')}/new/data,dst=/data,bind-create-src=true`,
  );
  await cluster.whole('files', 1);
});

test('docker stack deploy waits for no schedule and keeps autoscaled replicas', async () => {
  const deploy = (service: string) =>
    docker(`stack deploy --resolve-image never -c - shop`, `{ version: '3.9', services: { ${service} } }`);
  await deploy(
    `report: { image: '${WEB_IMAGE}', deploy: { mode: replicated-job, labels: [skein.schedule=@yearly] } }`,
  );
  expect(await docker('service inspect -f {{.UpdateStatus.State}} shop_report')).toBe('completed');
  const web = `web: { image: '${WEB_IMAGE}', deploy: { labels: [skein.replicas-max=3] } }`;
  await deploy(web);
  await cluster.whole('shop_web', 1);
  await docker('service scale -d shop_web=2');
  await deploy(web);
  expect(await docker('service inspect -f {{.Spec.Mode.Replicated.Replicas}} shop_web')).toBe('2');
});

const folder = new StackFolder();
afterAll(() => folder.remove());
const BOX = { image: WEB_IMAGE, init: true, command: 'sleep 600' };
const inside = async (name: string, line: string) =>
  (await folder.skein(`exec ${name}.1 sh -c`, line)).trim();
const deploy = (stack: string, file: object) => {
  folder.write({ 'compose.yaml': JSON.stringify(file) });
  return folder.skein(`stack deploy --resolve-image never --timeout 90s ${stack}`);
};

test("a stack has its own name server, hooks, the host's /proc and the labels of Compose", async () => {
  const post_start = [
    {
      command: ['sh', '-c', 'echo $$WORD $$(id -un) $$PWD >note'],
      user: 'nobody',
      working_dir: '/tmp',
      environment: ['WORD=hi'],
    },
    { command: ['sh', '-c', 'sleep 600 &'] },
  ];
  await deploy('keys', {
    services: {
      names: { ...BOX, networks: { default: { ipv4_address: '10.46.0.53' } } },
      app: { ...BOX, dns: ['10.46.0.53'], domainname: 'lan', post_start },
      agent: {
        ...BOX,
        network_mode: 'host',
        volumes: ['/proc:/proc'],
        deploy: { placement: { constraints: ['node.role==manager'] } },
      },
    },
    networks: { default: { ipam: { config: [{ subnet: '10.46.0.0/24' }] } } },
  });
  expect(await inside('keys_app', 'cat /tmp/note /proc/sys/kernel/domainname')).toBe('hi nobody /tmp\nlan');
  expect(await inside('keys_agent', `hostname; ls -d /proc/${process.pid}`)).toBe(`h1\n/proc/${process.pid}`);
  expect(await docker('ps --filter label=com.docker.compose.service=agent --format {{.Names}}')).toContain(
    'keys_agent.1',
  );
  // Nothing listens there, so the kernel counts each query under NoPorts.
  await eventually('a query reaches the name server', 20_000, async () => {
    await inside('keys_app', 'nslookup -type=a far.example; true');
    expect(
      Number(await inside('keys_names', "awk '/^Udp: [0-9]/ {print $3}' /proc/net/snmp")),
    ).toBeGreaterThan(0);
    return true;
  });
});

test('a guest has no network but that of its provider, and follows each of its tasks', async () => {
  const volumes = ['notes:/notes'];
  const note = (word: string) => [{ command: ['sh', '-c', `echo ${word} >>/notes/order`] }];
  const awaitCut =
    'while [ -e /notes/linger ] && ip link | grep -q eth0; do sleep 0.1; done; echo $$(ip link | grep -c eth0) >/notes/links';
  const file = (version: number) => ({
    services: {
      vpn: {
        image: WEB_IMAGE,
        init: true,
        command: 'httpd -f -h /www',
        volumes,
        environment: { version },
        pre_stop: note('vpn'),
        deploy: { restart_policy: { delay: '10ms' } },
      },
      app: {
        ...BOX,
        network_mode: 'service:vpn',
        volumes,
        restart: 'no',
        pre_stop: [...note('app'), { command: ['sh', '-c', awaitCut] }],
      },
    },
    volumes: { notes: {} },
  });
  const namespaceOf = (name: string) => inside(name, 'readlink /proc/self/ns/net; hostname');
  const guestOf = () => inside('tunnel_app', 'cat /proc/1/stat | cut -d" " -f22');
  const joined = (before = '') =>
    eventually('a new guest has joined', 60_000, async () => {
      const guest = await guestOf();
      expect(guest).not.toBe(before);
      expect(await namespaceOf('tunnel_app')).toBe(await namespaceOf('tunnel_vpn'));
      await inside('tunnel_app', 'wget -qO- http://127.0.0.1/');
      return guest;
    });
  await deploy('tunnel', file(1));
  const first = await joined();

  await deploy('tunnel', file(2));
  const second = await joined(first);
  expect(await inside('tunnel_app', 'cat /notes/order /notes/links')).toBe('app\nvpn\n1');

  // After a crash the guest still runs its hook, but has lost the provider's interface.
  await inside('tunnel_vpn', 'touch /notes/linger');
  // The command may end with its container.
  await folder.attempt('exec tunnel_vpn.1 killall httpd');
  await joined(second);
  expect(await inside('tunnel_app', 'rm /notes/linger; cat /notes/links')).toBe('0');
});
