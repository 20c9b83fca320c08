// skein stack services
import { naturalOrder } from '../../shared/formats/units.ts';
import { defineCommand } from '../command.ts';
import { text, toggle } from '../flags/flag.ts';
import { printList } from '../format/list.ts';
import { filterFlag, toFilters } from '../opts/filter.ts';
import { SERVICE_COLUMNS, serviceRow } from '../service/ls.ts';
import { PROJECT_FLAGS } from './compose/flags.ts';
import { stackName } from './daily/target.ts';
import { nothingFound, stackServices } from './read_cluster.ts';

export const command = defineCommand({
  usage: 'stack services [OPTIONS] [STACK]',
  summary: 'List the services in the stack',
  examples: [['stack services shop', 'show their replicas, images and ports']],
  flags: {
    ...PROJECT_FLAGS,
    filter: filterFlag(undefined, 'f'),
    format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE'),
    quiet: toggle('Only display IDs', 'q'),
  },
  args: { min: 0, max: 1 },
  async run(context, { flags, args: [name] }) {
    const { api, stdout } = context;
    const stack = await stackName(context, flags, name);
    const services = await stackServices(api, stack, toFilters(flags.filter));
    if (services.length === 0 && flags.filter.length === 0) {
      throw nothingFound(stack);
    }
    const rows = services.toSorted((a, b) => naturalOrder(a.Spec.Name, b.Spec.Name)).map(serviceRow);
    printList(stdout, SERVICE_COLUMNS, flags, rows);
    return 0;
  },
});
