// The files that the house rules check.
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

export interface SourceFile {
  /** Relative to the project's root, with `/`. */
  readonly path: string;
  readonly text: string;
}

export const ROOT = new URL('../..', import.meta.url).pathname;

const FOLDERS = ['shared', 'manager', 'worker', 'daemon', 'cli', 'ui', 'bench', 'test'];

/** All TypeScript sources of the project. */
export function readSources(): SourceFile[] {
  return FOLDERS.flatMap((folder) => readFolder(folder, /\.tsx?$/));
}

/** The files below a folder whose names match, in the order of their paths. */
export function readFolder(folder: string, name: RegExp): SourceFile[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => name.test(path))
    .sort()
    .map((path) => ({
      path: posix.join(folder, path),
      text: readFileSync(join(ROOT, folder, path), 'utf8'),
    }));
}

/** Code that is written by hand and runs in production. */
export function isProduct({ path }: SourceFile): boolean {
  return !/^(?:bench|test)\/|\/test\/|\.test\.ts$|^shared\/wire\/generated\//.test(path);
}
