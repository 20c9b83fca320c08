// The format version of all files below a daemon's root. The file `format` holds it, so that an older skeind refuses
// a root that it cannot read. Raft's files and sealed keys also have versions of their own.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeDurably } from '../../shared/durable_file.ts';
import { SkeinError } from '../../shared/errors.ts';

/** Raise it when an older skeind can no longer read the root. Version 2: images have full names. */
export const ROOT_FORMAT_VERSION = 2;
const NAME = 'format';
/** Only dockerd makes these. */
const DOCKER_FOLDERS = ['overlay2', 'buildkit', 'network/files'];

/**
 * Marks an older root with today's version. Each part converts its own files when it reads them.
 * @throws SkeinError `root-newer`, `root-of-docker`, `root-format-unreadable`
 */
export async function checkRootFormat(root: string): Promise<void> {
  const path = join(root, NAME);
  let text: string;
  try {
    text = await readFile(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') {
      refuseDockerRoot(root);
      await writeDurably(path, `${ROOT_FORMAT_VERSION}\n`);
      return;
    }
    throw error;
  }
  const [, digits] = /^(\d{1,9})\s*$/.exec(text) ?? [];
  if (digits === undefined) {
    throw new SkeinError(
      'internal',
      'root-format-unreadable',
      `${path} is damaged: it should hold a number, ${ROOT_FORMAT_VERSION} for this version of skein`,
    );
  }
  const version = Number(digits);
  if (version > ROOT_FORMAT_VERSION) {
    throw new SkeinError(
      'conflict',
      'root-newer',
      `${root} has format version ${version}, this skein reads up to ${ROOT_FORMAT_VERSION}: start the newer skeind that wrote it, or give this one another --root`,
    );
  }
  if (version < ROOT_FORMAT_VERSION) {
    await writeDurably(path, `${ROOT_FORMAT_VERSION}\n`);
  }
}

/** People copy `data-root` from Docker's settings. skeind would take Docker's containers for its own remains, and delete them. */
function refuseDockerRoot(root: string): void {
  if (DOCKER_FOLDERS.some((name) => existsSync(join(root, name)))) {
    throw new SkeinError(
      'conflict',
      'root-of-docker',
      `${root} holds the data of dockerd: give skeind a folder of its own as data-root or --root`,
    );
  }
}
