// The user's contexts on disk: a file for each, and one that names the current context. Each is replaced in one step, so
// commands that run at the same time read whole files. It does not know what an address means.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { readTypedText } from '../../shared/formats/typed_text.ts';
import { CliError, messageOf } from '../errors.ts';

/** Stands for the daemon of this machine, and has no file. */
export const DEFAULT_CONTEXT = 'default';
/** A cluster has seven managers at most, and each may have two addresses. */
export const MAX_ADDRESSES = 16;
/** Without capitals, because the file systems of macOS take them for the same letters. */
const NAME = /^[a-z0-9][a-z0-9_.-]{0,62}$/;
export const NAME_RULE = 'up to 63 small letters, digits, ".", "-" and "_", with a letter or digit first';
const SUFFIX = '.json';
const FIELDS = ['Addresses', 'ClusterID', 'Preferred'];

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
    if (typeof context === 'string') {
      throw new CliError(
        `${this.pathOf(name)} is damaged: ${context}. Mend it, or run \`skein context rm --force ${name}\`, and create the context again`,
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

  /** When sshd last refused a login that could ask nobody, epoch ms. 0 if it never has. */
  refusedAt(name: string): number {
    const [context, time] = (readText(this.refusalPath) ?? '').split(' ');
    return context === name ? Number(time) : 0;
  }

  noteRefusal(name: string, now: number): void {
    replaceFile(this.refusalPath, `${name} ${now}\n`);
  }

  private get refusalPath(): string {
    return join(this.folder, 'refused-login');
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

/** @returns the context, or what is wrong with the text */
export function parseContext(text: string): StoredContext | string {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    return `it is no JSON (${messageOf(error).replace(/[\s\p{Cc}]+/gu, ' ')})`;
  }
  const fields: Readonly<Record<string, unknown>> = { ...Object(json) };
  // Other fields may be of a later release. But without its ClusterID, a context would accept any cluster.
  for (const key of Object.keys(fields)) {
    const meant = FIELDS.find((field) => field.toLowerCase() === key.toLowerCase().replace(/[\s_-]/g, ''));
    if (meant !== undefined && meant !== key) {
      return `the field ${JSON.stringify(key)} must be spelled ${meant}`;
    }
  }
  const isText = (value: unknown) => typeof value === 'string';
  const { Addresses } = fields;
  const ClusterID = fields['ClusterID'] ?? undefined;
  const Preferred = fields['Preferred'] ?? undefined;
  if (
    !Array.isArray(Addresses) ||
    !Addresses.every(isText) ||
    Addresses.length === 0 ||
    Addresses.length > MAX_ADDRESSES
  ) {
    return `Addresses must be a list of 1 to ${MAX_ADDRESSES} texts`;
  }
  if ((ClusterID !== undefined && !isText(ClusterID)) || (Preferred !== undefined && !isText(Preferred))) {
    return 'ClusterID and Preferred must be texts';
  }
  return { Addresses, ClusterID, Preferred };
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
  return unlessMissing(path, () => readTypedText(readFileSync(path)));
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
