// Names the keys in what a terminal sends. Pure.

const ESCAPE = '\u001b';
/** A control sequence (ECMA-48), a key in application mode, or one character. */
const KEY = new RegExp(`${ESCAPE}(?:\\[[0-?]*[ -/]*[@-~]|O[A-Z])|[^]`, 'gu');

/** By what follows `ESC [` or `ESC O`. Terminals differ for Home and End. */
const SEQUENCES: Readonly<Record<string, string>> = {
  A: 'up',
  B: 'down',
  C: 'right',
  D: 'left',
  Z: 'tab',
  '5~': 'page-up',
  '6~': 'page-down',
  H: 'home',
  '1~': 'home',
  '7~': 'home',
  F: 'end',
  '4~': 'end',
  '8~': 'end',
};
const CONTROLS: Readonly<Record<string, string>> = {
  [ESCAPE]: 'escape',
  '\r': 'enter',
  '\n': 'enter',
  '\t': 'tab',
  '\u007f': 'backspace',
  '\b': 'backspace',
  '\u0003': 'ctrl-c',
  '\f': 'ctrl-l',
};

/** A character stands for itself. Unknown control keys are left out. */
export function keysIn(input: string): readonly string[] {
  return (input.match(KEY) ?? []).flatMap((key) =>
    /^\p{Cc}/u.test(key) ? (CONTROLS[key] ?? SEQUENCES[key.slice(2)] ?? []) : key,
  );
}

/** The lines that a key moves; undefined for other keys. */
export function stepOf(key: string, page: number): number | undefined {
  const steps: Readonly<Record<string, number>> = {
    up: -1,
    k: -1,
    down: 1,
    j: 1,
    'page-up': -page,
    'page-down': page,
    ' ': page,
    home: -Infinity,
    g: -Infinity,
    end: Infinity,
    G: Infinity,
  };
  return steps[key];
}
