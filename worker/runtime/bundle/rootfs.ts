// A container's root file system: an overlay of the image's layers and a writable directory. Symbolic links of an image never
// lead out of it.
import { constants } from 'node:fs';
import { lstat, mkdir, open, readlink, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { MNT, mount, unmountAside } from '../../kernel/mounts/mount.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { badSpec } from '../errors.ts';

/** As many as the kernel follows (MAXSYMLINKS). */
const SYMLINKS_MAX = 40;
/** Larger passwd and group files are refused, because they would slow down every start. */
const ACCOUNT_FILE_MAX_BYTES = 4 * 1024 * 1024;
/** An image may have a pipe in place of a file. Without O_NONBLOCK, opening it would wait for ever. */
const READ_WITHOUT_WAITING = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW;
/** Beside the links to layers, which go with the bundle. */
const NO_LAYER = 'l/none';
/** mount(2) takes one page of options, with a closing zero. */
const OPTIONS_MAX_BYTES = 4095;
/** Without this option the unmount waits until the host's whole file system is synced. Linux has it since 5.10. */
const VOLATILE = ',volatile';
/** A volatile mount leaves this in the work directory, and the kernel refuses the next mount while it is there. */
const VOLATILE_MARK = 'work/incompat/volatile';

/**
 * Mounts the layers on `<bundle>/merged`. Where their paths do not fit into the kernel's page of options, short links stand
 * for them.
 * @param writable directory for what the container writes. Absent: the bundle.
 * @param isThrowaway nobody reads what the container wrote after a crash of the host, so it is never synced
 */
export async function mountRoot(
  bundle: string,
  lowerDirs: readonly string[],
  writable?: string,
  isThrowaway = writable === undefined,
): Promise<string> {
  const merged = join(bundle, 'merged');
  const [upper, work] =
    writable === undefined ? ['upper', 'work'] : [`${writable}/upper`, `${writable}/work`];
  const [newWork] = await Promise.all(
    [work, upper, 'merged'].map((name) => mkdir(resolve(bundle, name), { recursive: true, mode: 0o755 })),
  );
  if (newWork === undefined) {
    await rm(resolve(bundle, work, VOLATILE_MARK), { recursive: true, force: true });
  }
  if (lowerDirs.length === 0) {
    // overlayfs wants a lower directory. An image without layers has none.
    await mkdir(join(bundle, NO_LAYER), { recursive: true, mode: 0o755 });
  }
  const options = (layers: readonly string[]): string =>
    `lowerdir=${layers.join(':')},upperdir=${upper},workdir=${work}`;
  const needLinks =
    options(lowerDirs).length + VOLATILE.length > OPTIONS_MAX_BYTES ||
    lowerDirs.some((d) => /[:,\\]/.test(d));
  const layers = needLinks
    ? await linkLayers(bundle, lowerDirs)
    : lowerDirs.length === 0
      ? [NO_LAYER]
      : lowerDirs;
  // The options have paths relative to the bundle. Nothing else runs during this synchronous call.
  const before = process.cwd();
  process.chdir(bundle);
  try {
    mountOverlay(merged, options(layers), isThrowaway);
  } finally {
    process.chdir(before);
  }
  return merged;
}

function mountOverlay(target: string, options: string, isVolatile: boolean): void {
  try {
    mount('overlay', target, 'overlay', 0, isVolatile ? options + VOLATILE : options);
  } catch (error) {
    if (!isVolatile || !hasErrno(error, 'EINVAL')) {
      throw error;
    }
    mountOverlay(target, options, false);
  }
}

/** Creates an empty directory or file on which the source can be mounted. @returns the path */
export async function mountPoint(source: string, path: string): Promise<string> {
  await ((await stat(source)).isDirectory() ? mkdir(path) : writeFile(path, ''));
  return path;
}

/** Unmounts a path if something is mounted there. A busy file system is detached, and ends with its last user. */
export async function unmountIfMounted(path: string): Promise<void> {
  try {
    await unmountAside(path, MNT.DETACH | MNT.UMOUNT_NOFOLLOW);
  } catch (error) {
    if (!hasErrno(error, 'EINVAL', 'ENOENT')) {
      throw error;
    }
  }
}

/** The host's path of `path` inside `root`. Links are resolved as inside the container. */
export async function resolveInRoot(root: string, path: string): Promise<string> {
  const waiting = path.split('/').reverse();
  const done: string[] = [];
  let links = 0;
  for (let part = waiting.pop(); part !== undefined; part = waiting.pop()) {
    if (part === '' || part === '.') {
      continue;
    }
    if (part === '..') {
      done.pop();
      continue;
    }
    const target = await linkTarget(join(root, ...done, part));
    if (target === undefined) {
      done.push(part);
      continue;
    }
    links += 1;
    if (links > SYMLINKS_MAX) {
      throw badSpec(`too many symbolic links in the image's ${path}`);
    }
    if (target.startsWith('/')) {
      done.length = 0;
    }
    waiting.push(...target.split('/').reverse());
  }
  return join(root, ...done);
}

/** The text of the image's passwd or group file. Empty if it has none. */
export async function readAccountFile(root: string, path: string): Promise<string> {
  const resolved = await resolveInRoot(root, path);
  let file: Awaited<ReturnType<typeof open>>;
  try {
    file = await open(resolved, READ_WITHOUT_WAITING);
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) {
      return '';
    }
    throw error;
  }
  try {
    const status = await file.stat();
    if (!status.isFile() || status.size > ACCOUNT_FILE_MAX_BYTES) {
      throw badSpec(`the image's ${path} is no plain file of at most ${ACCOUNT_FILE_MAX_BYTES} bytes`);
    }
    return await file.readFile('utf8');
  } finally {
    await file.close();
  }
}

/** Creates the working directory if the image lacks it, as Docker does. */
export async function ensureDirectory(root: string, path: string): Promise<void> {
  if (path !== '/') {
    await mkdir(await resolveInRoot(root, path), { recursive: true, mode: 0o755 });
  }
}

/** Programs tell by this file that they run in a container. It may be there already, and the disk may be full. */
export async function markAsContainer(root: string): Promise<void> {
  await writeFile(join(root, '.dockerenv'), '', { flag: 'wx', mode: 0o755 }).catch(() => undefined);
}

async function linkLayers(bundle: string, lowerDirs: readonly string[]): Promise<readonly string[]> {
  await mkdir(join(bundle, 'l'), { recursive: true, mode: 0o700 });
  return await Promise.all(
    lowerDirs.map(async (directory, index) => {
      const short = `l/${index.toString(36)}`;
      await symlink(directory, join(bundle, short));
      return short;
    }),
  );
}

async function linkTarget(path: string): Promise<string | undefined> {
  try {
    return (await lstat(path)).isSymbolicLink() ? await readlink(path) : undefined;
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) {
      return undefined;
    }
    throw error;
  }
}
