// skein backup restore: a whole cluster from its repository, on hosts that have skein.
import type { SwarmNode } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { text, toggle, unsigned } from '../flags/flag.ts';
import { DEFAULT_LISTEN_ADDRESS } from '../swarm/flags.ts';
import { command as joinToken } from '../swarm/join_token.ts';
import { KEY_FLAGS, MOMENT_FLAGS, readAccess, readMoment } from './flags.ts';
import { restoreLostData, restoreState } from './restore_steps.ts';

const JOIN_LIMIT_MS = 3_600_000;
const POLL_MS = 300;

export const command = defineCommand({
  usage: 'backup restore [OPTIONS] [TARGET]',
  summary: 'Bring a whole cluster back from its backups',
  examples: [
    ['backup restore --nodes 3 --keys-file backup.env /mnt/backups', 'on the first of three new machines'],
    ['backup restore', 'in a restored cluster: the data that is still missing'],
  ],
  flags: {
    ...KEY_FLAGS,
    ...MOMENT_FLAGS,
    'advertise-addr': text('Advertised address (format: "<ip|interface>[:port]")'),
    'data-path-addr': text('Address or interface to use for data path traffic (format: "<ip|interface>")'),
    'keep-workers': toggle('Only the managers are lost: the workers stay, with their data'),
    'listen-addr': text(
      `Listen address (format: "<ip|interface>[:port]") (default ${DEFAULT_LISTEN_ADDRESS})`,
    ),
    nodes: unsigned('Wait until so many nodes are ready, and spread the data over them (default 1)'),
  },
  args: { min: 0, max: 1 },
  needsOneHost: true,
  async run(context, { flags, args: [repository] }) {
    const moment = readMoment(flags, context.now());
    const access = await readAccess(repository, flags);
    const id =
      access &&
      (await restoreState(context, {
        ...access,
        ...moment,
        KeepWorkers: flags['keep-workers'],
        ListenAddr: flags['listen-addr'] ?? DEFAULT_LISTEN_ADDRESS,
        AdvertiseAddr: flags['advertise-addr'],
        DataPathAddr: flags['data-path-addr'],
      }));
    await untilReady(context, flags.nodes ?? 1);
    await restoreLostData(context, id === undefined ? moment : { Backup: id });
    return 0;
  },
});

async function untilReady(context: Context, count: number): Promise<void> {
  if (count > 1) {
    await joinToken.execute(context, ['manager']);
    context.stdout.write(`Waiting until ${count} nodes are ready\n`);
  }
  const end = context.now() + JOIN_LIMIT_MS;
  while (context.now() < end) {
    const nodes = await context.api.get<readonly SwarmNode[]>('/nodes');
    if (nodes.filter(({ Status }) => Status?.State === 'ready').length >= count) {
      return;
    }
    await context.sleep(POLL_MS, new AbortController().signal);
  }
  throw new CliError(
    `fewer than ${count} nodes are ready after an hour: run the command again when they have joined`,
  );
}
