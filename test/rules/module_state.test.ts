// State belongs to a part. A module may only remember results of pure functions, by shared/memo.ts or shared/once.ts.
import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { isProduct, readSources, type SourceFile } from './sources.ts';

/** What exists once in a process or a thread, however many parts run there. */
const ONCE_IN_A_PROCESS: Readonly<Record<string, string>> = {
  'spawn.ts: living': 'SIGCHLD tells the whole process of its ended children',
  'namespace.ts: entered': 'setns(2) moves the thread',
  'netlink_socket.ts: poolThread': "all parts share Node's pool of threads",
  'table_keeper.ts: recordings': 'it limits the nft programs of the whole process',
  'unpack_worker.ts: jobs': 'the file is the entry of a thread, and nothing imports it',
};

const VARIABLE = /^(?:export )?(?:let|var) (\w+)/gm;
/** A collection that begins empty is there to be filled, unless its name or its type says that it is constant. */
const COLLECTION =
  /^(?:export )?const (?!NO_|NONE\b)(\w+)(?:: (?![rR]eadonly).+?)? =\s+(?:new (?:Weak\w+|BoundedMap|Semaphore)\b|new (?:Map|Set)(?:<(?:[^=]|=>)*?>)?\(\)|\[\];|\{\};)/gm;

function moduleState(files: readonly SourceFile[]): string[] {
  return files.flatMap(({ path, text }) =>
    [...text.matchAll(VARIABLE), ...text.matchAll(COLLECTION)].map(
      ([, name]) => `${basename(path)}: ${name}`,
    ),
  );
}

it('no module keeps state of its own', () => {
  const files = readSources().filter(isProduct);
  expect(moduleState(files).sort()).toEqual(Object.keys(ONCE_IN_A_PROCESS).sort());
});

it.each([
  ['let count = 0;', 1],
  ['const known = new WeakMap<object, string>();', 1],
  ['export const waiting = new Map<\n  string,\n  () => void\n>();', 1],
  ['const SEEN: Set<string> = new Set();', 1],
  ['const stack: number[] = [];', 1],
  ["const NAMES = new Set(['a']);", 0],
  ['const EMPTY: readonly number[] = [];', 0],
  ['const sizeOf = memo(measure);', 0],
  ['function f() {\n  let count = 0;\n}', 0],
])('finds in %j %i', (text, count) => {
  expect(moduleState([{ path: 'shared/x.ts', text }])).toHaveLength(count);
});
