// The help of a noun, such as `skein stack`: what commands it has.
import { DEFAULT_COLUMNS, nameLines } from './help.ts';
import { type Group, listedEntries } from './tree_entry.ts';

export function groupHelp(path: readonly string[], group: Group, columns = DEFAULT_COLUMNS): string {
  const name = ['skein', ...path].join(' ');
  const rows = listedEntries(group).map(([verb, entry]) => [verb, entry.summary] as const);
  const parts = [
    `Usage:  ${name} COMMAND`,
    group.summary,
    `Commands:\n${nameLines(rows, columns)}`,
    `Run '${name} COMMAND --help' for more information on a command.`,
  ];
  return `${parts.join('\n\n')}\n`;
}
