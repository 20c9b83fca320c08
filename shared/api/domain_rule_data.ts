// Reads the secret of a login, and the config of a page. No problem quotes the content. Pure.

export const MAX_USERS = 1_000;
/** The proxy takes 32 KiB of headers, and a client encodes the line into a third more. */
const MAX_LINE_LENGTH = 1_024;
/** The proxy sends a page from one buffer, together with its headers. */
export const MAX_PAGE_BYTES = 32_768;

/** The forms that htpasswd, mkpasswd and `caddy hash-password` write. A compose file doubles the dollars. */
const HASH = /^(?:\$\$?(?:apr1|2[abxy]?|[156y]|argon2(?:id?|d))\$|\{S?SHA\d*\})/;

export type DataReading<Content> =
  | { readonly content: Content; readonly problem?: undefined }
  | { readonly content?: undefined; readonly problem: string };

/** Each line `USER:PASSWORD`. Empty lines and those that begin with # do not count. */
export function readUsers(data: Uint8Array): DataReading<readonly string[]> {
  const text = textOf(data);
  if (text === undefined) {
    return { problem: 'it is no text in UTF-8' };
  }
  const users = new Set<string>();
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (line.trim() === '' || line.startsWith('#')) {
      continue;
    }
    const problem = lineProblem(line);
    if (problem !== undefined) {
      return { problem: `line ${index + 1} ${problem}` };
    }
    users.add(line);
  }
  return users.size === 0 || users.size > MAX_USERS
    ? { problem: `it must have 1 to ${MAX_USERS} lines USER:PASSWORD` }
    : { content: [...users] };
}

function lineProblem(line: string): string | undefined {
  const colon = line.indexOf(':');
  if (colon < 1 || colon === line.length - 1) {
    return 'lacks the user or the password: write USER:PASSWORD';
  }
  if (HASH.test(line.slice(colon + 1))) {
    return 'has a hashed password, as htpasswd writes it: write USER:PASSWORD with the password itself';
  }
  if (line.length > MAX_LINE_LENGTH || /\p{Cc}/u.test(line)) {
    return `has a control character, or more than ${MAX_LINE_LENGTH} characters`;
  }
  return line === line.trim() ? undefined : 'begins or ends with a space, which nobody would type: remove it';
}

export function readPage(data: Uint8Array): DataReading<string> {
  if (data.length > MAX_PAGE_BYTES) {
    return {
      problem: `it has ${data.length} bytes, and a page may have ${MAX_PAGE_BYTES}: load images and fonts from elsewhere`,
    };
  }
  const content = textOf(data);
  return content === undefined || content.includes('\0')
    ? { problem: 'it is no text in UTF-8' }
    : { content };
}

function textOf(data: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(data);
  } catch {
    return undefined;
  }
}
