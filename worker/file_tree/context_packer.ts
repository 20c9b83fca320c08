// Packs the context of a build: a folder without what its .dockerignore names.
import { closeSync, openSync } from 'node:fs';
import { padding, tarEntry, writeHeader } from '../tar/writer.ts';
import type { IgnoreRules } from './ignore_rules.ts';
import { readable } from './names.ts';
import { namesIn, openDirectory } from './open_directory.ts';
import { type Chunks, statusOf, TreePacker } from './tree_packer.ts';

/** The name in the archive of a Dockerfile that is no part of the context. No COPY sees it. */
export const OUTSIDE_DOCKERFILE = '.dockerfile.outside';

export function* packContext(folder: string, rules: IgnoreRules): Chunks {
  // Labels of SELinux and notes of browsers belong to this machine.
  const packer = new TreePacker({ keepsAttribute: (name) => name === 'security.capability' });
  function* pack(directory: number, prefix: string): Chunks {
    try {
      for (const name of namesIn(directory)) {
        const path = `${prefix}${name}`;
        const isWanted = !rules.ignores(readable(path));
        const status = isWanted || rules.mayWantBelow(readable(path)) ? statusOf(directory, name) : undefined;
        if (status !== undefined && isWanted) {
          yield* packer.addOne(directory, name, path, status);
        }
        if (status?.isDirectory() === true) {
          yield* pack(openDirectory(directory, name), `${path}/`);
        }
      }
    } finally {
      closeSync(directory);
    }
  }
  yield* pack(openSync(folder, 'r'), '');
  yield* packer.finish();
}

/** One file of an archive. */
export function packedFile(name: string, data: Buffer): Buffer {
  return Buffer.concat([
    writeHeader(tarEntry({ type: 'file', name, size: data.length })),
    data,
    padding(data.length),
  ]);
}

/** Whether bytes begin as a tar archive does, compressed or not. */
export function looksLikeArchive(head: Buffer): boolean {
  return isTar(head) || /^(?:1f8b|425a68|fd377a|28b52f)/.test(head.toString('hex', 0, 3));
}

export function isTar(head: Buffer): boolean {
  return head.toString('latin1', 257, 262) === 'ustar';
}
