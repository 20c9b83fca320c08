// skein swarm init: this host becomes the first manager of a new swarm.
import { commaList, text, toggle, unsigned } from '../flags/flag.ts';
import { defineCommand } from '../command.ts';
import type { Info, Swarm } from '../client/types.ts';
import { UsageError } from '../errors.ts';
import { changeSpec, DEFAULT_LISTEN_ADDRESS, SPEC_FLAGS } from './flags.ts';
import { HTTPS_FLAGS, withHttps } from './https.ts';
import { joinInstructions } from './join_instructions.ts';
import { fetchUnlockKey, unlockInstructions } from './unlock_instructions.ts';

/** Each overlay network gets a /24 of the pool. */
const DEFAULT_SUBNET_BITS = 24;

export const command = defineCommand({
  usage: 'swarm init [OPTIONS]',
  summary: 'Initialize a swarm',
  examples: [
    ['swarm init --advertise-addr 192.168.99.121', 'make a swarm that other hosts reach at this address'],
    ['swarm init --force-new-cluster', 'recover when the other managers are lost for good'],
  ],
  flags: {
    ...SPEC_FLAGS,
    ...HTTPS_FLAGS,
    'advertise-addr': text('Advertised address (format: "<ip|interface>[:port]")'),
    availability: text('Availability of the node ("active", "pause", "drain") (default "active")'),
    'data-path-addr': text('Address or interface to use for data path traffic (format: "<ip|interface>")'),
    'data-path-port': unsigned('Port number to use for data path traffic (default 4789)'),
    'default-addr-pool': commaList('Default address pool in CIDR format', undefined, 'ipNetSlice'),
    'default-addr-pool-mask-length': unsigned('Default address pool subnet mask length (default 24)'),
    'force-new-cluster': toggle(
      'Force create a new cluster from current state, with this node as its only manager. What only the other ' +
        'managers know is lost, and while a majority of them still runs there are two clusters',
    ),
    'listen-addr': text(
      `Listen address (format: "<ip|interface>[:port]") (default ${DEFAULT_LISTEN_ADDRESS})`,
    ),
  },
  args: { min: 0, max: 0 },
  needsOneHost: true,
  async run({ api, stdout }, { flags, changed }) {
    const https = await withHttps({}, flags, changed);
    if (flags['force-new-cluster'] && https.Labels !== undefined) {
      throw new UsageError(
        '--force-new-cluster keeps the settings of HTTPS: change them afterwards with swarm update',
      );
    }
    const nodeId = await api.post<string>('/swarm/init', {
      // The daemon reads a state that may be large.
      endless: flags['force-new-cluster'],
      body: {
        ListenAddr: flags['listen-addr'] ?? DEFAULT_LISTEN_ADDRESS,
        AdvertiseAddr: flags['advertise-addr'] ?? '',
        DataPathAddr: flags['data-path-addr'] ?? '',
        DataPathPort: flags['data-path-port'] ?? 0,
        DefaultAddrPool: flags['default-addr-pool'],
        SubnetSize: flags['default-addr-pool-mask-length'] ?? DEFAULT_SUBNET_BITS,
        ForceNewCluster: flags['force-new-cluster'],
        Availability: flags.availability?.toLowerCase() ?? '',
        AutoLockManagers: flags.autolock,
        Spec: await changeSpec(https, flags, changed),
      },
    });
    stdout.write(`Swarm initialized: current node (${nodeId}) is now a manager.\n\n`);
    const [swarm, info] = await Promise.all([api.get<Swarm>('/swarm'), api.get<Info>('/info')]);
    stdout.write(joinInstructions('worker', swarm, info));
    stdout.write(
      `To add a manager to this swarm, run 'skein swarm join-token manager' and follow the instructions.\n`,
    );
    if (flags.autolock) {
      stdout.write(unlockInstructions(await fetchUnlockKey(api)));
    }
    return 0;
  },
});
