// skein stack config
import { defineCommand } from '../command.ts';
import { UsageError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { COMPOSE_FLAGS, loadOptions } from './compose/flags.ts';
import { loadProject, loadUninterpolated } from './compose/load.ts';
import { printProject } from './compose/print.ts';

export const command = defineCommand({
  usage: 'stack config [OPTIONS] [STACK]',
  summary: 'Print compose files after merging and interpolation',
  examples: [
    ['stack config', 'compose.yaml with its override file and .env'],
    ['stack config -c compose.yaml -c live.yaml -q', 'only check two files'],
  ],
  flags: {
    ...COMPOSE_FLAGS,
    format: text('Print as "yaml" (default) or "json"'),
    quiet: toggle('Only check the files', 'q'),
    'skip-interpolation': toggle('Only merge the files, and keep their variables'),
  },
  args: { min: 0, max: 1 },
  async run(context, { flags, args: [name] }) {
    const { format = 'yaml', 'skip-interpolation': keepsVariables } = flags;
    if (format !== 'yaml' && format !== 'json') {
      throw new UsageError('--format must be yaml or json');
    }
    const load = keepsVariables ? loadUninterpolated : loadProject;
    const { project, warnings } = await load(loadOptions(context, flags, name));
    for (const warning of warnings) {
      context.stderr.write(`WARNING: ${warning}\n`);
    }
    if (!flags.quiet) {
      context.stdout.write(printProject(project, format, keepsVariables));
    }
    return 0;
  },
});
