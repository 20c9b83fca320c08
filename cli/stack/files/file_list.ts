// Lists the files of an archive as a node would find them after it has unpacked it.
import { createHash, type Hash } from 'node:crypto';
import { ARCHIVE_ROOT, type FileList, fileContent, linkContent } from '../../../shared/api/shipped_files.ts';
import { textOf } from '../../../shared/file_tree/names.ts';
import { TarReader } from '../../../shared/formats/tar/reader.ts';

export function filesIn(archive: Iterable<Buffer>): FileList {
  const files: [string, string][] = [];
  let open: { readonly path: string; readonly hash: Hash } | undefined;
  const reader = new TarReader({
    entry({ name, type, linkName }) {
      const path = textOf(name).slice(ARCHIVE_ROOT.length + 1);
      open = type === 'file' ? { path, hash: createHash('sha256') } : undefined;
      if (type === 'symbolic-link') {
        files.push([path, linkContent(textOf(linkName))]);
      }
    },
    data: (chunk) => open?.hash.update(chunk),
    end() {
      if (open !== undefined) {
        files.push([open.path, fileContent(open.hash.digest('base64url'))]);
      }
    },
  });
  for (const chunk of archive) {
    reader.write(chunk);
  }
  reader.finish();
  return files;
}
