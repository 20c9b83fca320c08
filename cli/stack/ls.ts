// skein stack ls
import { naturalOrder } from '../../shared/formats/units.ts';
import type { Service } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { text } from '../flags/flag.ts';
import { printList } from '../format/list.ts';
import { enterFolder } from './daily/target.ts';
import { isOneOff, STACK_LABEL } from './model.ts';

const COLUMNS = {
  headers: { Name: 'NAME', Services: 'SERVICES' },
  table: ['Name', 'Services'],
  quiet: 'Name',
};

export const command = defineCommand({
  usage: 'stack ls [OPTIONS]',
  summary: 'List stacks',
  aliases: ['stack ls', 'stack list'],
  examples: [['stack ls', 'show every stack, also those that docker has deployed']],
  flags: { format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE') },
  args: { min: 0, max: 0 },
  async run(context, { flags: { format } }) {
    const { api, stdout } = context;
    await enterFolder(context);
    const services = await api.get<readonly Service[]>('/services', { filters: { label: [STACK_LABEL] } });
    const lasting = services.filter(({ Spec }) => !isOneOff(Spec));
    const rows = [...Map.groupBy(lasting, ({ Spec }) => Spec.Labels?.[STACK_LABEL] ?? '')]
      .map(([Name, { length }]) => ({ Name, Services: String(length) }))
      .sort((a, b) => naturalOrder(a.Name, b.Name));
    printList(stdout, COLUMNS, { format, quiet: false }, rows);
    return 0;
  },
});
