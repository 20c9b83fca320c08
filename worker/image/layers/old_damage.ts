// Checks whether releases before 1.0.0 unpacked a layer wrongly. They read names and attributes as text, ignored large owners, and
// mixed up a whiteout with a directory of the same name.
import { isUtf8 } from 'node:buffer';
import { createReadStream } from 'node:fs';
import type { TarEntry } from '../../../shared/formats/tar/entry.ts';
import { TarReader, type TarVisitor } from '../../../shared/formats/tar/reader.ts';
import { decompressed } from './compression.ts';

/** The largest owner that fits into a header. Larger ones are in an extended header. */
const MAX_HEADER_OWNER = 0o7777777;
const WHITEOUT = '.wh.';

class DamageScan implements TarVisitor {
  found = false;
  private readonly hidden = new Set<string>();
  private readonly directories = new Set<string>();
  private missingBytes = 0;

  entry(entry: TarEntry): void {
    const { type, name, linkName, attributes, uid, gid, size } = entry;
    const path = name.toString('latin1').replace(/^(?:\.?\/)+|\/+$/g, '');
    const slash = path.lastIndexOf('/') + 1;
    if (path.startsWith(WHITEOUT, slash)) {
      this.hidden.add(path.slice(0, slash) + path.slice(slash + WHITEOUT.length));
    } else if (type === 'directory') {
      this.directories.add(path);
    }
    this.missingBytes = size;
    this.found ||=
      !isUtf8(name) ||
      !isUtf8(linkName) ||
      Math.max(uid, gid) > MAX_HEADER_OWNER ||
      [...attributes.values()].some((value) => value.some((byte) => byte >= 0x80)) ||
      // The root got the owner and mode of the packed directory.
      (path === '' && (uid !== 0 || gid !== 0 || entry.mode !== 0o755));
  }

  data(bytes: Buffer): void {
    this.missingBytes -= bytes.length;
  }

  end(): void {
    // A file with holes has less data than its size.
    this.found ||= this.missingBytes !== 0;
  }

  finish(): boolean {
    return this.found || [...this.hidden].some((path) => this.directories.has(path));
  }
}

/** @param blob path of the layer's blob */
export async function wasUnpackedWrongly(blob: string, signal: AbortSignal): Promise<boolean> {
  const scan = new DamageScan();
  const reader = new TarReader(scan);
  for await (const chunk of decompressed(createReadStream(blob), 'the layer')) {
    signal.throwIfAborted();
    reader.write(chunk);
    if (scan.found) {
      return true;
    }
  }
  return scan.finish();
}
