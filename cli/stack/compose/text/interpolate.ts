// Replaces variables in a text: `$NAME`, a name in braces with or without an operator, and `$$` for a dollar sign.
import { ComposeError, type Place } from '../errors.ts';
import { checkDepth, ESCAPE_HINT, type Tally } from '../tally.ts';

export type Variables = (name: string) => string | undefined;

interface Surroundings {
  readonly variables: Variables;
  readonly tally: Tally;
}

export function interpolate(text: string, place: Place, around: Surroundings, depth = 0): string {
  checkDepth(place, depth);
  const start = /\$(?:\{|\$|[A-Za-z_]\w*)/g;
  let result = '';
  let done = 0;
  for (let match = start.exec(text); match !== null; match = start.exec(text)) {
    const word = match[0].slice(1);
    let value = '$';
    if (word === '{') {
      const end = closingBrace(text, start.lastIndex);
      value = braced(end === undefined ? '' : text.slice(start.lastIndex, end), place, around, depth);
      start.lastIndex = (end ?? text.length) + 1;
    } else if (word !== '$') {
      // What follows a `$` in a password looks like a name too. So only usual names are shown.
      const isUsual = /^[A-Z][A-Z_]+$/.test(word) && !/\w/.test(text.charAt(match.index - 1));
      value = around.variables(word) ?? unset(isUsual ? word : undefined, place, around);
    }
    around.tally.count(place, 0, value.length);
    result += text.slice(done, match.index) + value;
    done = start.lastIndex;
  }
  return result + text.slice(done);
}

/** Braces in a default come in pairs. If they do not, the last one ends it. */
function closingBrace(text: string, from: number): number | undefined {
  let open = 1;
  let last: number | undefined;
  for (let at = from; at < text.length && open > 0; at += 1) {
    if (text[at] === '{') {
      open += 1;
    } else if (text[at] === '}') {
      open -= 1;
      last = at;
    }
  }
  return last;
}

function braced(body: string, place: Place, around: Surroundings, depth: number): string {
  const [, name, colon, operator, rest = ''] = /^([A-Za-z_]\w*)(?:(:?)([-+?])(.*))?$/s.exec(body) ?? [];
  if (name === undefined) {
    throw new ComposeError(place, `a variable must look like \${NAME} or \${NAME:-default}. ${ESCAPE_HINT}`);
  }
  const found = around.variables(name);
  const value = colon === ':' && found === '' ? undefined : found;
  if (operator === '-') {
    return value ?? interpolate(rest, place, around, depth + 1);
  }
  if (operator === '+') {
    return value === undefined ? '' : interpolate(rest, place, around, depth + 1);
  }
  if (operator === '?' && value === undefined) {
    throw new ComposeError(
      place,
      `the variable ${name} needs a value: ${rest || 'set it in .env or in the shell'}`,
    );
  }
  return value ?? unset(name, place, around);
}

/** @param name undefined if it must not be shown */
function unset(name: string | undefined, place: Place, { tally }: Surroundings): string {
  if (name === undefined) {
    tally.warn(place, `the variable after the $ is not set, so it is empty. ${ESCAPE_HINT}`);
  } else {
    tally.noteUnset(place, name);
  }
  return '';
}
