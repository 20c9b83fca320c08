// The files of `cp` by Linux's own calls, which also carry devices, FIFOs and extended attributes.
import { closeSync, openSync } from 'node:fs';
import { posix } from 'node:path';
import { textOf } from '../../../shared/file_tree/names.ts';
import { isCopiedAttribute, TreePacker } from '../../../shared/file_tree/tree_packer.ts';
import { TreeWriter } from '../../../shared/file_tree/tree_writer.ts';
import { baseOf } from './copy_place.ts';
import type { FileSystem } from './file_system.ts';

export const files: FileSystem = {
  pack(path, name) {
    const isContent = baseOf(path) === '.' || path === '/';
    const parent = openSync(isContent ? path : posix.dirname(path), 'r');
    return chunksOf(parent, isContent ? '.' : posix.basename(path), name);
  },
  writer(directory) {
    const root = openSync(directory, 'r');
    const writer = new TreeWriter(root, '/', { keepsKinds: true, owner: 'caller' });
    return {
      entry: (entry) => writer.entry(entry),
      data: (bytes, offset) => writer.data(bytes, offset),
      end: () => writer.end(),
      finish: () => writer.finish(),
      close() {
        writer.close();
        closeSync(root);
      },
    };
  },
};

function* chunksOf(parent: number, name: string, archived: string): Generator<Buffer> {
  const packer = new TreePacker({ keepsAttribute: isCopiedAttribute });
  const exact = (text: string) => textOf(Buffer.from(text));
  try {
    for (const part of [packer.add(parent, exact(name), exact(archived)), packer.finish()]) {
      for (const chunk of part) {
        // The stream keeps it while the packer goes on.
        yield Buffer.from(chunk);
      }
    }
  } finally {
    closeSync(parent);
  }
}
