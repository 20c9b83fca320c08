// skein swarm unlock-key: shows or rotates the key that opens a manager's state after a restart.
import type { Swarm } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { CliError } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { OBJECT_FORMAT, objectPrinter } from '../format/object.ts';
import { changeSwarm } from './change.ts';
import { fetchUnlockKey, unlockInstructions } from './unlock_instructions.ts';

export const command = defineCommand({
  usage: 'swarm unlock-key [OPTIONS]',
  summary: 'Manage the unlock key',
  examples: [['swarm unlock-key -q', 'print the key alone']],
  flags: {
    format: OBJECT_FORMAT,
    quiet: toggle('Only display token', 'q'),
    rotate: toggle('Rotate unlock key'),
  },
  args: { min: 0, max: 0 },
  async run({ api, stdout }, { flags }) {
    if (flags.rotate) {
      await changeSwarm(api, requireAutolock, { rotateManagerUnlockKey: true });
    }
    const key = await fetchUnlockKey(api);
    if (key === '') {
      throw new CliError('no unlock key is set');
    }
    if (flags.format === undefined || flags.quiet) {
      stdout.write(flags.quiet ? `${key}\n` : unlockInstructions(key));
    } else {
      objectPrinter(stdout, flags.format)({ UnlockKey: key });
    }
    return 0;
  },
});

function requireAutolock(spec: Swarm['Spec']): Swarm['Spec'] {
  if (spec.EncryptionConfig?.AutoLockManagers !== true) {
    throw new CliError('cannot rotate because autolock is not turned on');
  }
  return spec;
}
