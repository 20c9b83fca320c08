// skein alert mute
import { durationNs, UNITS_WITH_DAYS } from '../../shared/formats/duration.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../errors.ts';
import { text } from '../flags/flag.ts';
import { SCOPE_FLAGS, scopeOf, scopeText } from './scope.ts';

const USUAL = '1h';

export const command = defineCommand({
  usage: 'alert mute [OPTIONS]',
  summary: 'Send no new alerts for a while',
  examples: [
    ['alert mute --for 2h --node h2', 'while you work on that host'],
    ["alert mute --for forever --stack 'shop-*'", 'the previews, also those to come'],
    ['alert mute', 'everything, for an hour'],
  ],
  flags: {
    ...SCOPE_FLAGS,
    for: text(`How long, such as 30m, 2d or forever (default ${USUAL})`, undefined, 'duration'),
  },
  args: { min: 0, max: 0 },
  async run({ api, stdout }, { flags }) {
    const scope = scopeOf(flags);
    const span = flags.for ?? USUAL;
    if (span === 'forever') {
      await api.post('/skein/alerts/mutes', { body: { ...scope, Forever: true } });
      stdout.write(`Muted ${scopeText(scope)} until you unmute it. The doctor still shows its faults.\n`);
      return 0;
    }
    const Duration = durationNs(span, UNITS_WITH_DAYS) ?? 0;
    if (Duration <= 0) {
      throw new UsageError('--for takes a time above zero, such as 30m, 2h or 1d, or the word forever');
    }
    await api.post('/skein/alerts/mutes', { body: { ...scope, Duration } });
    stdout.write(`Muted ${scopeText(scope)} for ${span}. What is still wrong then is told.\n`);
    return 0;
  },
});
