// The flags of the commands that load compose files.
import type { Context } from '../../context.ts';
import { commaList, list, text, type Values } from '../../flags/flag.ts';
import type { LoadOptions } from './load.ts';

export const COMPOSE_FLAGS = {
  'compose-file': commaList('Path to a Compose file, or "-" to read from stdin (default compose.yaml)', 'c'),
  'env-file': list('Read variables from this file in place of .env'),
  profile: list('Also take the services of this profile'),
  'project-directory': text('Folder of .env and of relative paths (default: that of the first file)'),
};

export function loadOptions(
  context: Pick<Context, 'env' | 'stdin'>,
  flags: Values<typeof COMPOSE_FLAGS>,
  name?: string,
): LoadOptions {
  return {
    name,
    env: context.env,
    files: flags['compose-file'],
    envFiles: flags['env-file'],
    profiles: flags.profile,
    projectDirectory: flags['project-directory'],
    stdin: () => context.stdin,
  };
}
