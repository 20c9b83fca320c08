// skein access allow
import type { WarningsJson } from '../../shared/api/access.ts';
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { allowanceOf } from './allowance.ts';

export const command = defineCommand({
  usage: 'access allow STACK KIND[=VALUE] [KIND[=VALUE]...]',
  summary: 'Let the role deploy use something outside a stack',
  examples: [
    ['access allow shop bind=/srv/shop port=25', 'a folder of the hosts, and a low port'],
    ["access allow 'shop*' network=proxy", "another stack's network, for several stacks"],
  ],
  flags: {},
  args: { min: 2 },
  run: ({ api, stdout, stderr }, { args: [stack = '', ...things] }) =>
    forEach(things, async (thing) => {
      const query = allowanceOf(stack, thing);
      const { Warnings } = await api.post<WarningsJson>('/skein/access/allowances', { query });
      stdout.write(`${thing}\n`);
      stderr.write(Warnings.map((warning) => `WARNING: ${warning}\n`).join(''));
    }),
});
