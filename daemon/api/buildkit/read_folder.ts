// Reads a client's folder: first the list of its files, then the data of those that the builder wants. The data becomes a
// tar archive, so it passes the same checks as any other context.
import { readable, textOf } from '../../../shared/file_tree/names.ts';
import type { TarEntry } from '../../../shared/formats/tar/entry.ts';
import { ARCHIVE_END, padding, writeHeader } from '../../../shared/formats/tar/writer.ts';
import { CLIENT_METHODS, type Received, type Sent } from '../../../shared/wire/buildkit.ts';
import type { ClientFolder, FolderTransfer, ListedFile, TransferOptions } from '../../../worker/build/api.ts';
import { FILES_MAX } from '../../../worker/build/context/file_index.ts';
import { clientFailed } from './errors.ts';
import { readGoMode } from './file_modes.ts';
import type { Headers, Session } from './session.ts';
import type { Exchange } from './session_stream.ts';

/** Names and attributes of all files, which stay in memory. */
const LIST_MAX_BYTES = 256 * 1024 * 1024;
/** The kernel's limit. */
const PATH_MAX_BYTES = 4096;
/** A client mixes the data of several files, so each waits in memory until it is whole. Larger ones come one by one. */
const SMALL_BYTES = 1024 * 1024;
/** Clients send four files at a time. */
const MIXED_MAX_BYTES = 64 * SMALL_BYTES;
/** Requests without an answer: enough to keep a distant client busy. */
const ASKED_MAX = 1024;
const CHUNK_BYTES = 256 * 1024;
/** Of one list of patterns. HTTP/2 libraries refuse more than 64 KiB of headers. */
const HEADER_MAX_BYTES = 28 * 1024;
const HEADER_OVERHEAD_BYTES = 32;
const NO_ATTRIBUTES: TarEntry['attributes'] = new Map();
const NO_LINK = Buffer.alloc(0);

export type Packets = Exchange<Sent<'Packet'>, Received<'Packet'>>;

export function clientFolder(session: Session, name: string, key = session.sharedKey): ClientFolder {
  return {
    kind: 'folder',
    key: `${name} ${key}`,
    async transfer({ paths, ignored, signal, onProgress }, work) {
      const excluded = header('exclude-patterns', ignored.patterns());
      const headers = { ...header('dir-name', [name]), ...header('followpaths', paths), ...excluded };
      const stream = await session.open(CLIENT_METHODS.readFolder, headers, signal);
      try {
        const result = await work(
          new FolderReader(stream, { onProgress, ignored: excluded ? undefined : ignored }),
        );
        stream.post({ type: 'FINISH' });
        await nextPacket(stream, 'FINISH');
        await stream.finish();
        return result;
      } finally {
        stream.close();
      }
    },
  };
}

/** Undefined for a list that is too long. The client then sends more than is needed. */
function header(name: string, values: readonly string[]): Headers | undefined {
  // Old clients know no encoding, so it is used only where needed.
  const isPlain = values.every((value) => /^[ -~]*$/.test(value));
  const sent = isPlain ? values : values.map(encodeURIComponent);
  const bytes = sent.reduce((sum, value) => sum + value.length + HEADER_OVERHEAD_BYTES, 0);
  return bytes > HEADER_MAX_BYTES ? undefined : { [name]: sent, [`${name}-encoded`]: isPlain ? [] : ['1'] };
}

export async function nextPacket(
  stream: Packets,
  ...expected: readonly Received<'Packet'>['type'][]
): Promise<Received<'Packet'>> {
  const packet = await stream.next();
  if (packet === undefined || !expected.includes(packet.type)) {
    throw clientFailed(
      packet?.type === 'ERROR'
        ? String(packet.data)
        : `it sent ${packet?.type ?? 'nothing'} in place of ${expected.join(' or ')}`,
    );
  }
  return packet;
}

interface ReaderOptions {
  readonly onProgress?: TransferOptions['onProgress'];
  /** Rules that the client does not apply itself. */
  readonly ignored?: TransferOptions['ignored'] | undefined;
}

export class FolderReader implements FolderTransfer {
  private readonly stream: Packets;
  private readonly options: ReaderOptions;
  private receivedBytes = 0;

  constructor(stream: Packets, options: ReaderOptions) {
    this.stream = stream;
    this.options = options;
  }

  async list(visit: (file: ListedFile) => void): Promise<void> {
    const { ignored, onProgress } = this.options;
    const types = new Map<string, TarEntry['type']>();
    for (let id = 0; ; id += 1) {
      const { file } = await nextPacket(this.stream, 'STAT');
      if (file === null) {
        onProgress?.(this.receivedBytes);
        return;
      }
      const path = textOf(file.path);
      const entry = entryOf(file);
      this.receivedBytes += path.length + file.link.length;
      for (const [name, value] of entry.attributes) {
        this.receivedBytes += name.length + value.length;
      }
      if (id >= FILES_MAX || this.receivedBytes > LIST_MAX_BYTES) {
        throw clientFailed(
          `the context has more than ${FILES_MAX} files, or too long names: use a .dockerignore file`,
        );
      }
      checkEntry(path, entry, types);
      types.set(path, entry.type);
      if (
        !ignored?.ignores(readable(path)) ||
        (entry.type === 'directory' && ignored.mayWantBelow(readable(path)))
      ) {
        visit({ id, entry });
      }
    }
  }

