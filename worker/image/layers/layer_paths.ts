// Finds the directory for an entry of a layer. Follows links as inside a container, never out of the root. Creates missing
// parents. Paths are strings with one character for each byte, so that every name stays exact.
import { lstatSync, readlinkSync } from 'node:fs';
import { bytesOf, textOf } from '../../../shared/file_tree/names.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { unsafeEntry } from '../errors.ts';

/** As many as the kernel follows (ELOOP). */
const MAX_LINKS = 40;

export interface Place {
  /** The real directory, absolute. */
  readonly parent: string;
  readonly base: string;
}

export class LayerPaths {
  private readonly root: string;
  private readonly makeDirectory: (path: string) => void;
  /** Real directories, by their name in the archive. Most entries are in the same directory as the one before. */
  private readonly parents = new Map<string, string>();

  constructor(root: string, makeDirectory: (path: string) => void) {
    this.root = root;
    this.makeDirectory = makeDirectory;
  }

  /** Undefined for the root itself. @throws SkeinError `unsafe-entry` for a name that leads out of the root */
  place(name: Buffer): Place | undefined {
    const text = textOf(name);
    const end = text.endsWith('/') ? text.length - 1 : text.length;
    const slash = text.lastIndexOf('/', end - 1);
    const base = text.slice(slash + 1, end);
    if (base !== '' && base !== '.' && base !== '..') {
      const known = this.parents.get(text.slice(0, slash + 1));
      if (known !== undefined) {
        return { parent: known, base };
      }
    }
    return this.resolve(text, name);
  }

  /** Must be called after a directory or link was removed or replaced. */
  forget(): void {
    this.parents.clear();
  }

  kind(path: string): 'directory' | 'symbolic-link' | 'other' | undefined {
    try {
      const status = lstatSync(bytesOf(path));
      return status.isDirectory() ? 'directory' : status.isSymbolicLink() ? 'symbolic-link' : 'other';
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) {
        return undefined;
      }
      throw error;
    }
  }

  private resolve(text: string, name: Buffer): Place | undefined {
    const parts: string[] = [];
    for (const part of text.split('/')) {
      if (part === '..') {
        // For an absolute name, `..` at the root stays there.
        if (parts.pop() === undefined && !text.startsWith('/')) {
          throw unsafeEntry(name.toString(), 'climbs out of the root');
        }
      } else if (part !== '' && part !== '.') {
        parts.push(part);
      }
    }
    const base = parts.pop();
    if (base === undefined) {
      return undefined;
    }
    const parent = this.walk(parts, name);
    const slash = text.lastIndexOf(`/${base}`);
    if (!text.includes('..')) {
      this.parents.set(text.slice(0, slash + 1), parent);
    }
    return { parent, base };
  }

  /** The real directory for a list of components. */
  private walk(components: readonly string[], name: Buffer): string {
    const pending = [...components].reverse();
    let current: string[] = [];
    let links = 0;
    for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
      if (next === '..') {
        current.pop();
        continue;
      }
      if (next === '' || next === '.') {
        continue;
      }
      const path = [this.root, ...current, next].join('/');
      const kind = this.kind(path);
      if (kind !== 'symbolic-link') {
        if (kind !== 'directory') {
          this.makeDirectory(path);
        }
        current.push(next);
        continue;
      }
      links += 1;
      if (links > MAX_LINKS) {
        throw unsafeEntry(name.toString(), 'goes through too many symbolic links');
      }
      const target = textOf(readlinkSync(bytesOf(path), 'buffer'));
      if (target.startsWith('/')) {
        current = [];
      }
      pending.push(...target.split('/').reverse());
    }
    return [this.root, ...current].join('/');
  }
}
