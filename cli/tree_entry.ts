// The shape of the tree of commands, and how a word is found in it. `tree.ts` has the commands.
import type { Command } from './command.ts';

export interface Leaf {
  readonly summary: string;
  readonly aliases: readonly string[];
  readonly load: () => Promise<Command>;
}

export interface Group {
  readonly summary: string;
  readonly entries: Readonly<Record<string, Entry>>;
}

export type Entry = Leaf | Group;

export function isGroup(entry: Entry): entry is Group {
  return 'entries' in entry;
}

export function leaf(
  summary: string,
  load: () => Promise<{ readonly command: Command }>,
  ...aliases: readonly string[]
): Leaf {
  return { summary, aliases, load: async () => (await load()).command };
}

/** The entry of this name or alias. */
export function entryOf(group: Group, word: string): Entry | undefined {
  const entries = Object.entries(group.entries);
  return (
    entries.find(([name]) => name === word)?.[1] ??
    entries.find(([, entry]) => !isGroup(entry) && entry.aliases.includes(word))?.[1]
  );
}

export function leafOf(group: Group, word: string): Leaf | undefined {
  const entry = entryOf(group, word);
  return entry === undefined || isGroup(entry) ? undefined : entry;
}

/** The entries that --help, manual and completion list, in order of their names. */
export function listedEntries(group: Group): readonly (readonly [name: string, entry: Entry])[] {
  return Object.entries(group.entries).sort(([a], [b]) => (a < b ? -1 : 1));
}
