// The manual of `skein`: a page for each command and each group, from the tables that --help is made from.
import type { Command } from '../command.ts';
import { type FlagTable, listedFlags } from '../flags/flag.ts';
import { GLOBAL_FLAGS } from '../global_flags.ts';
import { flagHead } from '../help.ts';
import { ROOT } from '../tree.ts';
import { type Group, isGroup, listedEntries } from '../tree_entry.ts';
import { SKEIN_VERSION } from '../version.ts';
import { plain, header, item, section, verbatim } from './roff.ts';

export interface ManPage {
  /** `skein-service-create.1` */
  readonly file: string;
  readonly text: string;
}

/** @param date of the release, `2026-12-22` */
export async function manPages(date: string): Promise<readonly ManPage[]> {
  return ofGroup([], ROOT, date);
}

/** @param help what `skeind --help` prints */
export function daemonPage(help: string, date: string): ManPage {
  const text = [
    header('skeind', 8, date, SKEIN_VERSION),
    section('Name', 'skeind \\- the daemon of skein\n'),
    section('Description', verbatim(help)),
    section('See also', '.BR skein (1)\n'),
  ];
  return { file: 'skeind.8', text: text.join('') };
}

async function ofGroup(path: readonly string[], group: Group, date: string): Promise<readonly ManPage[]> {
  const name = nameOf(path);
  const entries = listedEntries(group);
  const rows = entries.map(([word, { summary }]) => item(`${nameOf([...path, word])}(1)`, summary)).join('');
  const page = {
    file: `${name}.1`,
    text: [
      top(path, group.summary, date),
      section('Synopsis', verbatim(`${name.replaceAll('-', ' ')} COMMAND`)),
      path.length === 0 ? section('Options', options(GLOBAL_FLAGS)) : '',
      section('Commands', rows),
    ].join(''),
  };
  const below = await Promise.all(
    entries.map(async ([word, entry]) =>
      isGroup(entry)
        ? ofGroup([...path, word], entry, date)
        : [ofCommand([...path, word], await entry.load(), date)],
    ),
  );
  return [page, ...below.flat()];
}

function ofCommand(path: readonly string[], command: Command, date: string): ManPage {
  const examples = command.examples.map(([line, meaning]) => `# ${meaning}\nskein ${line}`).join('\n\n');
  const parts = [
    top(path, command.summary, date),
    section('Synopsis', verbatim(`skein ${command.usage}`)),
    listedFlags(command.flags).length === 0 ? '' : section('Options', options(command.flags)),
    examples === '' ? '' : section('Examples', verbatim(examples)),
    section('See also', '.BR skein (1)\n'),
  ];
  return { file: `${nameOf(path)}.1`, text: parts.join('') };
}

function options(flags: FlagTable): string {
  return listedFlags(flags)
    .map(([name, flag]) => item(flagHead(name, flag).trim(), flag.usage))
    .join('');
}

function top(path: readonly string[], summary: string, date: string): string {
  const name = nameOf(path);
  return `${header(name, 1, date, SKEIN_VERSION)}${section('Name', `${plain(name)} \\- ${plain(summary)}\n`)}`;
}

function nameOf(path: readonly string[]): string {
  return ['skein', ...path].join('-');
}
