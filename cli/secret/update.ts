// skein secret update
import { defineCommand } from '../command.ts';
import { removeLabels, UPDATE_FLAGS, updateData } from '../data/versions.ts';
import { UsageError } from '../errors.ts';
import { list } from '../flags/flag.ts';

export const command = defineCommand({
  usage: 'secret update [OPTIONS] SECRET [file|-]',
  summary: 'Change the content of a secret and update its services',
  examples: [['secret update db_password ./password.txt', 'store a new version and roll it out']],
  flags: { ...UPDATE_FLAGS, 'label-rm': list('Remove a label by its key') },
  args: { min: 1, max: 2 },
  async run(context, { flags, args }) {
    const [ref = '', path] = args;
    if (flags['label-rm'].length > 0) {
      await removeLabels(context, ref, flags['label-rm']);
    } else if (path === undefined) {
      throw new UsageError('nothing to update: give a file, or --label-rm');
    }
    return path === undefined ? 0 : updateData(context, 'secret', args, flags);
  },
});
