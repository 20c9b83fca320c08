// Looks at what a project has at a bound path. It reads little, because the path may be a large database.
import { type Dirent, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDatabaseFile, marksDatabase } from '../../../shared/api/shipped_files.ts';

/** Databases lie near the top of a data folder. */
const SEARCH_DEPTH = 3;
/** A config holds 1000 KiB. */
export const MAX_CONFIG_BYTES = 1_000_000;
/** These keep an empty folder in a repository. */
const PLACEHOLDER = /^\.(?:gitkeep|keep|gitignore|empty|DS_Store)$/;

export interface Finding {
  readonly type: 'absent' | 'file' | 'folder' | 'special';
  /** `settings`: a small text file. `mixed`: a database among other files. */
  readonly content: 'nothing' | 'settings' | 'files' | 'mixed' | 'database';
}

/** @param others paths that are bound by themselves, and do not count here */
export function survey(path: string, others: ReadonlySet<string>): Finding {
  const status = statSync(path, { throwIfNoEntry: false });
  if (status?.isDirectory()) {
    return { type: 'folder', content: folderContent(path, others, SEARCH_DEPTH) };
  }
  if (!status?.isFile()) {
    return { type: status === undefined ? 'absent' : 'special', content: 'nothing' };
  }
  if (status.size === 0 || isDatabaseFile(path)) {
    return { type: 'file', content: status.size === 0 ? 'nothing' : 'database' };
  }
  const isText = status.size <= MAX_CONFIG_BYTES && !readFileSync(path).includes(0);
  return { type: 'file', content: isText ? 'settings' : 'files' };
}

function folderContent(path: string, others: ReadonlySet<string>, depth: number): Finding['content'] {
  const entries = entriesIfReadable(path)?.filter(({ name }) => !PLACEHOLDER.test(name));
  // A folder that the user cannot read belongs to a container.
  if (entries === undefined || entries.some(({ name }) => marksDatabase(name))) {
    return 'database';
  }
  const contents = new Set(
    entries.map((entry) => {
      const inner = join(path, entry.name);
      if (!entry.isDirectory()) {
        return isDatabaseFile(inner) ? 'database' : 'files';
      }
      const content =
        depth === 0 || entry.name === 'node_modules' ? 'files' : folderContent(inner, others, depth - 1);
      return others.has(inner) && content !== 'nothing' ? 'files' : content;
    }),
  );
  contents.delete('nothing');
  return contents.size > 1 ? 'mixed' : ([...contents][0] ?? 'nothing');
}

function entriesIfReadable(path: string): readonly Dirent[] | undefined {
  try {
    return readdirSync(path, { withFileTypes: true });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EACCES') {
      return undefined;
    }
    throw error;
  }
}
