// Scenarios: networks of one host, and the names on them.
import { each, filters, type Json, type Player, type Scenarios } from './player.ts';

const BRIDGE_OPTIONS = [
  'name=br-own',
  'host_binding_ipv4=127.0.0.1',
  'host_binding_ipv4=x',
  'enable_icc=False',
  'enable_icc=x',
  'enable_ip_masquerade=false',
  'inhibit_ipv4=false',
  'inhibit_ipv4=true',
  'other=1',
];
const subnet = (Subnet: string, more: Json = {}) => ({ IPAM: { Config: [{ Subnet, ...more }] } });
const NETWORKS: readonly Json[] = [
  {},
  { Internal: true, Attachable: true, Labels: { a: '1' } },
  { Name: 'bridge' },
  { Name: 'default' },
  { Name: 'a b' },
  { Driver: 'host' },
  { Driver: 'overlay' },
  subnet('192.0.2.0/24', { Gateway: '192.0.2.9', IPRange: '192.0.2.128/25' }),
  subnet('192.0.2.5/24'),
  subnet('x'),
  subnet('192.0.2.0/24', { Gateway: '203.0.113.1' }),
  { IPAM: { Options: { a: '1' } } },
  { Options: { other: '1' } },
  { Options: { 'com.docker.network.driver.mtu': '0' } },
  { Options: { 'com.docker.network.container_iface_prefix': 'net' } },
  ...BRIDGE_OPTIONS.map((text) => ({
    Options: Object.fromEntries([`com.docker.network.bridge.${text}`.split('=')]),
  })),
];

/** Unknown names go to a loopback address, where nothing listens. */
function on(network: string, endpoint: Json = {}): Json {
  return {
    HostConfig: { NetworkMode: network, Dns: ['127.0.0.9'], DnsSearch: ['.'] },
    NetworkingConfig: { EndpointsConfig: { [network]: endpoint } },
  };
}

async function resolve(player: Player, when: string, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const script = `timeout 3 nslookup -type=${/^\d+\./.test(name) ? 'ptr' : 'a'} ${name} 2>&1 | grep -oE "Address: [12][09].*|name = .*" | sort`;
    player.note(`${when}: ${name.replace(/^[0-9a-f]{12}$/, 'short id')}`, await player.exec('asker', script));
  }
}

