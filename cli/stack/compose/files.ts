// Reads the files of one load. Each is read and parsed once, so that a pipe works like a file.
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { messageOf } from '../../errors.ts';
import { textOf } from '../../opts/text_file.ts';
import { ComposeError, type Place } from './errors.ts';
import type { Tally } from './tally.ts';
import { readEnvFile, type TextFile } from './text/env_file.ts';
import type { Variables } from './text/interpolate.ts';
import { readYaml, type YamlValue } from './text/yaml_file.ts';

/** The files of large applications have 50 KiB. A config in the file may have 1,000 KiB. */
export const FILE_MAX_BYTES = 4 * 1024 * 1024;
/** Counts each use of a file, because includes that double would take long to reach another limit. */
const FILE_USES_MAX = 10_000;
const CHUNK_BYTES = 64 * 1024;
export const STANDARD_INPUT = '-';

export interface Disk {
  /** False for a folder: `.env` is also a usual name for an environment of Python. */
  hasFile(path: string): boolean;
  /** May stop once it has more than FILE_MAX_BYTES. */
  read(path: string): Uint8Array;
}

export const LOCAL_DISK: Disk = {
  hasFile(path) {
    try {
      return !statSync(path).isDirectory();
    } catch (error) {
      // A file that may exist must not be skipped. Reading it will tell what is wrong.
      return !['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '');
    }
  },
  read(path) {
    const descriptor = openSync(path, 'r');
    try {
      const chunks: Buffer[] = [];
      const buffer = Buffer.alloc(CHUNK_BYTES);
      for (let size = 0, length = 1; length > 0 && size <= FILE_MAX_BYTES; size += length) {
        length = readSync(descriptor, buffer);
        chunks.push(Buffer.from(buffer.subarray(0, length)));
      }
      return Buffer.concat(chunks);
    } finally {
      closeSync(descriptor);
    }
  },
};

export interface WantedFile {
  readonly path: string;
  /** Where another file names it. */
  readonly place?: Place;
}

export class Files {
  private readonly disk: Disk;
  private readonly cwd: string;
  private readonly tally: Tally;
  private readonly texts = new Map<string, string>();
  private readonly parsed = new Map<string, readonly YamlValue[]>();
  private readonly envFiles: { readonly name: string; readonly values: ReadonlyMap<string, string> }[] = [];
  private uses = 0;

  constructor(disk: Disk, cwd: string, tally: Tally) {
    this.disk = disk;
    this.cwd = cwd;
    this.tally = tally;
  }

  has(path: string): boolean {
    return this.disk.hasFile(path);
  }

  nameOf(path: string): string {
    if (path === STANDARD_INPUT) {
      return 'standard input';
    }
    const name = relative(this.cwd, path);
    return name === '' || name.startsWith('..') ? path : name;
  }

  async takeStandardInput(stdin: AsyncIterable<string | Buffer>): Promise<void> {
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of stdin) {
      chunks.push(Buffer.from(chunk));
      size += chunk.length;
      if (size > FILE_MAX_BYTES) {
        break;
      }
    }
    this.keep({ path: STANDARD_INPUT }, Buffer.concat(chunks));
  }

  text(file: WantedFile): TextFile {
    const name = this.nameOf(file.path);
    const text = this.texts.get(file.path) ?? this.keep(file, this.bytes(file));
    this.tally.count(file.place ?? { file: name, line: 1, key: '' }, 1, text.length);
    return { name, text };
  }

  documents(file: WantedFile): readonly YamlValue[] {
    this.uses += 1;
    if (this.uses > FILE_USES_MAX) {
      const limit = FILE_USES_MAX.toLocaleString('en-US');
      throw new ComposeError(
        file.place,
        `the project goes beyond the limit of ${limit} files. Include each file once`,
      );
    }
    const documents = this.parsed.get(file.path) ?? readYaml(this.text(file), this.tally);
    this.parsed.set(file.path, documents);
    return documents;
  }

  /** The outer variables, and below them those of the env files, of which the last one wins. */
  variables(envFiles: readonly WantedFile[], outer: Variables): Variables {
    const values = new Map<string, string>();
    for (const file of envFiles) {
      readEnvFile(this.text(file), values, outer, this.tally);
    }
    this.envFiles.push({ name: envFiles.map(({ path }) => this.nameOf(path)).join(' or '), values });
    return (name) => outer(name) ?? values.get(name);
  }

  /** What the env files that were read so far give a variable, also if the shell sets it too. */
  writtenVariable(variable: string): { readonly value: string; readonly file: string } | undefined {
    const found = this.envFiles.find(({ values }) => values.has(variable));
    return found && { value: found.values.get(variable) ?? '', file: found.name };
  }

  /** The `.env` of a folder, if it has one. */
  dotEnv(directory: string): readonly WantedFile[] {
    const path = join(directory, '.env');
    return this.has(path) ? [{ path }] : [];
  }

  private bytes({ path, place }: WantedFile): Uint8Array {
    try {
      return this.disk.read(path);
    } catch (error) {
      throw new ComposeError(place, `cannot read ${this.nameOf(path)}: ${messageOf(error)}`);
    }
  }

  private keep({ path, place }: WantedFile, bytes: Uint8Array): string {
    const name = this.nameOf(path);
    if (bytes.length > FILE_MAX_BYTES) {
      throw new ComposeError(place, `${name} is larger than the limit of ${FILE_MAX_BYTES / 2 ** 20} MiB`);
    }
    const text = textOf(bytes, name);
    this.texts.set(path, text);
    return text;
  }
}
