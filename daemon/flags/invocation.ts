// Decides what skeind was asked to do, from its flags and its settings file. A flag replaces its key of the file.
import { stat } from 'node:fs/promises';
import { errorMessage } from '../../shared/errors.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { type DaemonOptions, type FlagValues, parseFlags, readOptions } from './options.ts';
import { SETTING_KEYS } from './setting_keys.ts';
import { badSettings, readSettings, type Setting, settingsPath } from './settings_file.ts';

export type Invocation =
  | { readonly kind: 'run'; readonly options: DaemonOptions }
  | { readonly kind: 'add-ssh-account' }
  | {
      readonly kind: 'validate';
      readonly path: string;
      readonly hasFile: boolean;
      readonly understood: readonly string[];
    }
  | { readonly kind: 'help' }
  | { readonly kind: 'version' };

/** Flags that can only be judged together. */
const GROUPS = [
  ['log-driver', 'log-opt'],
  ['host', 'tlscacert', 'tlscert', 'tlskey'],
  ['default-registry', 'registry-mirror'],
];

/** @throws SkeinError `bad-flag`, or `bad-file` with the line and the key */
export async function readInvocation(argv: readonly string[], env: NodeJS.ProcessEnv): Promise<Invocation> {
  const flags = parseFlags(argv);
  if (flags.help || flags.version) {
    return { kind: flags.help ? 'help' : 'version' };
  }
  if (flags['add-ssh-account']) {
    return { kind: 'add-ssh-account' };
  }
  const path = flags['config-file'] ?? settingsPath('skein', env);
  const hasFile =
    flags['config-file'] !== undefined ||
    (await stat(path).then(
      () => true,
      (error: unknown) => !hasErrno(error, 'ENOENT'),
    ));
  const values = merged(flags, hasFile ? await readSettings(path) : [], path);
  const options = readOptions(values);
  return flags.validate
    ? { kind: 'validate', path, hasFile, understood: flagLines(values, flags) }
    : { kind: 'run', options };
}

/** What skeind would run with, as flags with their source. The options of a log driver may hold a token. */
function flagLines(values: FlagValues, flags: FlagValues): readonly string[] {
  return Object.entries(values)
    .filter(([name]) => name !== 'validate' && name !== 'config-file')
    .flatMap(([name, value]) =>
      [value].flat().map((one) => {
        const shown = String(one)
          .replace(/[^/]*@/, name.endsWith('-proxy') || name === 'registry-mirror' ? '***@' : '$&')
          .replace(/^([^=]*(?:token|password|key)[^=]*=).*/is, name === 'log-opt' ? '$1***' : '$&')
          .replace(/\p{Cc}/gu, '?');
        return `--${name}${one === true ? '' : `=${shown}`}${name in flags ? '  (flag)' : ''}`;
      }),
    );
}

function merged(flags: FlagValues, settings: readonly Setting[], path: string): FlagValues {
  const driver = settings.find(({ key }) => key === 'log-driver')?.value;
  // The options of one log driver mean nothing to another.
  const hasOtherDriver = driver !== undefined && (flags['log-driver'] ?? driver) !== driver;
  const parts = settings
    .map((setting) => ({ ...setting, values: valuesOf(setting, path) }))
    .filter(({ key }) => !(key === 'log-opts' && hasOtherDriver));
  // As for dockerd, `debug` wins over `log-level`.
  parts.sort((one, other) => Number(one.key === 'debug') - Number(other.key === 'debug'));
  const all: FlagValues = Object.assign({}, ...parts.map(({ values }) => values), flags);
  for (const name of Object.keys(all).filter((one) => !(one in flags))) {
    const group = GROUPS.find((names) => names.includes(name)) ?? [name];
    try {
      readOptions(Object.fromEntries(Object.entries(all).filter(([other]) => group.includes(other))));
    } catch (error) {
      const places = parts.filter(({ values }) => group.some((one) => one in values));
      throw badSettings(path, places, errorMessage(error));
    }
  }
  return all;
}

function valuesOf(setting: Setting, path: string): FlagValues {
  const toFlags = SETTING_KEYS.get(setting.key);
  if (toFlags === undefined) {
    const known = [...SETTING_KEYS.keys()].sort().join(', ');
    throw badSettings(path, [setting], `skeind has no such setting. Remove it, or use one of: ${known}`);
  }
  try {
    return parseFlags(toFlags(setting.value));
  } catch (error) {
    throw badSettings(path, [setting], errorMessage(error));
  }
}
