// Reads a settings file into its keys, each with its line. It does not know what the keys mean. A syntax error quotes only
// the key, because the address of a proxy may have a password.
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Node, ParseError } from 'jsonc-parser';
import { SkeinError } from '../../shared/errors.ts';
import { readTextFile } from './text_file.ts';

/** Real files have a few hundred bytes. */
const MAX_FILE_BYTES = 256 * 1024;

export interface Setting {
  readonly key: string;
  readonly line: number;
  readonly value: unknown;
}

/** Labs and tests set `SKEIN_ETC`, so that the files of their machine do not reach them. */
export function etcFolder(env: NodeJS.ProcessEnv): string {
  return env['SKEIN_ETC'] || '/etc';
}

export function settingsPath(program: 'skein' | 'docker', env: NodeJS.ProcessEnv): string {
  return join(etcFolder(env), program, 'daemon.json');
}

export function badSettings(
  path: string,
  places: readonly Omit<Setting, 'value'>[],
  problem: string,
): SkeinError {
  const where = places.map(({ key, line }) => `, line ${line}${key && `, key ${JSON.stringify(key)}`}`);
  return new SkeinError(
    'invalid',
    'bad-file',
    `${path}${where.join('')}: ${problem.replace(/\p{Cc}/gu, '?')}`,
  );
}

/** @throws SkeinError `bad-file` */
export async function readSettings(path: string): Promise<readonly Setting[]> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isDirectory()) {
    throw badSettings(path, [], 'it is a folder, not a file');
  }
  if ((found?.size ?? 0) > MAX_FILE_BYTES) {
    throw badSettings(path, [], `it is larger than ${MAX_FILE_BYTES / 1024} KiB`);
  }
  return parseSettings(await readTextFile(path, 'settings'), path).catch((error: unknown) => {
    throw error instanceof RangeError ? badSettings(path, [], 'it is nested too deeply') : error;
  });
}

/** Comments and a comma after the last item are allowed. Null is the same as no key. */
export async function parseSettings(text: string, path: string): Promise<readonly Setting[]> {
  const { getLocation, getNodeValue, parseTree, printParseErrorCode } = await import('jsonc-parser');
  const lineAt = (offset: number) => text.slice(0, offset).split('\n').length;
  const mistake = (offset: number, problem: string) =>
    badSettings(
      path,
      [{ line: lineAt(offset), key: String(getLocation(text, offset).path[0] ?? '') }],
      problem,
    );
  const errors: ParseError[] = [];
  const tree = parseTree(text, errors, { allowTrailingComma: true, allowEmptyContent: true });
  const [first] = errors;
  if (first !== undefined) {
    const words = printParseErrorCode(first.error)
      .replace(/\B[A-Z]/g, ' $&')
      .toLowerCase();
    throw mistake(first.offset, `this is not JSON: ${words}`);
  }
  if (tree === undefined) {
    return [];
  }
  if (tree.type !== 'object') {
    throw mistake(tree.offset, 'the file takes one object in { }');
  }
  const [repeated] = repeatedKeys(tree);
  if (repeated !== undefined) {
    throw mistake(repeated.offset + 1, `${JSON.stringify(repeated.value)} is given twice: keep one`);
  }
  let [line, counted] = [1, 0];
  return (tree.children ?? []).flatMap(({ offset, children: [key, value] = [] }) => {
    line += text.slice(counted, offset).split('\n').length - 1;
    counted = offset;
    return value === undefined || value.type === 'null'
      ? []
      : [{ key: String(key?.value), line, value: getNodeValue(value) }];
  });
}

function* repeatedKeys({ type, children = [] }: Node): Generator<Node> {
  const seen = new Set<unknown>();
  for (const child of children) {
    const key = type === 'object' ? child.children?.[0] : undefined;
    if (key !== undefined && seen.has(key.value)) {
      yield key;
    }
    seen.add(key?.value);
    yield* repeatedKeys(child);
  }
}
