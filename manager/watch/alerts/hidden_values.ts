// Hides the values of a service's variables and secrets in a line of its log, because channels lie outside the cluster. Pure.

/** A shorter variable, such as `DEBUG=1`, would hide a part of most lines. */
const LEAST_VARIABLE_CHARACTERS = 4;
/** A program may print one part of a value: the password of a URL, or one entry of a file of secrets. */
const LEAST_PART_CHARACTERS = 6;
/** Fewer match the end of many a line by chance, and tell little of a value. */
const LEAST_CUT_CHARACTERS = 3;
const BETWEEN_PARTS = /[\s=:@"',;&?/]+/;
const PASSWORD_IN_URL = /:\/\/[^\s:/@]{0,200}:([^\s/@]{1,200})@/;

/** @param variables as `NAME=value` */
export function hiddenTexts(variables: readonly string[], secrets: readonly string[]): readonly string[] {
  const ofVariables = variables
    .filter((entry) => entry.includes('='))
    .map((entry) => entry.slice(entry.indexOf('=') + 1))
    .filter((value) => value.length >= LEAST_VARIABLE_CHARACTERS);
  const values = [...ofVariables, ...secrets].map((value) => value.trim());
  const parts = values.flatMap((value) => value.split(BETWEEN_PARTS));
  const texts = new Set([
    ...values,
    ...values.map((value) => PASSWORD_IN_URL.exec(value)?.[1] ?? ''),
    ...parts.filter((part) => part.length >= LEAST_PART_CHARACTERS),
  ]);
  texts.delete('');
  return [...texts];
}

/** A node cuts the line of a health check before the leader sees it. Where the line ends in the beginning of a value. */
function cutValueAt(line: string, texts: readonly string[], maxCharacters: number): number {
  const whole = line.replace(/…$/, '');
  const lastStart = line.length > maxCharacters ? -1 : whole.length - LEAST_CUT_CHARACTERS;
  for (let at = 0; at <= lastStart; at += 1) {
    const end = whole.slice(at);
    if (texts.some((text) => text.startsWith(end))) {
      return at;
    }
  }
  return line.length;
}

/** The beginning of the line. A value that the cut goes through is hidden too. */
export function hidden(line: string, texts: readonly string[], maxCharacters: number): string {
  const isHidden = new Uint8Array(Math.min(line.length, maxCharacters));
  for (const text of texts) {
    const searched = line.slice(0, maxCharacters + text.length);
    for (let at = searched.indexOf(text); at >= 0; at = searched.indexOf(text, at + 1)) {
      isHidden.fill(1, at, at + text.length);
    }
  }
  isHidden.fill(1, cutValueAt(line, texts, maxCharacters));
  let shown = '';
  for (const [at, flag] of isHidden.entries()) {
    if (flag === 0) {
      shown += line[at];
    } else if (isHidden[at - 1] !== 1) {
      shown += '<hidden>';
    }
  }
  return line.length > maxCharacters ? `${shown}…` : shown;
}
