// The folder with the kept log of one task. `task.json` names the task. A file arrives as a hard link, `3.from0.raw`, and is
// then compressed to `3.FIRST-LAST.gz`, with the times of its lines in epoch ms. The number is the file's sequence in the
// container's log. So a step that is repeated after a crash finds its own result, and doubles no line.
import {
  copyFile,
  link,
  mkdir,
  open,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '../../shared/durable_file.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import type { LeavingFile } from '../runtime/logs/log_segments.ts';
import { labelText, parseLabel, type TaskLabel } from './task_label.ts';

const LABEL_FILE = 'task.json';
const UNFINISHED = 'next';
const LINKED = /^(-?\d{1,15})\.from(\d{1,15})\.raw(\.gz)?$/;
const PACKED = /^(-?\d{1,15})\.(\d{1,15})-(\d{1,15})\.gz$/;
/** A file takes whole blocks of the disk. */
const BLOCK_BYTES = 4096;

export interface TimeSpan {
  /** Epoch ms. */
  readonly firstAt: number;
  readonly lastAt: number;
}

/** Until it is packed, `firstAt` is 0 and `lastAt` is the time of the last write. */
export interface KeptFile extends TimeSpan {
  readonly name: string;
  readonly sequence: number;
  /** The user's limit for the log hides the bytes before this. */
  readonly from: number;
  readonly isCompressed: boolean;
  readonly isPacked: boolean;
  /** Room on the disk. */
  readonly bytes: number;
}

export interface KeptTask {
  readonly label: TaskLabel | undefined;
  /** The oldest first. */
  readonly files: readonly KeptFile[];
}

/** Links the files, and then writes the label. It copies no data and waits for no disk. */
export async function addFiles(
  folder: string,
  files: readonly LeavingFile[],
  label: TaskLabel | undefined,
): Promise<void> {
  const unfinished = join(folder, UNFINISHED);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const { path, sequence, from, isCompressed } of files) {
    const target = join(folder, `${sequence}.from${from}.raw${isCompressed ? '.gz' : ''}`);
    try {
      await link(path, target);
    } catch (error) {
      if (hasErrno(error, 'EXDEV')) {
        // The operator has mounted another disk here.
        await copyFile(path, unfinished);
        await rename(unfinished, target);
      } else if (!hasErrno(error, 'EEXIST')) {
        throw error;
      }
    }
  }
  if (label !== undefined) {
    await writeFile(unfinished, labelText(label), { mode: 0o600 });
    await rename(unfinished, join(folder, LABEL_FILE));
  }
}

/** Puts the compressed form of a linked file beside it. `readFolder` then removes the link. */
export async function addPacked(
  folder: string,
  packed: string,
  { sequence, firstAt, lastAt }: TimeSpan & { readonly sequence: number },
): Promise<void> {
  await rename(packed, join(folder, `${sequence}.${firstAt}-${lastAt}.gz`));
}

/** Makes the label and the names of the files outlast a power cut. */
export async function syncFolder(folder: string): Promise<void> {
  await syncFile(join(folder, LABEL_FILE)).catch(ignoreMissing);
  await syncDirectory(folder).catch(ignoreMissing);
}

export async function syncFile(path: string): Promise<void> {
  const handle = await open(path);
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/**
 * Also removes a link whose packed form is there.
 * @param known files that need not be looked at again
 */
export async function readFolder(folder: string, known: readonly KeptFile[]): Promise<KeptTask> {
  const byName = new Map(known.map((file) => [file.name, file]));
  const found: KeptFile[] = [];
  for (const name of (await readdir(folder).catch(ignoreMissing)) ?? []) {
    const file = byName.get(name) ?? (await describe(folder, name));
    if (file !== undefined) {
      found.push(file);
    }
  }
  const files: KeptFile[] = [];
  for (const file of found.sort(
    (a, b) => a.sequence - b.sequence || Number(b.isPacked) - Number(a.isPacked),
  )) {
    if (file.sequence === files.at(-1)?.sequence) {
      await rm(join(folder, file.name), { force: true });
    } else {
      files.push(file);
    }
  }
  const text = await readFile(join(folder, LABEL_FILE), 'utf8').catch(ignoreMissing);
  return { label: parseLabel(text ?? ''), files };
}

async function describe(folder: string, name: string): Promise<KeptFile | undefined> {
  const linked = LINKED.exec(name);
  const packed = PACKED.exec(name);
  const sequence = (linked ?? packed)?.[1];
  if (sequence === undefined) {
    return undefined;
  }
  const { size, mtimeMs } = await stat(join(folder, name));
  return {
    name,
    sequence: Number(sequence),
    from: Number(linked?.[2] ?? 0),
    isCompressed: name.endsWith('.gz'),
    isPacked: packed !== null,
    firstAt: Number(packed?.[2] ?? 0),
    lastAt: Number(packed?.[3] ?? Math.ceil(mtimeMs)),
    bytes: Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES,
  };
}

export function ignoreMissing(error: unknown): undefined {
  if (!hasErrno(error, 'ENOENT', 'ENOTDIR')) {
    throw error;
  }
  return undefined;
}
