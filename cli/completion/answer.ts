// The lines that a shell's completion script reads: candidates with their summaries, names from the daemon.
import type { Client } from '../client/client.ts';
import type { Environment } from '../client/host.ts';
import { ContextStore, DEFAULT_CONTEXT } from '../contexts/store.ts';
import { UsageError } from '../errors.ts';
import type { FlagTable, Values } from '../flags/flag.ts';
import { parseFlags } from '../flags/parse.ts';
import { type Candidate, complete, flagCandidates } from './complete.ts';
import { namesOf } from './names.ts';

/** @param words of the line after `skein`; the last one is being typed */
export async function answerCompletion<F extends FlagTable>(
  words: readonly string[],
  globalFlags: F,
  api: (flags: Values<F>) => Client,
  env: Environment,
): Promise<string> {
  const typed = words.at(-1) ?? '';
  const fitting = (names: readonly string[]) =>
    names.filter((name) => name.startsWith(typed)).map((word) => ({ word, summary: '' }));
  const contexts = () => [DEFAULT_CONTEXT, ...new ContextStore(env).names()];
  try {
    const line = parseFlags(globalFlags, words, { interspersed: false });
    if (line.args.length === 0 && words.at(-2) === '--context') {
      return lines(fitting(contexts()), false);
    }
    const { candidates, names, files } = await complete(line.args);
    if (names === undefined) {
      return lines(candidates, files);
    }
    const named = names === 'context' ? contexts() : await namesOf(api(line.flags), names);
    return lines([...candidates, ...fitting(named)], files);
  } catch (error) {
    // A global flag is half typed.
    if (error instanceof UsageError) {
      return lines(flagCandidates(globalFlags, typed), false);
    }
    throw error;
  }
}

function lines(candidates: readonly Candidate[], files: boolean): string {
  const rows = candidates.map(({ word, summary }) => `${word}\t${summary}\n`);
  return `${rows.join('')}${files ? ':files\n' : ''}`;
}