export const NETWORK_SCENARIOS: Scenarios = {
  'options of networks': async (player) => {
    for (const asked of NETWORKS) {
      const as = JSON.stringify(asked);
      const { status, body } = await player.see('POST /networks/create', {
        as,
        send: { Name: 'net', ...asked },
      });
      if (status === 201) {
        player.note(`${as} shown`, await player.ok(`GET /networks/${body.Id}`));
        await player.ok(`DELETE /networks/${body.Id}`);
      }
    }
    await player.ok('POST /networks/create', { Name: 'net', Labels: { a: '1' } });
    await player.see('POST /networks/create', { send: { Name: 'net' } });
    await player.vary(
      'GET /networks',
      [
        { name: 'ne' },
        { driver: 'null' },
        { type: 'custom' },
        { type: 'x' },
        { scope: 'local' },
        { label: 'a=1' },
        { dangling: 'true' },
        { other: '1' },
      ].map((one: Json) => filters(one)),
      { pick: each('Name') },
    );
    await player.vary('GET /networks/net', ['verbose=true', 'scope=local', 'scope=swarm', 'scope=global'], {
      pick: ({ Name }) => Name,
    });
    await player.see('GET /networks/bridge');
    await player.see('DELETE /networks/host');
    await player.vary('POST /networks/prune', [
      filters({ until: '1h' }),
      filters({ 'label!': 'a' }),
      filters({ label: 'a' }),
    ]);
  },
  'names on networks': async (player) => {
    const at = (IPv4Address: string, ...Aliases: string[]) => ({ IPAMConfig: { IPv4Address }, Aliases });
    await player.ok('POST /networks/create', {
      Name: 'front',
      ...subnet('192.0.2.0/24', { Gateway: '192.0.2.1' }),
    });
    await player.ok('POST /networks/create', {
      Name: 'back',
      ...subnet('203.0.113.0/24', { Gateway: '203.0.113.1' }),
    });
    await player.create('Web_1', 'exec sleep 600', {
      ...on('front', at('192.0.2.10', 'both', 'a.b.test')),
      Hostname: 'own',
    });
    await player.see('GET /containers/Web_1/json', {
      pick: ({ NetworkSettings }) => NetworkSettings.Networks,
    });
    await player.ok('POST /containers/Web_1/start');
    await player.start('db', undefined, { ...on('back', at('203.0.113.10')), Hostname: 'store' });
    await player.start('asker', undefined, on('front', { Links: ['Web_1:linked'] }));
    const { body } = await player.see('GET /containers/Web_1/json', {
      pick: ({ NetworkSettings }) => NetworkSettings.Networks,
    });
    await resolve(player, 'at first', [
      'Web_1',
      'web_1',
      'Web_1.front',
      'own',
      'both.front',
      'a.b.test',
      'linked',
      'asker',
      'db',
      '192.0.2.10',
      body.Id.slice(0, 12),
    ]);
    for (const EndpointConfig of [at('192.0.2.10'), at('203.0.113.11'), at('192.0.2.11', 'both'), {}]) {
      await player.see('POST /networks/front/connect', { send: { Container: 'db', EndpointConfig } });
    }
    await resolve(player, 'connected', ['db', 'both', 'store']);
    player.note('/etc/hosts', await player.exec('db', 'grep -v : /etc/hosts'));
    await player.see('GET /networks/back');
    await player.see('DELETE /networks/back');
    await player.ok('POST /containers/db/rename?name=base');
    await player.ok('POST /containers/base/pause');
    await resolve(player, 'renamed and paused', ['db', 'base', 'both']);
    await player.ok('POST /containers/Web_1/kill');
    await resolve(player, 'stopped', ['Web_1', 'both']);
    for (const network of ['front', 'front', 'missing', 'host']) {
      await player.see(`POST /networks/${network}/disconnect`, { send: { Container: 'base' } });
    }
    await resolve(player, 'disconnected', ['base']);
    await player.see('POST /networks/bridge/connect', {
      send: { Container: 'asker', EndpointConfig: { Aliases: ['x'] } },
    });
    await player.see('POST /networks/back/connect', {
      send: { Container: 'asker', EndpointConfig: { DriverOpts: { other: '1' } } },
    });
  },
  'published ports': async (player) => {
    await player.ok('POST /networks/create', { Name: 'inner', Internal: true });
    await player.call('POST /networks/create', {
      Name: 'bound',
      Options: { 'com.docker.network.bridge.host_binding_ipv4': '127.0.0.1' },
    });
    const pick = ({ NetworkSettings }: Json) => NetworkSettings.Ports;
    for (const [at, name] of ['bridge', 'inner', 'bound', 'none'].entries()) {
      await player.create(name, 'exec httpd -f -h /etc', {
        ExposedPorts: { '80/tcp': {} },
        HostConfig: { NetworkMode: name, PortBindings: { '80/tcp': [{ HostPort: `808${at}` }] } },
      });
      await player.see(`POST /containers/${name}/start`);
      await player.see(`GET /containers/${name}/json`, { pick });
    }
    await player.see('POST /networks/bridge/connect', { send: { Container: 'inner' } });
    await player.see('GET /containers/inner/json', { pick });
    for (const port of [8080, 8081, 8082]) {
      player.note(
        `the gateway's port ${port}`,
        await player.exec('bridge', `set -- $(ip route); timeout 5 wget -qO- $3:${port}/group 2>/dev/null`),
      );
    }
  },
};
