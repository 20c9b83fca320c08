// The error for a word that names no command. It says which command was probably meant: docker's users type some words
// at the top level that skein has below a noun, or that only the docker command knows.
import { CliError, EXIT_USAGE } from './errors.ts';
import { closest } from '../shared/formats/closest.ts';
import { ROOT } from './tree.ts';
import { type Group, isGroup, leafOf } from './tree_entry.ts';

/** Docker's commands that neither skein nor its daemon has. A similar word would do something else. */
const UNSERVED_WORDS = ['buildx', 'compose', 'manifest', 'plugin', 'trust'];

/** @param path the names before the word: `service` */
export function unknownCommand(group: Group, path: readonly string[], word: string): CliError {
  const name = ['skein', ...path].join(' ');
  const more = `\n\nRun '${name} --help' for more information`;
  if (word.startsWith('-')) {
    return usageError(`unknown flag: ${word.replace(/=.*$/s, '')}${more}`);
  }
  return usageError(`skein: unknown command: ${name} ${word}${hint(suggestions(group, name, word))}${more}`);
}

function usageError(message: string): CliError {
  return new CliError(message, { exitCode: EXIT_USAGE });
}

function suggestions(group: Group, name: string, word: string): readonly string[] {
  if (group === ROOT) {
    const elsewhere = nounsWith(word).map((noun) => `${name} ${noun} ${word}`);
    if (elsewhere.length > 0 || UNSERVED_WORDS.includes(word)) {
      return elsewhere;
    }
  }
  const near = closest(word, Object.keys(group.entries));
  return near === undefined ? [] : [`${name} ${near}`];
}

/** `logs` is a command of `service`. */
function nounsWith(word: string): readonly string[] {
  return Object.entries(ROOT.entries)
    .filter(([, entry]) => isGroup(entry) && leafOf(entry, word) !== undefined)
    .map(([noun]) => noun)
    .sort();
}

function hint(commands: readonly string[]): string {
  if (commands.length === 0) {
    return '';
  }
  const question = commands.length === 1 ? 'Did you mean this?' : 'Did you mean one of these?';
  return `\n\n${question}\n${commands.map((command) => `  ${command}`).join('\n')}`;
}
