// skein access disallow
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { allowanceOf } from './allowance.ts';

export const command = defineCommand({
  usage: 'access disallow STACK KIND[=VALUE] [KIND[=VALUE]...]',
  summary: 'Take back what a stack was allowed',
  examples: [
    ['access disallow shop bind=/srv/shop', 'its services run on, but only an admin can change them'],
  ],
  flags: {},
  args: { min: 2 },
  run: ({ api, stdout }, { args: [stack = '', ...things] }) =>
    forEach(things, async (thing) => {
      await api.delete('/skein/access/allowances', { query: allowanceOf(stack, thing) });
      stdout.write(`${thing}\n`);
    }),
});
