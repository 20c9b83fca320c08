// Compares dockerd's settings file with what this skeind was given. It reports keys and no values, which may have passwords.
import { DEFAULT_LOG_DRIVER } from '../../shared/logging/log_driver.ts';
import { SETTING_KEYS } from './setting_keys.ts';
import { readSettings, type Setting } from './settings_file.ts';

/** @param given names of the flags that have a value, from any source */
export async function compareWithDocker(
  path: string,
  given: readonly string[],
): Promise<{ readonly unset: readonly string[]; readonly unknown: readonly string[] }> {
  // dockerd could not use a file that is missing or broken.
  const settings = await readSettings(path).catch(() => []);
  return {
    unset: settings.filter((setting) => isUnset(setting, given)).map(({ key }) => key),
    unknown: settings.map(({ key }) => key).filter((key) => !SETTING_KEYS.has(key)),
  };
}

function isUnset({ key, value }: Setting, given: readonly string[]): boolean {
  try {
    const words = SETTING_KEYS.get(key)?.(value) ?? [];
    return words.some(
      (word) =>
        word !== `--log-driver=${DEFAULT_LOG_DRIVER}` && !given.some((flag) => word.startsWith(`--${flag}=`)),
    );
  } catch {
    // skeind would refuse this value, so there is nothing to take over.
    return false;
  }
}
