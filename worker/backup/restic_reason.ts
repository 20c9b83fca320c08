// Turns what restic has printed into an error with a code. restic 0.14 has one exit code for all failures, so this is the
// one place that reads its words. Pure.
import type { SkeinError } from '../../shared/errors.ts';
import { backupFailed, repositoryClosed, repositoryLocked } from './errors.ts';

const SHOWN_LINES = 4;
/** Of a long line. Its cause stands at the end, behind paths and ids. */
const SHOWN = { beginning: 80, end: 220 };
const PREFIX = 'restic: ';
/** restic 0.17 and later retry a wrong login, certificate or bucket for a quarter of an hour. */
const MAX_RETRIES = 3;
const RETRY = / returned error, retrying after [\d.a-zµ]+/;
/** Work that a healthy target does at the first try, or never. */
const HOPELESS = /^(?:\w+\(<config\/|Remove\(<(?:snapshot|index)\/)/;
/** As Go and ssh say it. */
const UNREACHABLE = /\bdial tcp\b|ssh: (?:connect to host|Could not resolve)/;
const KEPT_SNAPSHOT = /^unable to remove snapshot/;
/** In Go's stack traces, each such line follows the name of its function. */
const SOURCE_LINE = /^\t\S+\.(?:go|s):\d+/;

/** What restic says of a repository that has lost something. The first match counts. */
const DAMAGES = [
  [
    'corrupt',
    /Pack ID does not match, want (\w{64})|^pack (\w{64}) contains \d+ errors.*(?:verification failed|unexpected pack id)/,
  ],
  ['corrupt', /<(snapshot)\/(\w+)>\)?: invalid data returned/],
  ['index', /^pack \w+: (?:does not exist|unexpected file size)|<index\/\w+>\)?: invalid data returned/],
  ['unreadable', /ciphertext verification failed/],
  ['lost', /\bnot found in (?:the )?(?:index|repository)|blob <\w+\/\w+> not found/],
] as const;

export interface Damage {
  /**
   * `index`: the index is wrong, or names a file that is gone. `corrupt`: the content of `file` has changed.
   * `unreadable`: the same, of a file that restic does not name. `lost`: a snapshot needs data that the index lacks.
   */
  readonly kind: (typeof DAMAGES)[number][0];
  /** Its path in the repository, or the beginning of that. */
  readonly file?: string;
  readonly text: string;
}

/** Undefined for all else, such as a server that does not answer. */
export function damageIn(line: string): Damage | undefined {
  for (const [kind, pattern] of DAMAGES) {
    const [match, first, second] = pattern.exec(line) ?? [];
    if (match !== undefined) {
      const pack = first ?? second ?? '';
      const file = first === 'snapshot' ? `snapshots/${second}` : `data/${pack.slice(0, 2)}/${pack}`;
      return { kind, text: shortLine(line), ...(kind === 'corrupt' && { file }) };
    }
  }
  return undefined;
}

export function isFailedRead(line: string): boolean {
  return isRetry(line) || UNREACHABLE.test(line) || /^Load\(<.* failed: /.test(line);
}

/** A node tells the leader only the words of its error. */
export function isResticFailure(message: string): boolean {
  return message.startsWith(PREFIX);
}

export function isRetry(line: string): boolean {
  return RETRY.test(line);
}

/** Another restic has ended, and removed its lock. restic 0.14 tries to read that file for most of a minute. */
export function isVanishedLock(line: string): boolean {
  return isRetry(line) && line.startsWith('Load(<lock/');
}

/** True if restic would only go on retrying, or has given up a removal. Its exit code may then be 0. */
export function isHopeless(lines: readonly string[]): boolean {
  const retries = lines.filter((line) => isRetry(line) && HOPELESS.test(line));
  return retries.length >= MAX_RETRIES || lines.some((line) => KEPT_SNAPSHOT.test(line));
}

/** Adds a line to what restic has said. restic 0.14 prints a stack trace behind some errors, which would hide them. */
export function withLine(said: readonly string[], line: string): readonly string[] {
  return SOURCE_LINE.test(line) ? said.slice(0, -1) : [...said, line];
}

/** Its last different lines, in one. Empty if it has said nothing. */
export function reasonOf(lines: readonly string[]): string {
  const all = lines.map((line) => plainText(line).replace(RETRY, '').trim()).filter((line) => line !== '');
  const parts = [...new Set(all.flatMap((line) => line.split(/\s*\n\s*/)))];
  // A failed restore has a line for each file, and they all end with the same cause.
  const byCause = new Map(parts.map((line) => [line.split(': ').at(-1), line]));
  const last = [...byCause.values()].slice(-SHOWN_LINES).map(shortLine);
  return [...new Set([...parts.filter(isLockLine).slice(-1).map(shortLine), ...last])].join(' ');
}

function shortLine(line: string): string {
  const text = line.trim().replace(/\b([\da-f]{8})[\da-f]{56}\b/g, '$1');
  const isShort = text.length <= SHOWN.beginning + SHOWN.end;
  return isShort ? text : `${text.slice(0, SHOWN.beginning)}…${text.slice(-SHOWN.end)}`;
}

/** @param lines its standard error, without secrets */
export function resticFailure(lines: readonly string[]): SkeinError {
  const message = `${PREFIX}${reasonOf(lines) || 'it was killed'}`;
  if (lines.some(isLockLine)) {
    return repositoryLocked(message);
  }
  if (lines.some((line) => /^Remove\(<snapshot\/.*\b403\b/.test(line))) {
    return backupFailed(`${message}. If the server is append-only, run \`skein backup set --append-only\``);
  }
  if (lines.some((line) => UNREACHABLE.test(line))) {
    return backupFailed(
      `${message}. The server does not answer: check that it runs, and that this node reaches it`,
    );
  }
  const isClosed = lines.some((line) => /Is there a repository|^Stat\(<config\//.test(line));
  return isClosed ? repositoryClosed(message) : backupFailed(message);
}

function isLockLine(line: string): boolean {
  return line.includes('repository is already locked');
}

/** With `--json`, later versions print errors as JSON too. */
function plainText(line: string): string {
  try {
    const { message, error } = JSON.parse(line);
    const text: unknown = message ?? error?.message;
    return typeof text === 'string' ? text : line;
  } catch {
    return line;
  }
}
