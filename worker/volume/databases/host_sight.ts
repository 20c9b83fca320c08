// Looks at the folders and processes of this host. It opens no file of the data, and follows no link inside it.
import { lstat, opendir, readFile, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '../../../shared/log.ts';
import { kindOfFile, serverKind } from '../../../shared/server_command.ts';
import { NoteFile } from '../marks/note_file.ts';
import type { FolderContent, FolderIdentity, Sighting, Sightings } from './api.ts';

/** Levels below the mount. PostgreSQL 18 has its files in `18/docker`, and Elasticsearch 7 in `data/nodes/0`. */
const MAX_DEPTH = 3;
/** Of one search, the upper ones first. */
const MAX_FOLDERS = 64;
/** Of one folder. MySQL has an entry for each schema and each binary log. */
const MAX_ENTRIES = 2_000;
/** Of one container. A server is among the first, and its children have its name. */
const MAX_PROCESSES = 64;

export async function contentOf(top: string): Promise<FolderContent> {
  const files = new Map<string, string>();
  const folders = [{ path: top, depth: 0 }];
  let isEmpty = true;
  // The list grows during the loop.
  for (const { path, depth } of folders) {
    for (const entry of await entriesOf(path)) {
      const kind = kindOfFile(entry.name);
      const mayDescend = depth < MAX_DEPTH && folders.length < MAX_FOLDERS;
      if (kind !== undefined && !files.has(kind)) {
        files.set(kind, join(path, entry.name));
      }
      if (entry.isFolder && mayDescend) {
        folders.push({ path: join(path, entry.name), depth: depth + 1 });
      }
      // A placeholder such as .gitkeep is no data.
      isEmpty &&= entry.isFolder || entry.name.startsWith('.');
    }
  }
  return { files, isEmpty };
}

export async function identify(folder: string): Promise<FolderIdentity | undefined> {
  try {
    const found = await stat(folder);
    return found.isDirectory()
      ? { path: await realpath(folder), inode: `${found.dev}:${found.ino}` }
      : undefined;
  } catch {
    return undefined;
  }
}

export async function exists(file: string): Promise<boolean> {
  return (await lstat(file).catch(() => undefined)) !== undefined;
}

/** The kernel's name of a process counts, because servers rewrite their first argument. A script has its own name there. */
export async function serversAmong(pids: readonly number[]): Promise<ReadonlySet<string>> {
  const kinds = new Set<string>();
  for (const pid of pids.slice(0, MAX_PROCESSES)) {
    // The process may have ended.
    const read = (name: string) => readFile(`/proc/${pid}/${name}`, 'utf8').catch(() => '');
    const name = (await read('comm')).trim();
    const [, ...args] = (await read('cmdline')).split('\0');
    const kind = name === '' ? undefined : serverKind([name, ...args]);
    if (kind !== undefined) {
      kinds.add(kind);
    }
  }
  return kinds;
}

export function sightingsIn(dependencies: { readonly log: Logger }, root: string): Sightings {
  const path = join(root, 'databases.json');
  return new NoteFile(dependencies, { path, read: readSighting, kindOf: () => 'database' });
}

function readSighting(value: unknown): Sighting | undefined {
  const { kind, file, service, program } = (value ?? {}) as Partial<Sighting>;
  const hasTexts = [kind, file, service, program?.image].every((one) => typeof one === 'string');
  return hasTexts && Array.isArray(program?.words) ? (value as Sighting) : undefined;
}

async function entriesOf(folder: string): Promise<readonly { name: string; isFolder: boolean }[]> {
  const entries = [];
  try {
    for await (const entry of await opendir(folder)) {
      entries.push({ name: entry.name, isFolder: entry.isDirectory() });
      if (entries.length >= MAX_ENTRIES) {
        break;
      }
    }
  } catch {
    // A container has removed the folder, or the mount is a single file.
  }
  return entries;
}
