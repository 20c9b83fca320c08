// skein alert unmute
import { defineCommand } from '../command.ts';
import { SCOPE_FLAGS, scopeOf, scopeText } from './scope.ts';

export const command = defineCommand({
  usage: 'alert unmute [OPTIONS]',
  summary: 'End a mute before its time',
  examples: [
    ['alert unmute --node h2', 'the mute of that node'],
    ['alert unmute', 'all mutes'],
  ],
  flags: SCOPE_FLAGS,
  args: { min: 0, max: 0 },
  async run({ api, stdout }, { flags }) {
    const scope = scopeOf(flags);
    await api.delete('/skein/alerts/mutes', { query: { kind: scope.Kind, name: scope.Name } });
    stdout.write(scope.Name === '' ? 'Nothing is muted now.\n' : `Ended the mute of ${scopeText(scope)}.\n`);
    return 0;
  },
});
