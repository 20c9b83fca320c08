// Finds a project's files, and reads what comes before their content: variables, name and context. It merges and checks
// nothing, and so loads in a fraction of the time.
import { resolve } from 'node:path';
import { chooseContext, chooseFiles, chooseName, type Wishes } from './choose.ts';
import { type Disk, Files, LOCAL_DISK, STANDARD_INPUT } from './files.ts';
import { CONTEXT_VARIABLE, type ProjectContext } from './project.ts';
import { Tally } from './tally.ts';
import type { Scope } from './tree.ts';

export interface OpenOptions extends Wishes {
  /** Wins over COMPOSE_PROJECT_NAME, `name:` and the folder's name. It is taken as it is. */
  readonly name?: string | undefined;
  /** Called only if a file is `-`. */
  readonly stdin?: () => AsyncIterable<string | Buffer>;
  readonly cwd?: string;
  readonly disk?: Disk;
}

export interface OpenProject {
  readonly files: Files;
  readonly paths: readonly string[];
  readonly scope: Scope;
  readonly name: string;
  /** @throws ComposeError */
  context(): ProjectContext | undefined;
}

export async function openProject(
  options: OpenOptions,
  { keepsVariables }: Pick<Scope, 'keepsVariables'> = { keepsVariables: false },
): Promise<OpenProject> {
  const cwd = resolve(options.cwd ?? '.');
  const tally = new Tally();
  const files = new Files(options.disk ?? LOCAL_DISK, cwd, tally);
  const { paths, directory, variables } = chooseFiles(options, cwd, files, tally);
  if (paths.includes(STANDARD_INPUT) && options.stdin !== undefined) {
    await files.takeStandardInput(options.stdin());
  }
  const nameless = { directory, projectDirectory: directory, variables, keepsVariables, tally };
  const name = options.name ?? chooseName(paths, files, nameless);
  const scope: Scope = {
    ...nameless,
    variables: (key) => (key === 'COMPOSE_PROJECT_NAME' ? name : variables(key)),
  };
  // The env files of included projects are read later, and have no say.
  const inEnvFile = files.writtenVariable(CONTEXT_VARIABLE);
  return { files, paths, scope, name, context: () => chooseContext(paths, files, scope, inEnvFile) };
}
