// skein config history
import { defineCommand } from '../command.ts';
import { HISTORY_FLAGS, showHistory } from '../data/versions.ts';

export const command = defineCommand({
  usage: 'config history [OPTIONS] CONFIG',
  summary: 'List the versions of a config',
  examples: [['config history nginx_conf', 'which service has which version']],
  flags: HISTORY_FLAGS,
  args: { min: 1, max: 1 },
  run: (context, { flags, args: [ref = ''] }) => showHistory(context, 'config', ref, flags),
});
