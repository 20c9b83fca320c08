// Fetches what ADD and remote contexts name: files from the web, and git repositories.
import { createHash } from 'node:crypto';
import { utimes } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { unescape as percentDecoded } from 'node:querystring';
import { Readable, Transform } from 'node:stream';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import { pipeToFile } from '../../shared/pipe_to_file.ts';
import { checkOut, type GitOptions, withoutPasswords } from '../../shared/file_tree/git_checkout.ts';

/** More than any archive that people add. */
const DOWNLOAD_MAX_BYTES = 16 * 1024 ** 3;
const DOWNLOAD_TIMEOUT_MS = 30 * 60_000;

/**
 * Loads a file into the directory, named as in the address.
 * @returns its name and digest
 * @throws SkeinError `download-failed`
 */
export async function download(
  clock: Clock,
  address: string,
  directory: string,
  signal: AbortSignal,
): Promise<{ readonly name: string; readonly digest: string }> {
  const name = fileName(address);
  const hash = createHash('sha256');
  let size = 0;
  const count = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      hash.update(chunk);
      size += chunk.length;
      done(
        size > DOWNLOAD_MAX_BYTES ? new Error(`it has more than ${DOWNLOAD_MAX_BYTES} bytes`) : null,
        chunk,
      );
    },
  });
  try {
    await withTimeLimit({ clock, limitMs: DOWNLOAD_TIMEOUT_MS, signal }, async (ending) => {
      const answer = await get(new URL(address), ending);
      if (!answer.ok || answer.body === null) {
        throw new Error(`the server answered ${answer.status}`);
      }
      const body = Readable.fromWeb(answer.body as Parameters<typeof Readable.fromWeb>[0]);
      await pipeToFile([body, count], join(directory, name), { mode: 0o600, signal: ending });
      const modified = (Date.parse(answer.headers.get('last-modified') ?? '') || 0) / 1000;
      await utimes(join(directory, name), modified, modified);
    });
  } catch (error) {
    signal.throwIfAborted();
    const reason =
      error instanceof Error ? (error.cause instanceof Error ? error.cause.message : error.message) : '';
    throw new SkeinError(
      'unavailable',
      'download-failed',
      withoutPasswords(`cannot load ${address}: ${reason}`),
    );
  }
  return { name, digest: `sha256:${hash.digest('hex')}` };
}

/** A Dockerfile must not get at the files, SSH keys and git logins of this node's root. @throws SkeinError `git-failed` */
export function fetchRepository(address: string, directory: string, options: Omit<GitOptions, 'env'>) {
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => /^PATH$|_proxy$/i.test(name))),
    HOME: '/nonexistent',
    GIT_CONFIG_NOSYSTEM: '1',
    GIT_TERMINAL_PROMPT: '0',
    GIT_ALLOW_PROTOCOL: 'http:https:git',
  };
  return checkOut(address, directory, { ...options, env });
}

function fileName(address: string): string {
  const path = URL.canParse(address) ? percentDecoded(new URL(address).pathname) : '';
  return posix.basename(posix.resolve('/', path)) || '__unnamed__';
}

/** fetch takes a password only as a header. */
function get({ username, password, origin, pathname, search }: URL, signal: AbortSignal): Promise<Response> {
  const login = Buffer.from(percentDecoded(`${username}:${password}`)).toString('base64');
  const headers = {
    'accept-encoding': 'identity',
    ...(username !== '' && { authorization: `Basic ${login}` }),
  };
  return fetch(origin + pathname + search, { signal, headers });
}
