// skein context rm: forgets contexts on this machine. Their clusters are not touched.
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { CliError } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { ContextStore, DEFAULT_CONTEXT, noSuchContext } from './store.ts';

export const command = defineCommand({
  usage: 'context rm [OPTIONS] CONTEXT [CONTEXT...]',
  summary: 'Remove one or more contexts',
  aliases: ['context rm', 'context remove'],
  examples: [['context rm staging', 'forget its addresses, and leave the cluster as it is']],
  flags: { force: toggle('Also remove the current context, and accept a missing one', 'f') },
  args: { min: 1 },
  run: ({ env, stdout }, { flags, args }) =>
    forEach(args, async (name) => {
      const store = new ContextStore(env);
      if (name === DEFAULT_CONTEXT) {
        throw new CliError(`${name} stands for the daemon of this machine, and cannot be removed`);
      }
      const exists = store.names().includes(name);
      if (!exists && !flags.force) {
        throw noSuchContext(name);
      }
      if (store.current() === name) {
        if (!flags.force) {
          throw new CliError(`${name} is the current context: use another one first, or add --force`);
        }
        store.use(DEFAULT_CONTEXT);
      }
      if (exists) {
        store.remove(name);
      }
      stdout.write(`${name}\n`);
    }),
});
