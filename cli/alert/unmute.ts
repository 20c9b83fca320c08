// skein alert unmute
import type { AlertList } from '../../shared/api/alerts.ts';
import { defineCommand } from '../command.ts';
import { SCOPE_FLAGS, scopeOf, scopeText } from './scope.ts';

export const command = defineCommand({
  usage: 'alert unmute [OPTIONS]',
  summary: 'End a mute before its time',
  examples: [
    ['alert unmute --node h2', 'the mute of that node'],
    ['alert unmute', 'all mutes that have an end'],
  ],
  flags: SCOPE_FLAGS,
  args: { min: 0, max: 0 },
  async run({ api, stdout }, { flags }) {
    const scope = scopeOf(flags);
    await api.delete('/skein/alerts/mutes', { query: { kind: scope.Kind, name: scope.Name } });
    if (scope.Name !== '') {
      stdout.write(`Ended the mute of ${scopeText(scope)}.\n`);
      return 0;
    }
    const { Mutes } = await api.get<AlertList>('/skein/alerts');
    const kept = Mutes.map(({ Subject }) => scopeText(Subject)).join(', ');
    stdout.write(kept === '' ? 'Nothing is muted now.\n' : `Only the mutes without an end stay: ${kept}.\n`);
    return 0;
  },
});
