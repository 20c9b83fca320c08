// Reads a file of `USER:PASSWORD`, as people save it. No problem and no doubt quotes the file. Pure.
import { typedLines } from './typed_text.ts';

/** The proxy takes 32 KiB of headers, and a client encodes the line into a third more. */
const MAX_LINE_LENGTH = 1_024;
/** Nobody reads more. */
const MAX_DOUBTS = 10;

/** The forms that htpasswd, mkpasswd and `caddy hash-password` write. A compose file doubles the dollars. */
const HASH = /^(?:\$\$?(?:apr1|2[abxy]?|[156y]|argon2(?:id?|d))\$|\{S?SHA\d*\})/;

/** A person may have chosen such a password, so it counts as it is written. */
const DOUBTS: readonly (readonly [RegExp, string])[] = [
  // The 64 bits of DES leave only 16 values for the last character.
  [/^[./\dA-Za-z]{12}[.26AEIMQUYcgkosw]$/, 'looks like a hash of `htpasswd -d`'],
  [/^(?:\$\$?[\w,=-]+\$.*\$.{16}|\{[A-Z][\w-]+\}.|(?:.+:)?[\da-f]{32}$)/, 'looks like a hash'],
  [/^["'“„‘].*["'”“’]$/, 'has quotes'],
  [/\s#/, 'has a # that looks like a comment'],
  [/, ?[\w.@-]+:./, 'looks like several users, each of whom needs a line'],
];

export interface User {
  readonly line: number;
  /** Without blanks around it. */
  readonly name: string;
  readonly password: string;
  /** The line with its blanks. Its password may be in use, so it is a login too. */
  readonly written: string;
}

export type UserFile =
  | { readonly users: readonly User[]; readonly problem?: undefined }
  | { readonly users?: undefined; readonly line: number; readonly problem: string };

/** Empty lines and those that begin with # do not count. A problem continues a sentence about its line. */
export function readUserFile(text: string): UserFile {
  const users: User[] = [];
  for (const [at, written] of typedLines(text).entries()) {
    if (/^\s*(?:#|$)/.test(written)) {
      continue;
    }
    const [, name = '', password = ''] = /^([^:]*):(.*)$/s.exec(written) ?? [];
    const user = { line: at + 1, name: name.trim(), password: password.trim(), written };
    if (user.name === '' || user.password === '') {
      return { line: user.line, problem: 'lacks the user or the password: write USER:PASSWORD' };
    }
    users.push(user);
  }
  return { users };
}

/** Why the line is no login for HTTP. */
export function loginProblem({ name, password, written }: User): string | undefined {
  if (HASH.test(written.slice(written.indexOf(':') + 1))) {
    return 'has a hashed password, as htpasswd writes it: write USER:PASSWORD with the password itself';
  }
  return written.length > MAX_LINE_LENGTH || /\p{Cc}/u.test(name + password)
    ? `has a control character, or more than ${MAX_LINE_LENGTH} characters`
    : undefined;
}

/** The lines whose users will probably be locked out. */
export function doubtsAbout(users: readonly User[]): readonly string[] {
  const doubts: string[] = [];
  for (const { line, name, password } of users) {
    const ofPassword = HASH.test(password)
      ? 'looks like a hash'
      : DOUBTS.find(([form]) => form.test(password))?.[1];
    const doubt = /^["'“„‘]/.test(name) ? 'has quotes' : ofPassword;
    if (doubt !== undefined) {
      doubts.push(
        `line ${line} ${doubt}, but its user must type it as it stands: write USER:PASSWORD with the password itself`,
      );
    }
  }
  return doubts.slice(0, MAX_DOUBTS);
}
