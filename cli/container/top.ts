// skein top: the processes of a container, as the ps of its host shows them.
import { defineCommand } from '../command.ts';
import { alignColumns } from '../format/table.ts';
import { containerPath } from './copy/container_path.ts';

/** Wider than other tables, as docker's. */
const STYLE = { minColumn: 20, padding: 3 };

interface Processes {
  readonly Titles: readonly string[];
  readonly Processes: readonly (readonly string[])[] | null;
}

export const command = defineCommand({
  usage: 'container top CONTAINER [ps OPTIONS]',
  summary: 'Display the running processes of a container',
  aliases: ['container top', 'top'],
  examples: [['top web -o pid,rss,args', 'choose the columns as for ps']],
  flags: {},
  args: { min: 1 },
  interspersed: false,
  async run({ api, stdout }, { args: [name = '', ...options] }) {
    const { Titles, Processes } = await api.get<Processes>(containerPath(name, 'top'), {
      query: { ps_args: options.length === 0 ? undefined : options.join(' ') },
    });
    stdout.write(
      alignColumns(
        [Titles, ...(Processes ?? [])].map((row) => row.join('\t')),
        STYLE,
      ),
    );
    return 0;
  },
});
