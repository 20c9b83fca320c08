// The people of a shared page. Each is a grant, and the daemon gives each only the rights of that grant.
import type { OwnAccessJson } from '../../shared/api/access.ts';
import { ApiError, type Client } from '../client/client.ts';
import { CliError } from '../errors.ts';

export const MIN_PASSWORD_CHARACTERS = 12;

/** What a daemon before 1.2.0 gives every client. */
const ALL_RIGHTS: OwnAccessJson = { Name: '', Role: 'admin', Stacks: ['*'] };

/** @returns the passwords by the name of their grant. No error has a part of a password */
export function readUsers(text: string, file: string): ReadonlyMap<string, string> {
  const users = new Map<string, string>();
  for (const [at, line] of text.split(/\r?\n/).entries()) {
    if (line.trim() === '' || line.startsWith('#')) {
      continue;
    }
    const [, name, password = ''] = /^([\w.@-]+):(.*)$/s.exec(line) ?? [];
    if (name === undefined || password.length < MIN_PASSWORD_CHARACTERS) {
      throw new CliError(
        `line ${at + 1} of ${file} must be GRANT:PASSWORD, with a password of at least ${MIN_PASSWORD_CHARACTERS} characters`,
      );
    }
    if (users.has(name)) {
      throw new CliError(`line ${at + 1} of ${file} repeats a grant: keep one of its lines`);
    }
    users.set(name, password);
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
