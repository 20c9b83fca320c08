// Finds what can complete a half-typed line, from the same tables as --help. Pure: it returns the words that fit, and which
// kind of names to ask the daemon for.
import type { Command } from '../command.ts';
import { type FlagTable, listedFlags } from '../flags/flag.ts';
import { ROOT } from '../tree.ts';
import { type Entry, entryOf, type Group, isGroup, listedEntries } from '../tree_entry.ts';

export interface Candidate {
  readonly word: string;
  readonly summary: string;
}

/** Objects of the cluster or node whose names complete an argument. */
export const NAME_KINDS = [
  'stack',
  'service',
  'node',
  'network',
  'secret',
  'config',
  'image',
  'container',
  'volume',
] as const;
export type NameKind = (typeof NAME_KINDS)[number];

export interface Completion {
  readonly candidates: readonly Candidate[];
  readonly names?: NameKind | 'context';
  /** True where a file name is expected. */
  readonly files: boolean;
}

const NOTHING: Completion = { candidates: [], files: false };
const FILES: Completion = { candidates: [], files: true };
/** Flags whose value names an object. */
const FLAG_NAMES: Readonly<Record<string, NameKind>> = {
  network: 'network',
  'network-add': 'network',
  'network-rm': 'network',
  secret: 'secret',
  'secret-add': 'secret',
  'secret-rm': 'secret',
  stack: 'stack',
  config: 'config',
  'config-add': 'config',
  'config-rm': 'config',
};

/** @param words of the line after `skein`, without global flags; the last one is being typed */
export async function complete(words: readonly string[]): Promise<Completion> {
  const typed = words.at(-1) ?? '';
  const before = words.slice(0, -1);
  let entry: Entry = ROOT;
  let used = 0;
  for (const word of before) {
    const next: Entry | undefined = isGroup(entry) ? entryOf(entry, word) : undefined;
    if (next === undefined) {
      break;
    }
    entry = next;
    used += 1;
  }
  if (isGroup(entry)) {
    return used === before.length ? { candidates: commands(entry, typed), files: false } : NOTHING;
  }
  return ofCommand(await entry.load(), before.slice(used), typed);
}

function commands(group: Group, typed: string): readonly Candidate[] {
  return listedEntries(group)
    .filter(([name]) => name.startsWith(typed))
    .map(([word, { summary }]) => ({ word, summary }));
}

function ofCommand(command: Command, before: readonly string[], typed: string): Completion {
  const waiting = flagThatWaits(command.flags, before.at(-1));
  if (waiting !== undefined) {
    const names = FLAG_NAMES[waiting];
    return names === undefined ? FILES : { candidates: [], names, files: false };
  }
  if (typed.startsWith('-')) {
    return { candidates: flagCandidates(command.flags, typed), files: false };
  }
  return argument(command.usage);
}

/** The flag that takes the word at the cursor as its value. */
function flagThatWaits(table: FlagTable, last: string | undefined): string | undefined {
  const found = Object.entries(table).find(
    ([name, flag]) =>
      !flag.isSwitch && (last === `--${name}` || (flag.short !== undefined && last === `-${flag.short}`)),
  );
  return found?.[0];
}

export function flagCandidates(table: FlagTable, typed: string): readonly Candidate[] {
  return [...listedFlags(table).map(([name, flag]) => ({ word: `--${name}`, summary: flag.usage })), HELP]
    .filter(({ word }) => word.startsWith(typed))
    .sort((a, b) => (a.word < b.word ? -1 : 1));
}

const HELP: Candidate = { word: '--help', summary: 'Print usage' };

/** The usage line says what an argument is: `service rm SERVICE [SERVICE...]`. */
function argument(usage: string): Completion {
  const places = usage.match(/[A-Z][A-Z_]+|\bfile\b/g)?.filter((place) => place !== 'OPTIONS') ?? [];
  if (usage.startsWith('context ') && places.includes('CONTEXT')) {
    return { candidates: [], names: 'context', files: false };
  }
  const names = NAME_KINDS.find((kind) =>
    places.some((place) => place.split('_').includes(kind.toUpperCase())),
  );
  if (names !== undefined) {
    return { candidates: [], names, files: false };
  }
  return places.some((place) => place.toLowerCase() === 'file') ? FILES : NOTHING;
}
