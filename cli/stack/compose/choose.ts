// Chooses a project's files, folder, variables, name and context from flags, COMPOSE_ variables and default names.
import { basename, dirname, join, resolve } from 'node:path';
import { isContextName, NAME_RULE } from '../../contexts/store.ts';
import { ComposeError, NoComposeFile } from './errors.ts';
import { expand } from './expand.ts';
import { type Files, STANDARD_INPUT } from './files.ts';
import { CONTEXT_KEY, CONTEXT_VARIABLE, type ProjectContext } from './project.ts';
import type { Tally } from './tally.ts';
import type { Variables } from './text/interpolate.ts';
import { type Scope, type Tree, textAt } from './tree.ts';

/** In the order in which Compose prefers them. */
const DEFAULT_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDE_NAMES = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];

export interface Wishes {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** `-` is standard input. Without any: COMPOSE_FILE, or the default names. */
  readonly files?: readonly string[];
  readonly envFiles?: readonly string[];
  readonly projectDirectory?: string | undefined;
}

interface Choice {
  readonly paths: readonly string[];
  readonly directory: string;
  readonly variables: Variables;
}

export function listIn(text = '', separator = ','): readonly string[] {
  return text
    .split(separator)
    .map((part) => part.trim())
    .filter((part) => part !== '');
}

export function chooseFiles(wishes: Wishes, cwd: string, files: Files, tally: Tally): Choice {
  const shell: Variables = (name) => (Object.hasOwn(wishes.env, name) ? wishes.env[name] : undefined);
  const absolute = (path: string) => (path === STANDARD_INPUT ? path : resolve(cwd, path));
  const folderOf = (paths: readonly string[]) =>
    resolve(cwd, wishes.projectDirectory ?? dirname(paths.find((path) => path !== STANDARD_INPUT) ?? '.'));
  const envFiles = wishes.envFiles?.length ? wishes.envFiles : listIn(shell('COMPOSE_ENV_FILES'));
  const readsDotEnv =
    envFiles.length === 0 && !/^(?:1|t|true)$/i.test(shell('COMPOSE_DISABLE_ENV_FILE') ?? '');
  const withDotEnv = (folder: string, outer: Variables) =>
    files.variables(readsDotEnv ? files.dotEnv(folder) : [], outer);

  // The first `.env` may name files in another folder, which has a `.env` too.
  const given = wishes.files ?? [];
  const start = folderOf(given);
  const early = withDotEnv(
    start,
    files.variables(
      envFiles.map((path) => ({ path: resolve(cwd, path) })),
      shell,
    ),
  );
  const named =
    given.length > 0 ? given : listIn(early('COMPOSE_FILE'), early('COMPOSE_PATH_SEPARATOR') || ':');
  const paths = named.length > 0 ? named.map(absolute) : defaultFiles(start, files, tally);
  const directory = folderOf(paths);
  return { paths, directory, variables: directory === start ? early : withDotEnv(directory, early) };
}

function defaultFiles(start: string, files: Files, tally: Tally): readonly string[] {
  const firstOf = (folder: string, names: readonly string[]) => {
    const [first, ...others] = names.map((name) => join(folder, name)).filter((path) => files.has(path));
    for (const other of others) {
      tally.warn(
        { file: files.nameOf(other), line: 1, key: '' },
        `is not read, because ${basename(first ?? '')} comes first`,
      );
    }
    return first;
  };
  for (let folder = start; ; folder = dirname(folder)) {
    const main = firstOf(folder, DEFAULT_NAMES);
    if (main !== undefined) {
      const override = firstOf(folder, OVERRIDE_NAMES);
      return override === undefined ? [main] : [main, override];
    }
    if (folder === dirname(folder)) {
      throw new NoComposeFile(
        undefined,
        `no compose.yaml or docker-compose.yml in ${start} or above it. Name a file with -c`,
      );
    }
  }
}

/** The name comes before all other values, because they may use it as a variable. */
export function chooseName(paths: readonly string[], files: Files, scope: Scope): string {
  const wished = scope.variables('COMPOSE_PROJECT_NAME');
  if (wished) {
    if (normalName(wished) !== wished) {
      throw new ComposeError(
        undefined,
        'COMPOSE_PROJECT_NAME may only have small letters and digits, and "-" or "_" after the first',
      );
    }
    return wished;
  }
  const written = topValues(paths, files, scope, 'name').map((tree) => textAt(tree));
  const name = normalName(written.findLast(Boolean) ?? '') || normalName(basename(scope.directory));
  if (name === '') {
    throw new ComposeError(
      undefined,
      `the folder ${scope.directory} gives no name for the stack. Write "name:" in the file`,
    );
  }
  return name;
}

/** An empty value is an error, because a variable that was forgotten must not lead to the current context. */
export function chooseContext(
  paths: readonly string[],
  files: Files,
  scope: Scope,
  inEnvFile: ReturnType<Files['writtenVariable']>,
): ProjectContext | undefined {
  const rule = `must be the name of a context: ${NAME_RULE}`;
  if (inEnvFile !== undefined) {
    if (!isContextName(inEnvFile.value)) {
      throw new ComposeError(undefined, `${inEnvFile.file}: ${CONTEXT_VARIABLE} ${rule}`);
    }
    return { name: inEnvFile.value, place: inEnvFile.file };
  }
  const last = topValues(paths, files, scope, CONTEXT_KEY).at(-1);
  if (last === undefined || last.tag === '!reset') {
    return undefined;
  }
  const name = textAt(last) ?? '';
  if (!isContextName(name)) {
    throw new ComposeError(last.origin, rule);
  }
  return { name, place: `${last.origin.file}:${last.origin.line}` };
}

/** The values of a top-level key in all files, in their order. */
function topValues(paths: readonly string[], files: Files, scope: Scope, key: string): readonly Tree[] {
  return paths.flatMap((path) =>
    files
      .documents({ path })
      .map(({ value }) => (value instanceof Map ? value.get(key) : undefined))
      .filter((value) => value !== undefined)
      .map((value) => expand(value, files.nameOf(path), scope, key)),
  );
}

function normalName(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '')
    .replace(/^[_-]+/, '');
}
