// The help of `skein` itself: the commands of every day, then all commands by subject.
// It knows only the order. The summaries come from the tree of commands.
import assert from 'node:assert/strict';
import type { FlagTable } from './flags/flag.ts';
import { DEFAULT_COLUMNS, flagLines, nameLines, wrap } from './help.ts';
import { type Entry, entryOf, type Group, isGroup } from './tree_entry.ts';

/** Each of these commands has a line with its summary. */
const SUBJECTS: Readonly<Record<string, readonly string[]>> = {
  'Every day': [
    'stack deploy',
    'stack services',
    'stack ps',
    'stack logs',
    'stack exec',
    'stack run',
    'stack restart',
    'stack rollback',
    'doctor',
    'node ls',
    'domain ls',
    'backup status',
  ],
  Applications: ['stack', 'service', 'task', 'secret', 'config', 'domain', 'network'],
  Data: ['volume', 'backup'],
  'See what happens': ['ui', 'top', 'alert', 'operation', 'audit', 'events', 'inspect', 'port-forward'],
  'The cluster': ['cluster', 'node', 'swarm', 'access', 'context'],
  'One node': ['container', 'image', 'builder', 'system', 'info'],
  'This program': ['completion', 'version'],
};

/** Docker's users know these commands, so their names are enough. */
const DOCKER_NAMES: Readonly<Record<string, string>> = {
  'Containers, as with docker':
    'attach commit cp create diff exec export kill logs pause port ps rename restart rm run start stats ' +
    'stop unpause update wait',
  'Images, as with docker': 'build history images import load login logout pull push rmi save search tag',
};

const INDENT = '  ';

export function rootHelp(root: Group, flags: FlagTable, columns = DEFAULT_COLUMNS): string {
  const subjects = Object.entries(SUBJECTS).map(([title, commands]) => {
    const rows = commands.map((command) => [command, entryAt(root, command).summary] as const);
    return `${title}:\n${nameLines(rows, columns)}`;
  });
  const dockerNames = Object.entries(DOCKER_NAMES).map(([title, names]) => {
    const lines = wrap(names.replaceAll(' ', ', '), columns - INDENT.length);
    return `${title}:\n${lines.map((line) => INDENT + line).join('\n')}`;
  });
  const parts = [
    'Usage:  skein [OPTIONS] COMMAND',
    root.summary,
    ...subjects,
    ...dockerNames,
    `Global Options:\n${flagLines(flags, columns)}`,
    "Run 'skein COMMAND --help' for more information on a command.",
  ];
  return `${parts.join('\n\n')}\n`;
}

/** @param command its words, such as `stack deploy` */
function entryAt(root: Group, command: string): Entry {
  let entry: Entry = root;
  for (const word of command.split(' ')) {
    const next: Entry | undefined = isGroup(entry) ? entryOf(entry, word) : undefined;
    assert(next !== undefined, `the help names skein ${command}, which is no command`);
    entry = next;
  }
  return entry;
}
