// skein context use: chooses the context of commands that name none.
import { hostVariable } from '../client/host.ts';
import { defineCommand } from '../command.ts';
import { ContextStore, DEFAULT_CONTEXT } from './store.ts';

export const command = defineCommand({
  usage: 'context use CONTEXT',
  summary: 'Set the current context',
  examples: [
    ['context use prod', 'send commands to that cluster'],
    ['context use default', 'send them to the daemon of this machine again'],
  ],
  flags: {},
  args: { min: 1, max: 1 },
  async run({ env, stdout, stderr }, { args: [name = ''] }) {
    const store = new ContextStore(env);
    if (name !== DEFAULT_CONTEXT) {
      store.read(name);
    }
    store.use(name);
    stdout.write(`${name}\n`);
    const variable = hostVariable(env);
    if (variable !== undefined && env[variable] !== name) {
      stderr.write(`Warning: ${variable} is set, and goes before the current context. Unset it\n`);
    }
    return 0;
  },
});
