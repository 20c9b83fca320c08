// The flags of the commands that load compose files.
import type { Context } from '../../context.ts';
import { commaList, list, text, type Values } from '../../flags/flag.ts';
import type { LoadOptions } from './load.ts';

/** They find the project, and so its name. */
export const PROJECT_FLAGS = {
  'compose-file': commaList('Path to a Compose file, or "-" to read from stdin (default compose.yaml)', 'c'),
  'env-file': list('Read variables from this file in place of .env'),
  'project-directory': text('Folder of .env and of relative paths (default: that of the first file)'),
};

export const COMPOSE_FLAGS = {
  ...PROJECT_FLAGS,
  profile: list('Also take the services of this profile'),
};

export function loadOptions(
  context: Pick<Context, 'env' | 'stdin'>,
  flags: Values<typeof PROJECT_FLAGS> & { readonly profile?: readonly string[] },
  name?: string,
): LoadOptions {
  return {
    name,
    env: context.env,
    files: flags['compose-file'],
    envFiles: flags['env-file'],
    profiles: flags.profile ?? [],
    projectDirectory: flags['project-directory'],
    stdin: () => context.stdin,
  };
}
