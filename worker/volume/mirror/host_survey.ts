// Looks at what a host has for mirrors besides its running kernel: rules against modules, the kernel of the next boot, and
// disks that were set aside. It changes nothing, and loads no module.
import { existsSync } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { naturalOrder } from '../../../shared/formats/units.ts';
import type { AsideDisk, MirrorHost, ModuleBan } from '../../../shared/protocol/mirrors.ts';
import { SET_ASIDE } from './backing.ts';
import { readKept } from './kept_file.ts';

/** A file hides those of its name in later folders. */
const MODPROBE_FOLDERS = ['etc', 'run', 'usr/local/lib', 'usr/lib', 'lib'].map((top) => `${top}/modprobe.d`);
/** skein names these to modprobe, so a `blacklist` line does not stop them. */
const NAMED_MODULES = ['drbd', 'loop'];
/** The kernel asks for these by an alias. */
const ALIASED_MODULES = ['esp4', 'esp6'];
const KERNEL_PREFIX = 'vmlinuz-';
const BLOCK_BYTES = 512;

export interface HostPlaces {
  /** `/`, except in tests. */
  readonly root: string;
  /** Of the running kernel. */
  readonly release: string;
  /** The node's folder `mirrors`. */
  readonly directory: string;
}

export async function surveyHost(places: HostPlaces): Promise<MirrorHost> {
  return {
    bans: await bansOf(places),
    kernelWithoutDrbd: await kernelWithoutDrbd(places),
    setAside: await disksSetAside(places.directory),
  };
}

async function bansOf({ root, release }: HostPlaces): Promise<readonly ModuleBan[]> {
  const files = new Map<string, string>();
  for (const folder of MODPROBE_FOLDERS) {
    for (const name of (await namesIn(join(root, folder))).filter((one) => one.endsWith('.conf'))) {
      files.set(name, files.get(name) ?? `/${folder}/${name}`);
    }
  }
  const bans: ModuleBan[] = [];
  for (const file of files.values()) {
    const modules = bannedBy(await textOf(join(root, file)));
    bans.push(...modules.map((module) => ({ module, file })));
  }
  const builtIn =
    bans.length === 0 ? '' : await textOf(join(root, 'lib/modules', release, 'modules.builtin'));
  return bans.filter(({ module }) => !builtIn.includes(`/${module}.ko`));
}

/** @param text of a file of modprobe.d @returns those modules of a mirror that it keeps from loading */
export function bannedBy(text: string): readonly string[] {
  const lines = text.replaceAll('\\\n', ' ').split('\n');
  const rules = lines.map((line) => line.trim().split(/\s+/));
  const isBanned = (module: string) =>
    rules.some(([verb, name, program = '']) => {
      const isReplaced = verb === 'install' && /(?:^|\/)(?:false|true)$/.test(program);
      return name === module && (isReplaced || (verb === 'blacklist' && ALIASED_MODULES.includes(module)));
    });
  return [...NAMED_MODULES, ...ALIASED_MODULES].filter(isBanned);
}

/** A boot loader takes the newest kernel, unless a person has chosen another. */
async function kernelWithoutDrbd({ root, release }: HostPlaces): Promise<string> {
  const images = (await namesIn(join(root, 'boot'))).filter((name) => name.startsWith(KERNEL_PREFIX));
  const releases = images.map((name) => name.slice(KERNEL_PREFIX.length)).filter((one) => /^\d/.test(one));
  const newest = [...releases, release].sort(naturalOrder).at(-1) ?? release;
  const hasDrbd = existsSync(join(root, 'lib/modules', newest, 'kernel/drivers/block/drbd'));
  return newest === release || hasDrbd ? '' : newest;
}

async function disksSetAside(directory: string): Promise<readonly AsideDisk[]> {
  const disks: AsideDisk[] = [];
  for (const name of (await namesIn(directory)).filter((one) => one.includes(SET_ASIDE))) {
    const path = join(directory, name);
    const sizes = await Promise.all((await namesIn(path)).map((file) => takenBytes(join(path, file))));
    const stored = await readKept(path).catch(() => undefined);
    disks.push({ path, names: stored?.kept.names ?? [], bytes: sizes.reduce((sum, one) => sum + one, 0) });
  }
  return disks;
}

// A person may remove any of these at any time, and a report must not fail for that.

function namesIn(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch(() => []);
}

function textOf(file: string): Promise<string> {
  return readFile(file, 'utf8').catch(() => '');
}

function takenBytes(file: string): Promise<number> {
  return stat(file).then(
    ({ blocks }) => blocks * BLOCK_BYTES,
    () => 0,
  );
}
