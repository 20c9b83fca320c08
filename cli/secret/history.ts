// skein secret history
import { defineCommand } from '../command.ts';
import { HISTORY_FLAGS, showHistory } from '../data/versions.ts';

export const command = defineCommand({
  usage: 'secret history [OPTIONS] SECRET',
  summary: 'List the versions of a secret',
  examples: [['secret history db_password', 'which service has which version']],
  flags: HISTORY_FLAGS,
  args: { min: 1, max: 1 },
  run: (context, { flags, args: [ref = ''] }) => showHistory(context, 'secret', ref, flags),
});
