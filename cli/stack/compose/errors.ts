// Mistakes in compose files and env files. A message names the place and never a value, because any value may be a secret.
import { CliError } from '../../errors.ts';
import { closest } from '../../../shared/formats/closest.ts';

/** Longer words are no mistyped names, and would fill the terminal. */
const LONGEST_NAME = 200;

export interface Place {
  /** As the user would type it. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
  /** `services.web.ports[0]`. Empty for the whole file. */
  readonly key: string;
}

/** `compose.yaml:7: services.web.ports[0]: MESSAGE` */
export function atPlace({ file, line, key }: Place, message: string): string {
  // A misplaced `NAME=value` can become a key.
  const start = key.slice(0, LONGEST_NAME).replace(/=.*/s, '=');
  const shown = start === key ? key : `${start}…`;
  return `${file}:${line}: ${key === '' ? '' : `${shown}: `}${message}`;
}

export class ComposeError extends CliError {
  constructor(place: Place | undefined, message: string) {
    super(place === undefined ? message : atPlace(place, message));
    this.name = 'ComposeError';
  }
}

export class NoComposeFile extends ComposeError {}

/** A sentence to append to a message, if one of the names is near the word. */
export function suggestion(word: string, names: Iterable<string>): string {
  const near = word.length > LONGEST_NAME ? undefined : closest(word.toLowerCase(), [...names]);
  return near === undefined ? '' : `. Did you mean "${near}"?`;
}
