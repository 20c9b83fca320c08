// The forms of texts, numbers, sizes, durations and paths, and of simple lists and mappings of them. All take text, because a
// variable always gives text.
import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import { durationNs, UNITS_WITH_DAYS } from '../../../../shared/formats/duration.ts';
import { parseBytes } from '../../../flags/bytes.ts';
import { formatDuration } from '../../../flags/duration.ts';
import { suggestion } from '../errors.ts';
import { numberText } from '../text/yaml_scalar.ts';
import { entriesOf, refuse, type Scalar, textAt, type Tree, warn, withEntries } from '../tree.ts';
import { type Form, type JsonType, listOf, mapOf, orList, parsed, refined, single } from './form.ts';

/** @param parse gives undefined for a wrong value */
export function scalar(
  type: JsonType,
  expected: string,
  parse: (text: string, tree: Tree) => Scalar | undefined,
): Form {
  return parsed(
    single(type === 'string' ? [type] : [type, 'string'], (tree) => ({
      ...tree,
      value: parse(String(tree.value), tree) ?? refuse(tree, `must be ${expected}${emptyHint(tree)}`),
    })),
  );
}

/** A sentence to append, because a variable that is not set is the commonest cause of a wrong value. */
export function emptyHint({ origin: { written = '', scope } }: Tree): string {
  const names = [...written.matchAll(/\$(?:\{(\w+)\}|(\w+))/g)].map(
    ([, braced, bare]) => braced ?? bare ?? '',
  );
  const name = names.find((candidate) => !scope.variables(candidate));
  return name === undefined ? '' : `. The variable ${name} has no value`;
}

export function oneOf(...words: readonly string[]): Form {
  return parsed(
    single(['string'], (tree) => {
      const text = String(tree.value);
      return words.includes(text)
        ? tree
        : refuse(tree, `must be one of ${words.join(', ')}${text && suggestion(text, words)}`);
    }),
  );
}

export const TEXT = single(['string']);
export const TEXTS = listOf(TEXT);
export const TEXT_SET = listOf(TEXT, textAt);

export const BOOLEAN = scalar('boolean', 'true or false', (text) => {
  const isTrue = /^(?:true|yes|y|on)$/i.test(text);
  return isTrue || /^(?:false|no|n|off)$/i.test(text) ? isTrue : undefined;
});

export function wholeNumber(text: string, least: number, most = Number.MAX_SAFE_INTEGER): number | undefined {
  const number = Number(text);
  return /^[-+]?\d+$/.test(text) && number >= least && number <= most ? number : undefined;
}

export function between(least: number, most: number): Form {
  return scalar('number', `a whole number from ${least} to ${most}`, (text) =>
    wholeNumber(text, least, most),
  );
}

export const INTEGER = scalar('number', 'a whole number', (text) =>
  wholeNumber(text, Number.MIN_SAFE_INTEGER),
);
export const COUNT = scalar('number', 'a whole number, 0 or more', (text) => wholeNumber(text, 0));
export const DECIMAL = scalar('number', 'a number such as 0.5', (text) =>
  /^[\d.]/.test(text) && Number.isFinite(Number(text)) ? Number(text) : undefined,
);

export const BYTES: Form = {
  ...scalar('number', 'a size such as 512m or 1.5g', (text) => {
    try {
      return text === '-1' ? text : String(parseBytes(text.replace(/^\./, '0.')));
    } catch {
      return undefined;
    }
  }),
  isEmpty: (value) => value === '0',
};

const UNITS_WITH_WEEKS: ReadonlyMap<string, number> = new Map([...UNITS_WITH_DAYS, ['w', 7 * 86_400e9]]);

export const DURATION = scalar('number', 'a duration with a unit, such as 30s or 1m30s', (text) => {
  const nanoseconds = durationNs(text, UNITS_WITH_WEEKS);
  return nanoseconds === undefined || Math.abs(nanoseconds) >= 2 ** 63
    ? undefined
    : formatDuration(nanoseconds);
});

export const PATH = parsed(
  single(['string'], (tree) => {
    const path = String(tree.value);
    const { directory, variables } = tree.origin.scope;
    if (path === '' || isAbsolute(path) || /^(?:[a-z]:[\\/]|\\\\)/i.test(path)) {
      return tree;
    }
    return path.startsWith('~')
      ? { ...tree, value: join(variables('HOME') ?? homedir(), path.slice(1)) }
      : { ...tree, value: resolve(directory, path), wasRelative: true };
  }),
);

function asText(tree: Tree): Tree {
  if (typeof tree.value !== 'number') {
    return { ...tree, value: String(tree.value ?? '') };
  }
  const { written = String(tree.value) } = tree.origin;
  const value = numberText(written);
  if (value !== written) {
    warn(tree, 'YAML reads this as a number, which changes its spelling. Put it in quotes to keep it');
  }
  return { ...tree, value };
}

/** Numbers and booleans become text. */
export const ANY_TEXT = single(['string', 'number', 'boolean'], asText);
const OPTION = single([...ANY_TEXT.schema.type, 'null'], asText);
export const OPTIONS = mapOf(OPTION);

/** A mapping, or a list of `NAME=value`. */
export function pairsOf(form: Form): Form {
  return orList(mapOf(form), (text) => {
    const at = text.indexOf('=');
    return at < 0 ? [text, null] : [text.slice(0, at), text.slice(at + 1)];
  });
}

export const PAIRS = pairsOf(OPTION);

/** A name without a value takes that of the variable. */
export const ENVIRONMENT = refined(
  pairsOf(single(OPTION.schema.type, (tree) => (tree.value === null ? tree : asText(tree)))),
  (tree) =>
    Array.isArray(tree.value)
      ? tree
      : withEntries(
          tree,
          entriesOf(tree).map(([name, child]) => [name, inherited(name, child)]),
        ),
);

function inherited(name: string, tree: Tree): Tree {
  const { keepsVariables, variables, tally } = tree.origin.scope;
  if (name === '' || name !== name.trimEnd()) {
    refuse(tree, 'must look like NAME=value, without a space before the =');
  }
  if (tree.value !== null || keepsVariables) {
    return tree;
  }
  const value = variables(name) ?? null;
  tally.count(tree.origin, 0, value?.length);
  return { ...tree, value };
}

/** The path of another compose file. */
export const LOCAL_FILE = single(['string'], (tree) =>
  /^(?:\w+:\/\/|git@)/.test(String(tree.value))
    ? refuse(tree, 'skein reads no files from git or a registry. Download the file, and give its path')
    : PATH.read(tree),
);
