// Finds out which stack a command means, and which of its services. In a project's folder, the stack needs no name.
import { shortName } from '../../../shared/api/stack_names.ts';
import { once } from '../../../shared/once.ts';
import type { Client } from '../../client/client.ts';
import type { Service } from '../../client/types.ts';
import type { Context } from '../../context.ts';
import { ContextStore } from '../../contexts/store.ts';
import { CliError, messageOf, UsageError } from '../../errors.ts';
import { text, type Values } from '../../flags/flag.ts';
import { ComposeError, NoComposeFile, suggestion } from '../compose/errors.ts';
import { loadOptions, PROJECT_FLAGS } from '../compose/flags.ts';
import type { ProjectOutline } from '../compose/load.ts';
import type { OpenProject } from '../compose/open.ts';
import type { ProjectContext } from '../compose/project.ts';
import { serviceName } from '../model.ts';
import { otherOrigin, readOrigin } from '../origin.ts';
import { followProject, isTyped } from '../project_context.ts';
import { nothingFound, stackServices } from '../read_cluster.ts';
import { readReleases } from '../releases.ts';

export const TARGET_FLAGS = {
  ...PROJECT_FLAGS,
  stack: text("Name of the stack (default: that of this folder's project)"),
};
type ProjectFlags = Values<typeof PROJECT_FLAGS>;
const NO_FILES: ProjectFlags = { 'compose-file': [], 'env-file': [], 'project-directory': undefined };

export interface Target {
  readonly stack: string;
  /** The arguments behind the stack's name. */
  readonly words: readonly string[];
}

/** The first word is neither a stack nor a service of the folder's project. */
export class UnknownTarget extends CliError {}

/** @returns undefined if there is no compose file @throws ComposeError */
async function openFolder(context: Context, flags: ProjectFlags): Promise<OpenProject | undefined> {
  const { openProject } = await import('../compose/open.ts');
  return openProject(loadOptions(context, flags)).catch((error: unknown) =>
    error instanceof NoComposeFile ? undefined : Promise.reject(error),
  );
}

async function outline(opened: OpenProject | undefined): Promise<ProjectOutline | undefined> {
  // Most commands with a name need no check of the files.
  return opened && (await import('../compose/load.ts')).outlineProject(opened);
}

/** @returns undefined if there is no compose file @throws ComposeError */
export async function folderProject(context: Context, flags: ProjectFlags) {
  return outline(await openFolder(context, flags));
}

/**
 * For a command that names its stack, or needs none. It goes to the context of the folder's project too, so that
 * `stack rm shop` and `stack rm` mean the same. Only a flag sends it elsewhere.
 */
export async function enterFolder(
  context: Context,
  flags: ProjectFlags = NO_FILES,
  open = () => openFolder(context, flags),
): Promise<void> {
  if (isTyped(context.api.endpoint)) {
    return;
  }
  let wish: ProjectContext | undefined;
  try {
    wish = (await open())?.context();
  } catch (cause) {
    // A mistake in some file must not keep a command from a stack that it names, unless it may hide a context.
    if (new ContextStore(context.env).names().length > 0) {
      const advice = 'This project may name a context. Mend it, or add --context';
      throw new CliError(`${messageOf(cause)}\n${advice}`, { cause });
    }
  }
  followProject(context, wish);
}

/** What a command does if the folder names a stack that was deployed from elsewhere. Many folders are named `app`. */
type Care = 'none' | 'warn' | 'refuse';

export async function stackName(
  context: Context,
  flags: ProjectFlags,
  given: string | undefined,
  care: Care = 'none',
): Promise<string> {
  if (given !== undefined) {
    await enterFolder(context, flags);
    return given;
  }
  const opened = await openFolder(context, flags);
  followProject(context, opened?.context());
  const project = await outline(opened);
  if (project === undefined) {
    throw new UsageError('name the stack, or run the command in the folder of its compose file');
  }
  return checkedName(context, project, care);
}

async function checkedName(
  context: Context,
  { name, directory }: ProjectOutline,
  care: Care,
): Promise<string> {
  const releases = care === 'none' ? [] : await readReleases(context.api, name);
  const labels = releases.map(({ config }) => config.Spec.Labels ?? {});
  const other = labels.length === 0 ? undefined : otherOrigin(await readOrigin(context, directory), labels);
  if (other !== undefined) {
    const fact = `stack ${name} was deployed from ${other.last}, not from ${other.present}`;
    if (care === 'refuse') {
      throw new CliError(`${fact}: name the stack if you mean it`);
    }
    context.stderr.write(`Warning: ${fact}\n`);
  }
  return name;
}

/**
 * For `[STACK] [SERVICE...]`.
 * @param first what a word means that is both a stack and a service of the folder's project. Only `logs` takes the stack.
 */
export async function findTarget(
  context: Context,
  { flags, args }: { readonly flags: Values<typeof TARGET_FLAGS>; readonly args: readonly string[] },
  first: 'stack' | 'service' = 'service',
): Promise<Target> {
  const [word, ...words] = args;
  if (word === '') {
    throw new UsageError('an argument is empty: name a stack or a service, or leave it out');
  }
  const care = first === 'stack' ? 'none' : 'warn';
  if (flags.stack !== undefined || word === undefined) {
    return { stack: await stackName(context, flags, flags.stack, care), words: args };
  }
  const open = once(() => openFolder(context, flags));
  await enterFolder(context, flags, open);
  const isStack = (await stackServices(context.api, word)).length > 0;
  // A mistake in some file must not keep a command from a stack that it names.
  const project =
    isStack && first === 'stack'
      ? undefined
      : await open()
          .then(outline)
          .catch((error: unknown) =>
            isStack && error instanceof ComposeError ? undefined : Promise.reject(error),
          );
  if (project === undefined) {
    return { stack: word, words };
  }
  const deployed = await stackServices(context.api, project.name);
  if (serviceAmong(deployed, project.name, word) !== undefined || project.keys.includes(word)) {
    followProject(context, (await open())?.context());
    if (isStack) {
      context.stderr.write(
        `Note: ${word} names a stack too, but here it means only the service ${word} of stack ${project.name}. For the stack, write --stack ${word} in its place\n`,
      );
    }
    return { stack: await checkedName(context, project, care), words: args };
  }
  if (!isStack && word !== project.name) {
    const hint = suggestion(word, project.keys);
    throw new UnknownTarget(`${nothingFound(word).message}, and ${project.name} has no such service${hint}`);
  }
  return { stack: word, words };
}

/** By its key in the file, or by its full name. */
export function serviceAmong(services: readonly Service[], stack: string, word: string): Service | undefined {
  const named = (name: string) => services.find(({ Spec }) => Spec.Name === name);
  return named(serviceName(stack, word)) ?? named(word);
}

export interface Choice {
  readonly stack: string;
  readonly all: readonly Service[];
  /** All, if no word names one. */
  readonly chosen: readonly Service[];
}

export async function chooseServices(api: Client, { stack, words }: Target): Promise<Choice> {
  const all = await stackServices(api, stack);
  if (all.length === 0) {
    throw nothingFound(stack);
  }
  const named = words.map((word) => serviceAmong(all, stack, word) ?? noSuchService(stack, word, all));
  return { stack, all, chosen: words.length === 0 ? all : [...new Set(named)] };
}

export function noSuchService(stack: string, word: string, all: readonly Service[]): never {
  const hint = suggestion(
    word,
    all.map(({ Spec }) => shortName(stack, Spec.Name)),
  );
  throw new CliError(`stack ${stack} has no service ${word}: see \`skein stack services ${stack}\`${hint}`);
}
