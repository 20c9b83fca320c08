// skein access rm
import type { WarningsJson } from '../../shared/api/access.ts';
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { grantName } from './grant_name.ts';

export const command = defineCommand({
  usage: 'access rm GRANT [GRANT...]',
  summary: 'Remove one or more grants',
  aliases: ['access rm', 'access remove'],
  examples: [['access rm ci', 'also ends its open connections']],
  flags: {},
  args: { min: 1 },
  run: ({ api, stdout, stderr }, { args }) =>
    forEach(args, async (name) => {
      const { Warnings } = await api.delete<WarningsJson>(`/skein/access/grants/${grantName(name)}`);
      stdout.write(`${name}\n`);
      stderr.write(Warnings.map((warning) => `WARNING: ${warning}\n`).join(''));
    }),
});
