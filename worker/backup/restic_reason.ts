// Turns what restic has printed into an error with a code. restic 0.14 has one exit code for all failures, so this is the
// one place that reads its words. Pure.
import type { SkeinError } from '../../shared/errors.ts';
import { backupFailed, repositoryClosed, repositoryLocked } from './errors.ts';

const SHOWN_LINES = 4;
/** restic 0.17 and later retry a wrong login, certificate or bucket for a quarter of an hour. */
const MAX_RETRIES = 3;
const RETRY = / returned error, retrying after [\d.a-zµ]+/;
/** Work that a healthy target does at the first try, or never. */
const HOPELESS = /^(?:\w+\(<config\/|Remove\(<snapshot\/)/;
/** As Go and ssh say it. */
const UNREACHABLE = /\bdial tcp\b|ssh: (?:connect to host|Could not resolve)/;
const KEPT_SNAPSHOT = /^unable to remove snapshot/;

export function isRetry(line: string): boolean {
  return RETRY.test(line);
}

/** True if restic would only go on retrying, or has given up a removal. Its exit code may then be 0. */
export function isHopeless(lines: readonly string[]): boolean {
  const retries = lines.filter((line) => isRetry(line) && HOPELESS.test(line));
  return retries.length >= MAX_RETRIES || lines.some((line) => KEPT_SNAPSHOT.test(line));
}

/** Its last different lines, in one. Empty if it has said nothing. */
export function reasonOf(lines: readonly string[]): string {
  const all = lines.map((line) => plainText(line).replace(RETRY, '').trim()).filter((line) => line !== '');
  const parts = [...new Set(all.flatMap((line) => line.split(/\s*\n\s*/)))];
  return [...new Set([...parts.filter(isLockLine), ...parts.slice(-SHOWN_LINES)])].join(' ');
}

/** @param lines its standard error, without secrets */
export function resticFailure(lines: readonly string[]): SkeinError {
  const message = `restic: ${reasonOf(lines) || 'it was killed'}`;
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
