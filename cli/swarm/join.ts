// skein swarm join: this host becomes a node of a swarm; the token says in which role.
import { NETWORK_WARNING } from '../../shared/api/network_warning.ts';
import type { Info } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { text } from '../flags/flag.ts';
import { DEFAULT_LISTEN_ADDRESS } from './flags.ts';

export const command = defineCommand({
  usage: 'swarm join [OPTIONS] HOST:PORT',
  summary: 'Join a swarm as a node and/or manager',
  examples: [
    [
      'swarm join --token SWMTKN-1-… 192.168.99.121:2377',
      'join with the token that join-token shows on a manager',
    ],
  ],
  flags: {
    'advertise-addr': text('Advertised address (format: "<ip|interface>[:port]")'),
    availability: text('Availability of the node ("active", "pause", "drain") (default "active")'),
    'data-path-addr': text('Address or interface to use for data path traffic (format: "<ip|interface>")'),
    'listen-addr': text(
      `Listen address (format: "<ip|interface>[:port]") (default ${DEFAULT_LISTEN_ADDRESS})`,
    ),
    token: text('Token for entry into the swarm'),
  },
  args: { min: 1, max: 1 },
  needsOneHost: true,
  async run({ api, stdout, stderr }, { flags, args }) {
    await api.post('/swarm/join', {
      body: {
        JoinToken: flags.token ?? '',
        ListenAddr: flags['listen-addr'] ?? DEFAULT_LISTEN_ADDRESS,
        AdvertiseAddr: flags['advertise-addr'] ?? '',
        DataPathAddr: flags['data-path-addr'] ?? '',
        RemoteAddrs: args,
        Availability: flags.availability?.toLowerCase() ?? '',
      },
    });
    const info = await api.get<Info & { readonly Warnings?: readonly string[] | null }>('/info');
    const role = info.Swarm?.ControlAvailable === true ? 'manager' : 'worker';
    stdout.write(`This node joined a swarm as a ${role}.\n`);
    for (const warning of info.Warnings?.filter((line) => line.startsWith(NETWORK_WARNING)) ?? []) {
      stderr.write(`${warning}\n`);
    }
    return 0;
  },
});
