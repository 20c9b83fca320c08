// Modes of files as `--chmod` takes them: `644`, `+x`, `u=rwX,go=rX`. Pure.

const OCTAL = /^0*[0-7]{1,4}$/;
const CLAUSE = /^[ugoa]*(?:[-+=][rwxXst]*)+$/;
const WHO: Readonly<Record<string, number>> = { u: 0o4700, g: 0o2070, o: 0o1007, a: 0o7777 };
const RIGHTS: Readonly<Record<string, number>> = { r: 0o444, w: 0o222, x: 0o111, s: 0o6000, t: 0o1000 };

export function isMode(text: string): boolean {
  return OCTAL.test(text) || text.split(',').every((clause) => CLAUSE.test(clause));
}

export function changeMode(text: string, before: number, isDirectory: boolean): number {
  if (OCTAL.test(text)) {
    return Number.parseInt(text, 8);
  }
  let mode = before;
  for (const clause of text.split(',')) {
    const who = bitsOf(/^[ugoa]+/.exec(clause)?.[0] ?? 'a', WHO);
    for (const [, operator, letters = ''] of clause.matchAll(/([-+=])(\w*)/g)) {
      const canRun = isDirectory || (mode & 0o111) !== 0;
      const bits = bitsOf(canRun ? letters.replace('X', 'x') : letters, RIGHTS) & who;
      mode = operator === '-' ? mode & ~bits : (operator === '=' ? mode & ~who : mode) | bits;
    }
  }
  return mode;
}

function bitsOf(letters: string, table: Readonly<Record<string, number>>): number {
  return [...letters].reduce((bits, letter) => bits | (table[letter] ?? 0), 0);
}
