// The people of a shared page. Each is a grant, and the daemon gives each only the rights of that grant.
import type { OwnAccessJson } from '../../shared/api/access.ts';
import { doubtsAbout, readUserFile } from '../../shared/formats/user_file.ts';
import { ApiError, type Client } from '../client/client.ts';
import { CliError } from '../errors.ts';

export const MIN_PASSWORD_CHARACTERS = 12;

/** What a daemon before 1.2.0 gives every client. */
const ALL_RIGHTS: OwnAccessJson = { Name: '', Role: 'admin', Stacks: ['*'] };

/** @returns the passwords by the name of their grant. No error or warning has a part of a password */
export function readUsers(
  text: string,
  file: string,
  warn: (text: string) => void,
): ReadonlyMap<string, string> {
  const malformed = (line: number) =>
    new CliError(
      `line ${line} of ${file} must be GRANT:PASSWORD, with a password of at least ${MIN_PASSWORD_CHARACTERS} characters`,
    );
  const read = readUserFile(text);
  if (read.users === undefined) {
    throw malformed(read.line);
  }
  const users = new Map<string, string>();
  for (const { line, name, written } of read.users) {
    // The page ignores blanks around a password, but they have always counted for its length.
    const password = written.slice(written.indexOf(':') + 1);
    if (!/^[\w.@-]+$/.test(name) || password.length < MIN_PASSWORD_CHARACTERS) {
      throw malformed(line);
    }
    if (users.has(name)) {
      throw new CliError(`line ${line} of ${file} repeats a grant: keep one of its lines`);
    }
    users.set(name, password);
  }
  for (const doubt of doubtsAbout(read.users)) {
    warn(`in ${file}, ${doubt}`);
  }
  if (users.size === 0) {
    throw new CliError(`${file} has no user: write a line GRANT:PASSWORD for each`);
  }
  return users;
}

/** The empty name stands for whoever runs `skein ui`. */
export class Users {
  private readonly clients: Map<string, Client>;
  private readonly known = new Map<string, OwnAccessJson>();
  private readonly api: Client;

  constructor({ api }: { readonly api: Client }) {
    this.api = api;
    this.clients = new Map([['', api]]);
  }

  clientOf(user: string): Client {
    const client = this.clients.get(user) ?? this.api.actingAs(user);
    this.clients.set(user, client);
    return client;
  }

  /** While the daemon is away, the last answer holds. @throws ApiError 403 if the grant has ended */
  async accessOf(user: string): Promise<OwnAccessJson> {
    const access = await this.clientOf(user)
      .get<OwnAccessJson>('/skein/access/self')
      .catch((error: unknown) => {
        const status = error instanceof ApiError ? error.status : 0;
        const usual = status === 404 && user === '' ? ALL_RIGHTS : this.known.get(user);
        if (status === 403 || usual === undefined) {
          throw error;
        }
        return usual;
      });
    this.known.set(user, access);
    return access;
  }
}
