// What the files of a context are, learned while its archive goes by: a step is found again by the files that it reads. Times and
// owners do not count, because two checkouts of one version differ in them. Pure.
import { createHash, type Hash } from 'node:crypto';
import { posix } from 'node:path';
import { climbsOut, damagedArchive } from '../../../shared/file_tree/errors.ts';
import { textOf } from '../../../shared/file_tree/names.ts';
import type { TarEntry } from '../../../shared/formats/tar/entry.ts';
import type { TarVisitor } from '../../../shared/formats/tar/reader.ts';
import type { Selection } from '../files/job.ts';
import { bytePath, Choice, sourcePaths } from '../files/source_paths.ts';

/** A context with more files is no project: it is a disk. */
export const FILES_MAX = 1_000_000;
/** The kernel's limits. */
const LINKS_MAX = 40;
const PATH_MAX_BYTES = 4096;

export interface IndexedFile {
  /** Of its kind, mode and data. */
  digest: string;
  readonly link?: string;
  readonly children?: Map<string, IndexedFile>;
  /** Of a small file that was asked for. */
  readonly data?: Buffer[];
}

export class FileIndex implements TarVisitor {
  private readonly root: IndexedFile = { digest: '', children: new Map() };
  private readonly keeps: (path: string, sizeBytes: number) => boolean;
  private count = 0;
  private open: { readonly file: IndexedFile; readonly hash: Hash; next: number } | undefined;

  /** @param keeps chooses the files whose data stays in memory */
  constructor(keeps: (path: string, sizeBytes: number) => boolean) {
    this.keeps = keeps;
  }

  entry({ name, type, mode, size, linkName, major, minor, attributes }: TarEntry): void {
    if (name.length > PATH_MAX_BYTES) {
      throw damagedArchive(`a name has more than ${PATH_MAX_BYTES} bytes`);
    }
    if (/^\.\.(?:\/|$)/.test(posix.normalize(textOf(name)))) {
      throw climbsOut(textOf(name));
    }
    const path = posix.resolve('/', textOf(name));
    if (path === '/') {
      return;
    }
    const [siblings, own, link] = [
      this.directory(posix.dirname(path)),
      posix.basename(path),
      textOf(linkName),
    ];
    if (type === 'hard-link') {
      const first = this.find(posix.dirname(link))?.children?.get(posix.basename(link));
      if (first === undefined || first.children !== undefined) {
        throw damagedArchive(`'${name}' is a hard link to '${linkName}', which is no file there`);
      }
      this.add(siblings, own, first);
      return;
    }
    const file: IndexedFile = {
      digest: JSON.stringify([type, mode & 0o7777, size, link, major, minor, [...attributes]]),
      ...(type === 'symbolic-link' && { link }),
      ...(type === 'directory' && { children: siblings.get(own)?.children ?? new Map() }),
      ...(type === 'file' && this.keeps(path, size) && { data: [] }),
    };
    this.add(siblings, own, file);
    this.open =
      type === 'file' ? { file, hash: createHash('sha256').update(file.digest), next: 0 } : undefined;
  }

  /** Adds a file whose data went by in an earlier build. @param path without `.` and `..` */
  restore(path: string, digest: string): void {
    this.add(this.directory(posix.dirname(path)), posix.basename(path), { digest });
  }

  data(bytes: Buffer, offset: number): void {
    const { open } = this;
    if (open !== undefined) {
      if (offset !== open.next) {
        open.hash.update(`hole until ${offset}`);
      }
      open.hash.update(bytes);
      open.next = offset + bytes.length;
      open.file.data?.push(Buffer.from(bytes));
    }
  }

  end(): void {
    if (this.open !== undefined) {
      this.open.file.digest = this.open.hash.digest('base64');
      this.open = undefined;
    }
  }

  /** Follows links within the context. @param path one character for each byte */
  find(path: string): IndexedFile | undefined {
    const waiting = path.split('/').reverse();
    const way: IndexedFile[] = [];
    let links = 0;
    for (let part = waiting.pop(); part !== undefined; part = waiting.pop()) {
      if (part === '..') {
        way.pop();
      } else if (part !== '' && part !== '.') {
        const file = (way.at(-1) ?? this.root).children?.get(part);
        if (file === undefined || links > LINKS_MAX) {
          return undefined;
        }
        if (file.link === undefined) {
          way.push(file);
        } else {
          links += 1;
          way.length = file.link.startsWith('/') ? 0 : way.length;
          waiting.push(...file.link.split('/').reverse());
        }
      }
    }
    return way.at(-1) ?? this.root;
  }

  remove(path: string): void {
    this.find(posix.dirname(bytePath(path)))?.children?.delete(posix.basename(bytePath(path)));
  }

  /** Of what a source of COPY names, with all below it. Undefined if it names nothing. */
  digestOf({ pattern, ...rules }: Selection): string | undefined {
    const choice = new Choice(rules);
    let hash: Hash | undefined;
    for (const path of sourcePaths(pattern, (one) => [...(this.find(one)?.children?.keys() ?? [])])) {
      const name = posix.basename(path);
      // A link may lead nowhere.
      const file = this.find(path) ?? this.find(posix.dirname(path))?.children?.get(name);
      if (file !== undefined) {
        hash ??= createHash('sha256');
        if (file.children !== undefined || choice.takes(name)) {
          hash.update(`${path}\0${file.digest}\0${digestBelow(file, '', choice)}\0`);
        }
      }
    }
    return hash?.digest('hex');
  }

  /** Archives need not name the directories of their files. */
  private directory(path: string): Map<string, IndexedFile> {
    const known = this.find(path)?.children;
    if (known !== undefined) {
      return known;
    }
    const children = new Map<string, IndexedFile>();
    this.add(this.directory(posix.dirname(path)), posix.basename(path), { digest: '', children });
    return children;
  }

  private add(siblings: Map<string, IndexedFile>, name: string, file: IndexedFile): void {
    this.count += 1;
    if (this.count > FILES_MAX) {
      throw damagedArchive(`the context has more than ${FILES_MAX} files: use a .dockerignore file`);
    }
    siblings.set(name, file);
  }
}

/** Empty if no file there is chosen. */
function digestBelow({ children }: IndexedFile, prefix: string, choice: Choice): string {
  let lines = '';
  for (const [name, child] of [...(children ?? [])].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const path = prefix + name;
    const below =
      child.children !== undefined && choice.mayTakeBelow(path) ? digestBelow(child, `${path}/`, choice) : '';
    if (below !== '' || choice.takes(path)) {
      lines += `${name}\0${child.digest}\0${below}\0`;
    }
  }
  return lines && createHash('sha256').update(lines).digest('base64');
}
