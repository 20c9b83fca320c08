// Packs a file or folder for shipping. The same files give the same bytes, so the archive has no times, and its names are sorted.
import { lstatSync, readdirSync, readlinkSync, type Stats, statSync } from 'node:fs';
import { basename } from 'node:path';
import { ARCHIVE_ROOT, MAX_SHIPPED_BYTES, MAX_SHIPPED_FILES } from '../../../shared/api/shipped_files.ts';
import { dataOf } from '../../../shared/file_tree/context_packer.ts';
import { bytesOf, readable, textOf } from '../../../shared/file_tree/names.ts';
import { bytesText } from '../../../shared/formats/amount_text.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../../shared/formats/tar/writer.ts';
import { CliError } from '../../errors.ts';

interface Entry {
  readonly path: string;
  readonly name: string;
  readonly status: Stats;
}

/** Links inside stay links, as in a bind. @param isHollow true for a folder whose entries stay behind */
export function* pack(absolute: string, isHollow: (folder: string) => boolean): Generator<Buffer> {
  const [path, status] = [textOf(Buffer.from(absolute)), statSync(absolute)];
  const name = status.isDirectory() ? ARCHIVE_ROOT : `${ARCHIVE_ROOT}/${basename(path)}`;
  for (const entry of listed({ path, name, status }, isHollow)) {
    yield* packEntry(entry);
  }
  yield ARCHIVE_END;
}

function listed(top: Entry, isHollow: (folder: string) => boolean): readonly Entry[] {
  // The loop also visits what it adds.
  const entries = [top];
  let bytes = 0;
  for (const { path, name, status } of entries) {
    bytes += status.isFile() ? status.size : 0;
    if (bytes > MAX_SHIPPED_BYTES || entries.length > MAX_SHIPPED_FILES) {
      throw new CliError(`it has more than ${bytesText(MAX_SHIPPED_BYTES)} or ${MAX_SHIPPED_FILES} files`);
    }
    const isOpen = status.isDirectory() && (path === top.path || !isHollow(readable(path)));
    for (const inner of isOpen ? readdirSync(bytesOf(path), 'latin1').sort() : []) {
      entries.push({
        path: `${path}/${inner}`,
        name: `${name}/${inner}`,
        status: lstatSync(bytesOf(`${path}/${inner}`)),
      });
    }
  }
  return entries;
}

function* packEntry({ path, name, status }: Entry): Generator<Buffer> {
  const entry = { name: bytesOf(name), mode: status.mode & 0o7777, uid: status.uid, gid: status.gid };
  if (status.isDirectory()) {
    yield writeHeader(tarEntry({ ...entry, type: 'directory' }));
  } else if (status.isSymbolicLink()) {
    yield writeHeader(
      tarEntry({ ...entry, type: 'symbolic-link', linkName: readlinkSync(bytesOf(path), 'buffer') }),
    );
  } else if (status.isFile()) {
    yield writeHeader(tarEntry({ ...entry, type: 'file', size: status.size }));
    yield* dataOf(bytesOf(path), status.size);
    yield padding(status.size);
  }
}