  async *archive(files: readonly ListedFile[]): AsyncGenerator<Buffer> {
    const waiting: Buffer[] = [];
    let bytes = 0;
    for await (const parts of this.parts(files)) {
      for (const part of parts) {
        waiting.push(part);
        bytes += part.length;
      }
      if (bytes >= CHUNK_BYTES) {
        this.options.onProgress?.(this.receivedBytes);
        yield Buffer.concat(waiting.splice(0));
        bytes = 0;
      }
    }
    this.options.onProgress?.(this.receivedBytes);
    yield Buffer.concat([...waiting, ARCHIVE_END]);
  }

  /** Directories come before their files, and hard links after them. */
  private async *parts(files: readonly ListedFile[]): AsyncGenerator<readonly Buffer[]> {
    for (const { entry } of files.filter(({ entry }) => entry.size === 0 && entry.type !== 'hard-link')) {
      yield [headerOf(entry)];
    }
    yield* this.smallFiles(files.filter(({ entry }) => entry.size > 0 && entry.size <= SMALL_BYTES));
    for (const file of files.filter(({ entry }) => entry.size > SMALL_BYTES)) {
      yield* this.largeFile(file);
    }
    for (const { entry } of files.filter(({ entry }) => entry.type === 'hard-link')) {
      yield [headerOf(entry)];
    }
  }

  private async *smallFiles(files: readonly ListedFile[]): AsyncGenerator<readonly Buffer[]> {
    const asked = new Map<number, { readonly entry: TarEntry; readonly parts: Buffer[] }>();
    let mixedBytes = 0;
    for (let next = 0; next < files.length || asked.size > 0;) {
      for (const { id, entry } of files.slice(next, next + ASKED_MAX - asked.size)) {
        asked.set(id, { entry, parts: [] });
        this.stream.post({ type: 'REQUEST', id });
        next += 1;
      }
      const { id, data } = await nextPacket(this.stream, 'DATA');
      const file = asked.get(id);
      mixedBytes += data.length;
      if (file === undefined || mixedBytes > MIXED_MAX_BYTES) {
        throw unasked();
      }
      if (data.length > 0) {
        file.parts.push(data);
        continue;
      }
      const size = file.parts.reduce((sum, part) => sum + part.length, 0);
      if (size === 0) {
        throw notWhole(file.entry);
      }
      asked.delete(id);
      mixedBytes -= size;
      this.receivedBytes += size;
      yield [headerOf(file.entry, size), ...file.parts, padding(size)];
    }
  }

  /** A file that grows meanwhile, as a log does, is cut to its listed size. */
  private async *largeFile({ id, entry }: ListedFile): AsyncGenerator<readonly Buffer[]> {
    this.stream.post({ type: 'REQUEST', id });
    yield [headerOf(entry)];
    let left = entry.size;
    for (
      let packet = await nextPacket(this.stream, 'DATA');
      packet.data.length > 0;
      packet = await nextPacket(this.stream, 'DATA')
    ) {
      if (packet.id !== id || left < -entry.size) {
        throw unasked();
      }
      yield [packet.data.subarray(0, Math.max(left, 0))];
      left -= packet.data.length;
      this.receivedBytes += packet.data.length;
    }
    if (left > 0) {
      throw notWhole(entry);
    }
    yield [padding(entry.size)];
  }
}

function entryOf({
  path,
  mode: goMode,
  size,
  modifiedNs,
  link,
  major,
  minor,
  attributes,
}: Received<'File'>): TarEntry {
  const { type, mode } = readGoMode(goMode);
  const isHardLink = type === 'file' && link.length > 0;
  const nanoseconds = ((modifiedNs % 1e9) + 1e9) % 1e9;
  // The labels of SELinux belong to the client's machine.
  const kept = Object.entries(attributes).filter(([name]) => name !== 'security.selinux');
  return {
    type: isHardLink ? 'hard-link' : type,
    // Copies, because a part of a message keeps all of it in memory.
    name: Buffer.from(path),
    linkName: link.length === 0 ? NO_LINK : Buffer.from(link),
    mode,
    uid: 0,
    gid: 0,
    size: type === 'file' && !isHardLink ? size : 0,
    modified: { seconds: Math.round((modifiedNs - nanoseconds) / 1e9), nanoseconds },
    major,
    minor,
    attributes:
      kept.length === 0 ? NO_ATTRIBUTES : new Map(kept.map(([name, value]) => [name, Buffer.from(value)])),
  };
}

function checkEntry(
  path: string,
  { type, size, linkName }: TarEntry,
  earlier: ReadonlyMap<string, TarEntry['type']>,
): void {
  const slash = path.lastIndexOf('/');
  const isSound =
    path.length <= PATH_MAX_BYTES &&
    !/^\.{0,2}$|\0/.test(path.slice(slash + 1)) &&
    (slash < 0 || earlier.get(path.slice(0, slash)) === 'directory') &&
    !earlier.has(path) &&
    (type !== 'hard-link' || earlier.get(textOf(linkName)) === 'file') &&
    Number.isSafeInteger(size) &&
    size >= 0;
  if (!isSound) {
    throw clientFailed(`it listed '${readable(path.slice(0, PATH_MAX_BYTES))}', which no folder can have`);
  }
}

/** With whole seconds, as in Docker's layers. */
function headerOf(entry: TarEntry, size = entry.size): Buffer {
  return writeHeader({ ...entry, size, modified: { seconds: entry.modified.seconds, nanoseconds: 0 } });
}

function unasked() {
  return clientFailed('it sent data that nobody asked for');
}

/** A client that cannot open a file sends it as an empty one. */
function notWhole({ name }: TarEntry) {
  return clientFailed(
    `it cannot read ${name}, or the file has changed meanwhile: check its rights, or name it in .dockerignore`,
  );
}
