// What a container changed: as a list for `docker diff`, and as a layer for an image.
import { bytesOf } from '../../shared/file_tree/names.ts';
import { type Chunks, TreePacker } from '../../shared/file_tree/tree_packer.ts';
import { tarEntry } from '../../shared/formats/tar/writer.ts';
import { needsLowerFiles } from './errors.ts';
import type { FileChange } from './file_request.ts';
import { lostNames, type RuntimeTest, type UpperFile, walkUpper } from './upper_walk.ts';

/** Docker's rules: a directory whose files come or go has changed too. So has one that was made anew. */
export function* changesIn(upper: number, lowerDirs: readonly string[]): Generator<FileChange> {
  for (const file of walkUpper(upper, lowerDirs)) {
    const { kind, path, above } = file;
    if (kind === 'same') {
      continue;
    }
    if (kind !== 'modified' && above !== undefined && !above.isTold) {
      above.isTold = true;
      yield { path: above.path, kind: 'modified' };
    }
    file.isTold = true;
    const isBack = kind === 'replaced' || (kind === 'added' && file.isInImage);
    yield { path, kind: isBack ? 'modified' : kind };
    for (const name of lostNames(file)) {
      yield { path: `${path}/${name}`, kind: 'deleted' };
    }
  }
}

/** Packs the changes as a layer (OCI image spec, "Filesystem Changeset"). */
export function* layerOf(upper: number, lowerDirs: readonly string[], isOfRuntime?: RuntimeTest): Chunks {
  const packer = new TreePacker();
  for (const file of walkUpper(upper, lowerDirs, isOfRuntime)) {
    const { kind, path, above, isReference } = file;
    if (isReference) {
      throw needsLowerFiles(path);
    }
    if (kind === 'same') {
      continue;
    }
    yield* addDirectories(packer, above);
    if (kind === 'deleted') {
      const directory = path.slice(1, path.length - file.name.length);
      yield* packer.addEntry(emptyFile(`${directory}.wh.${file.name}`));
      continue;
    }
    yield* addFile(packer, file);
    if (kind === 'replaced') {
      yield* packer.addEntry(emptyFile(`${path.slice(1)}/.wh..wh..opq`));
    }
  }
  yield* packer.finish();
}

/** Packs the directories above a changed file, unless the layer has them already. */
function* addDirectories(packer: TreePacker, file: UpperFile | undefined): Chunks {
  if (file !== undefined && !file.isTold) {
    yield* addDirectories(packer, file.above);
    yield* addFile(packer, file);
  }
}

function* addFile(packer: TreePacker, file: UpperFile): Chunks {
  file.isTold = true;
  yield* packer.addOne(file.parent, file.name, file.path.slice(1), file.status);
}

function emptyFile(name: string) {
  return tarEntry({ type: 'file', name: bytesOf(name), mode: 0 });
}
