// skein top: the cluster. With a container it is docker's top.
import { defineCommand } from '../command.ts';
import { command as containerTop } from '../container/top.ts';
import { UsageError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { ORDERS } from './view.ts';

export const command = defineCommand({
  usage: 'top [OPTIONS] [CONTAINER [ps OPTIONS]]',
  summary: 'Display the cluster live, or the running processes of a container',
  examples: [
    ['top', 'nodes and services with their use; ? lists the keys'],
    ['top --no-stream --faults', 'print once what is wrong'],
    ['top web -o pid,rss,args', 'the processes of a container, with columns as for ps'],
  ],
  flags: {
    faults: toggle('Show only nodes and services with a fault'),
    format: text('Print once, as json or by a Go template'),
    'no-stream': toggle('Print one picture and exit'),
    sort: text('Order by "name", "cpu" or "memory" (default "name")'),
  },
  args: { min: 0 },
  interspersed: false,
  async run(context, { flags: { faults, format, 'no-stream': once, sort }, args }) {
    if (args.length > 0) {
      if (faults || once || format !== undefined || sort !== undefined) {
        throw new UsageError('these options are for the cluster: options for ps follow the container');
      }
      return containerTop.execute(context, ['--', ...args]);
    }
    const order = ORDERS.find((name) => name === (sort ?? 'name'));
    if (order === undefined) {
      throw new UsageError(`invalid --sort ${sort}: it takes ${ORDERS.join(', ')}`);
    }
    const { showCluster } = await import('./cluster.ts');
    await showCluster(context, { order, filter: '', faultsOnly: faults }, { once, format });
    return 0;
  },
});
