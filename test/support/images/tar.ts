// Small tar archives for tests.
import type { TarEntry } from '../../../shared/formats/tar/entry.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../../shared/formats/tar/writer.ts';

export type TestEntry = Partial<Omit<TarEntry, 'name' | 'linkName'>> & {
  readonly name: string;
  readonly linkName?: string;
  readonly content?: string | Buffer;
};

/** An entry is a file unless it says otherwise. */
export function tarOf(entries: readonly TestEntry[]): Buffer {
  const parts = entries.flatMap(({ content = '', linkName = '', ...entry }) => {
    const data = Buffer.from(content);
    const header = tarEntry({ type: 'file', ...entry, size: data.length, linkName: Buffer.from(linkName) });
    return [writeHeader(header), data, padding(data.length)];
  });
  return Buffer.concat([...parts, ARCHIVE_END]);
}

/** Files by name. */
export function tarOfFiles(files: Readonly<Record<string, string | Buffer>>): Buffer {
  return tarOf(Object.entries(files).map(([name, content]) => ({ name, content })));
}
