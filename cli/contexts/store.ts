// The user's contexts on disk: a file for each, and one that names the current context. Each is replaced in one step, so
// commands that run at the same time read whole files. It does not know what an address means.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { CliError, messageOf } from '../errors.ts';

/** Stands for the daemon of this machine, and has no file. */
export const DEFAULT_CONTEXT = 'default';
/** A cluster has seven managers at most, and each may have two addresses. */
export const MAX_ADDRESSES = 16;
/** Without capitals, because the file systems of macOS take them for the same letters. */
const NAME = /^[a-z0-9][a-z0-9_.-]{0,62}$/;
export const NAME_RULE = 'up to 63 small letters, digits, ".", "-" and "_", with a letter or digit first';
const SUFFIX = '.json';

export interface StoredContext {
  readonly Addresses: readonly string[];
  /** Absent until a manager has answered. */
  readonly ClusterID?: string | undefined;
  /** The address that answered last. It is asked first. */
  readonly Preferred?: string | undefined;
}

export function isContextName(name: string): boolean {
  return NAME.test(name);
}

export class ContextStore {
  private readonly folder: string;

  constructor(env: Readonly<Record<string, string | undefined>>) {
    const config = env['XDG_CONFIG_HOME'] ?? '';
    this.folder = join(isAbsolute(config) ? config : join(env['HOME'] || ownHome(), '.config'), 'skein');
  }

  names(): readonly string[] {
    return (unlessMissing(join(this.folder, 'contexts'), (path) => readdirSync(path)) ?? [])
      .filter((file) => file.endsWith(SUFFIX))
      .map((file) => file.slice(0, -SUFFIX.length))
      .filter(isContextName)
      .sort();
  }

  /** @throws CliError if it is missing or damaged */
  read(name: string): StoredContext {
    const text = isContextName(name) ? readText(this.pathOf(name)) : undefined;
    if (text === undefined) {
      throw noSuchContext(name);
    }
    const context = parseContext(text);
    if (context === undefined) {
      throw new CliError(
        `${this.pathOf(name)} is damaged: run \`skein context rm --force ${name}\`, and create the context again`,
      );
    }
    return context;
  }

  write(name: string, context: StoredContext): void {
    replaceFile(this.pathOf(name), `${JSON.stringify(context, undefined, 2)}\n`);
  }

  remove(name: string): void {
    replaceFile(this.pathOf(name), undefined);
  }

  current(): string {
    return readText(this.currentPath)?.trim() || DEFAULT_CONTEXT;
  }

  use(name: string): void {
    replaceFile(this.currentPath, name === DEFAULT_CONTEXT ? undefined : `${name}\n`);
  }

  private get currentPath(): string {
    return join(this.folder, 'current-context');
  }

  private pathOf(name: string): string {
    return join(this.folder, 'contexts', `${name}${SUFFIX}`);
  }
}

export function noSuchContext(name: string): CliError {
  return new CliError(
    isContextName(name)
      ? `there is no context ${name}: see \`skein context ls\`, or make it with \`skein context create ${name} ssh://USER@MANAGER\``
      : `there is no context ${JSON.stringify(name)}: see \`skein context ls\``,
  );
}

export function parseContext(text: string): StoredContext | undefined {
  try {
    const { Addresses, ClusterID, Preferred } = JSON.parse(text);
    const isSound =
      Array.isArray(Addresses) &&
      Addresses.length > 0 &&
      Addresses.length <= MAX_ADDRESSES &&
      [...Addresses, ClusterID ?? '', Preferred ?? ''].every((value) => typeof value === 'string');
    return isSound ? { Addresses, ClusterID: ClusterID ?? undefined, Preferred } : undefined;
  } catch {
    return undefined;
  }
}

/** A user of a container may have no home at all. */
function ownHome(): string {
  try {
    return homedir();
  } catch {
    return '/';
  }
}

function readText(path: string): string | undefined {
  return unlessMissing(path, () => readFileSync(path, 'utf8'));
}

function unlessMissing<T>(path: string, read: (path: string) => T): T | undefined {
  try {
    return read(path);
  } catch (cause) {
    const { code = '' } = cause as NodeJS.ErrnoException;
    // After `su` or `setpriv`, HOME may be the closed folder of another user.
    if (['ENOENT', 'ENOTDIR'].includes(code) || (code === 'EACCES' && !existsSync(path))) {
      return undefined;
    }
    throw new CliError(`cannot read ${path}: ${messageOf(cause)}`, { cause });
  }
}

/** @param text undefined removes the file */
function replaceFile(path: string, text: string | undefined): void {
  const draft = `${path}.${process.pid}.new`;
  try {
    if (text === undefined) {
      rmSync(path, { force: true });
      return;
    }
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    try {
      writeFileSync(draft, text, { mode: 0o600, flush: true });
      renameSync(draft, path);
    } finally {
      rmSync(draft, { force: true });
    }
  } catch (cause) {
    throw new CliError(`cannot write ${path}: ${messageOf(cause)}`, { cause });
  }
}
