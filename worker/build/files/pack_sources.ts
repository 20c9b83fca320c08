// Packs the sources of COPY as archives, with their new owner and mode. Paths have one character for each byte.
import { type BigIntStats, closeSync } from 'node:fs';
import { posix } from 'node:path';
import { namesIn, openDirectory } from '../../../shared/file_tree/open_directory.ts';
import { type Chunks, statusOf, TreePacker } from '../../../shared/file_tree/tree_packer.ts';
import type { TarEntry } from '../../../shared/formats/tar/entry.ts';
import { findFile } from '../../container_files/find_file.ts';
import { changeMode } from '../../dockerfile/mode.ts';
import type { TreeJob } from './job.ts';
import { Choice } from './source_paths.ts';

export type Changes = Partial<Pick<TreeJob, 'owner' | 'mode'>>;

interface ChosenFile {
  readonly parent: number;
  readonly name: string;
  readonly path: string;
  readonly status: BigIntStats;
}

export function changed(entry: TarEntry, { owner, mode }: Changes): TarEntry {
  const keepsMode = mode === undefined || entry.type === 'symbolic-link';
  return {
    ...entry,
    ...owner,
    mode: keepsMode ? entry.mode : changeMode(mode, entry.mode, entry.type === 'directory'),
  };
}

export function* packFile(root: number, path: string, name: string, changes: Changes): Chunks {
  const packer = new TreePacker({ change: (entry) => changed(entry, changes) });
  yield* within(findFile(root, posix.dirname(path), '', 0), (parent) =>
    packer.add(parent, posix.basename(path), name),
  );
  yield* packer.finish();
}

/** What a directory has, without the directory. */
export function* packTree(root: number, path: string, choice: Choice, changes: Changes): Chunks {
  const packer = new TreePacker({ change: (entry) => changed(entry, changes) });
  for (const file of chosenFiles(root, path, choice)) {
    yield* packer.addOne(file.parent, file.name, file.path, file.status);
  }
  yield* packer.finish();
}

/** The destination and the directories above it come first, as the root has them. */
export function* packLayer(job: TreeJob, source: number, root: number): Chunks {
  let changes: Changes = {};
  const packer = new TreePacker({ change: (entry) => changed(entry, changes) });
  let prefix = '';
  for (const name of job.to.split('/').filter((part) => part !== '')) {
    yield* within(findFile(root, `/${prefix}`, '', 0), (parent) => {
      const status = statusOf(parent, name);
      return status === undefined ? [] : packer.addOne(parent, name, prefix + name, status);
    });
    prefix += `${name}/`;
  }
  changes = job;
  for (const file of chosenFiles(source, job.from, new Choice(job.source))) {
    yield* packer.addOne(file.parent, file.name, prefix + file.path, file.status);
  }
  yield* packer.finish();
}

/** Directories come before their files. @param enters false for a directory whose files do not matter */
export function chosenFiles(
  root: number,
  top: string,
  choice: Choice,
  enters: (path: string) => boolean = () => true,
): Generator<ChosenFile> {
  // A directory that is not chosen waits here until a file in it is.
  const waiting: ChosenFile[] = [];
  function* walk(parent: number, prefix: string): Generator<ChosenFile> {
    for (const name of namesIn(parent)) {
      const path = prefix + name;
      const status = statusOf(parent, name);
      if (status === undefined) {
        continue;
      }
      waiting.push({ parent, name, path, status });
      if (choice.takes(path)) {
        yield* waiting.splice(0);
      }
      if (status.isDirectory() && choice.mayTakeBelow(path) && enters(path)) {
        yield* within(openDirectory(parent, name), (directory) => walk(directory, `${path}/`));
      }
      waiting.pop();
    }
  }
  return within(findFile(root, top, '', 0), (directory) => walk(directory, ''));
}

/** Closes the directory afterwards. */
function* within<T>(directory: number, items: (directory: number) => Iterable<T>): Generator<T, void> {
  try {
    yield* items(directory);
  } finally {
    closeSync(directory);
  }
}
