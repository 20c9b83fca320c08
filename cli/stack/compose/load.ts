// Loads compose files into a project, as the Compose Specification says. It knows nothing of clusters: what a key means there
// is decided later.
import { listIn } from './choose.ts';
import { combine } from './combine.ts';
import { completeProject, withoutUnused } from './complete.ts';
import { ComposeError, type Place } from './errors.ts';
import { type OpenOptions, type OpenProject, openProject } from './open.ts';
import type { Project } from './project.ts';
import {
  entriesOf,
  find,
  itemsOf,
  type KeyPath,
  type Literal,
  nearest,
  plain,
  type Scope,
  textAt,
} from './tree.ts';

export interface LoadOptions extends OpenOptions {
  /** Without any: COMPOSE_PROFILES. */
  readonly profiles?: readonly string[];
  /** Keys of services that the user has named. Their profiles are active too. */
  readonly services?: readonly string[];
}

/** Paths are those of the project: `['services', 'web', 'ports', 0, 'mode']`. */
export interface LoadedProject extends Pick<OpenProject, 'context'> {
  /** The services of the active profiles, and what they use. An optional dependency may name an inactive service. */
  readonly project: Project;
  /** The keys of the file's other services, whose profiles are not active. */
  readonly inactive: readonly string[];
  readonly directory: string;
  /** Each begins with its file and line. */
  readonly warnings: readonly string[];
  /** Where the value was written. For a default, the nearest value that contains it. */
  locate(path: KeyPath): Place;
  /** False for a default, such as the mode of a port or the name of a volume. */
  isWritten(path: KeyPath): boolean;
  /** True if the file had a relative path here, such as the `source` of a bind. `~` is not relative. */
  isRelative(path: KeyPath): boolean;
  /** A variable of the shell or of `.env`, as the file that has the path sees it: for the `environment` of a secret. */
  variable(name: string, path: KeyPath): string | undefined;
}

export interface ProjectOutline {
  readonly name: string;
  readonly directory: string;
  /** Of the services of all profiles. */
  readonly keys: readonly string[];
}

/** @throws CliError */
export async function loadProject(options: LoadOptions): Promise<LoadedProject> {
  const { tree, files, scope, name, context } = await mergeFiles(options, { keepsVariables: false });
  const profiles = options.profiles?.length ? options.profiles : listIn(scope.variables('COMPOSE_PROFILES'));
  const implied = (options.services ?? [])
    .flatMap((key) => itemsOf(find(tree, 'services', key, 'profiles')))
    .flatMap((item) => textAt(item) ?? []);
  const declared = completeProject(tree, files, name, [...profiles, ...implied]);
  return {
    project: withoutUnused(declared),
    inactive: entriesOf(find(tree, 'services'))
      .map(([key]) => key)
      .filter((key) => !Object.hasOwn(declared.services, key)),
    directory: scope.directory,
    context,
    warnings: scope.tally.warnings,
    locate(path) {
      const { file, line, key } = nearest(tree, path).origin;
      return { file, line, key };
    },
    isWritten: (path) => find(tree, ...path) !== undefined,
    isRelative: (path) => find(tree, ...path)?.wasRelative === true,
    variable: (variable, path) => nearest(tree, path).origin.scope.variables(variable),
  };
}

/** The merged files with their variables, and so without defaults, profiles and the content of env files. */
export async function loadUninterpolated(
  options: LoadOptions,
): Promise<{ readonly project: Literal; readonly warnings: readonly string[] }> {
  const { tree, scope } = await mergeFiles(options, { keepsVariables: true });
  return { project: plain(tree), warnings: scope.tally.warnings };
}

/** People stop a stack without the passwords that a deploy needs. So files that cannot be merged give a name, and no keys. */
export function outlineProject({ files, paths, scope, name }: OpenProject): ProjectOutline {
  try {
    const tree = combine(
      files,
      paths.map((path) => ({ path })),
      scope,
    );
    return {
      name,
      directory: scope.directory,
      keys: entriesOf(tree && find(tree, 'services')).map(([key]) => key),
    };
  } catch (error) {
    if (error instanceof ComposeError) {
      return { name, directory: scope.directory, keys: [] };
    }
    throw error;
  }
}

async function mergeFiles(options: LoadOptions, form: Pick<Scope, 'keepsVariables'>) {
  const { files, paths, scope, name, context } = await openProject(options, form);
  const tree = combine(
    files,
    paths.map((path) => ({ path })),
    scope,
  );
  if (tree === undefined || entriesOf(tree).length === 0) {
    throw new ComposeError(
      undefined,
      `${files.nameOf(paths[0] ?? '')} is empty. A compose file needs "services:"`,
    );
  }
  return { tree, files, scope, name, context };
}
