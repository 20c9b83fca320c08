// Finds the files by which plugins make themselves known, in the folders and the order of Docker. It talks to no plugin.
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { LOCAL_DRIVER } from '../../../shared/model/volumes/volume_options.ts';

const DOCKER_FOLDERS = ['/run/docker/plugins', '/etc/docker/plugins', '/usr/lib/docker/plugins'];
const ENDINGS = ['.sock', '.spec', '.json'];
const PLUGIN_NAME = /^[a-zA-Z0-9][\w.-]{0,63}$/;
/** A host has one or two. Their names go into the node's description. */
const MAX_PLUGINS = 32;
/** Names that are examined in one folder. */
const MAX_ENTRIES = 256;

export interface PluginFile {
  readonly path: string;
  /** Changes when the file is replaced, as when its plugin starts again. */
  readonly stamp: string;
}

/** @param etc takes the place of /etc, so that the plugins of the machine do not reach a lab or a test */
export function pluginFolders(etc: string): readonly string[] {
  return etc === '/etc' ? DOCKER_FOLDERS : [join(etc, 'docker', 'plugins')];
}

/** By the name of the plugin. The first file of a name counts. */
export async function findPlugins(folders: readonly string[]): Promise<ReadonlyMap<string, PluginFile>> {
  const found = new Map<string, PluginFile>();
  for (const folder of folders) {
    const entries = await readdir(folder).catch((): string[] => []);
    for (const name of new Set(entries.sort().slice(0, MAX_ENTRIES).map(withoutEnding))) {
      const isWanted = PLUGIN_NAME.test(name) && name !== LOCAL_DRIVER && !found.has(name);
      const file = isWanted && found.size < MAX_PLUGINS ? await fileOf(folder, name) : undefined;
      if (file !== undefined) {
        found.set(name, file);
      }
    }
  }
  return found;
}

function withoutEnding(entry: string): string {
  const ending = ENDINGS.find((one) => entry.endsWith(one));
  return ending === undefined ? entry : entry.slice(0, -ending.length);
}

/** A plugin may also have a folder of its own name. */
async function fileOf(folder: string, name: string): Promise<PluginFile | undefined> {
  for (const ending of ENDINGS) {
    for (const path of [join(folder, `${name}${ending}`), join(folder, name, `${name}${ending}`)]) {
      const file = await stat(path).catch(() => undefined);
      if (ending === '.sock' ? file?.isSocket() : file?.isFile()) {
        return { path, stamp: `${path}:${file?.ino}:${file?.mtimeMs}` };
      }
    }
  }
  return undefined;
}
