// skein ui: serves the web page of the cluster until Ctrl-C.
import { pathToFileURL } from 'node:url';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { OwnAccessJson } from '../../shared/api/access.ts';
import { ApiError, type Client } from '../client/client.ts';
import type { Endpoint } from '../client/host.ts';
import { defineCommand } from '../command.ts';
import type { Output } from '../context.ts';
import { CliError, EXIT_INTERRUPTED, messageOf, UsageError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { oneLine } from '../format/controls.ts';
import { readTextFile } from '../opts/text_file.ts';
import { readAssets } from './assets.ts';
import { PageServer, type PageServerOptions } from './server.ts';
import { Sessions } from './sessions.ts';
import { DEFAULT_LISTEN, planSite } from './site.ts';
import { MIN_PASSWORD_CHARACTERS, readUsers, Users } from './users.ts';

export const command = defineCommand({
  usage: 'ui [OPTIONS]',
  summary: 'Show the cluster in a browser',
  examples: [
    ['ui', 'print a link to the page, on a manager'],
    ['ui --read-only --listen 8000', 'without actions and shells, on another port'],
  ],
  flags: {
    cert: text('Serve https with this certificate file'),
    key: text('Key file of the certificate'),
    listen: text(`[ADDRESS:]PORT to listen on (default ${DEFAULT_LISTEN})`),
    'password-file': text('Ask for the password in this file instead of printing a one-time link'),
    'read-only': toggle('Refuse actions and shells'),
    url: text('Address that people open, such as https://ops.example.com/skein/'),
    'users-file': text('Let the grants in this file sign in, each with its role. Lines are GRANT:PASSWORD'),
  },
  args: { min: 0, max: 0 },
  async run({ api, stdout, stderr, now, interrupt }, { flags }) {
    const tls = await readTls(flags.cert, flags.key);
    const passwords = await readPasswords(flags['password-file'], flags['users-file'], stderr);
    const listen = flags.listen ?? DEFAULT_LISTEN;
    const site = planSite({
      listen,
      url: flags.url,
      hasTls: tls !== undefined,
      hasPassword: passwords.size > 0,
    });
    await requireOverview(api);
    const users = new Users({ api });
    const own = await users.accessOf('');
    if (flags['users-file'] !== undefined) {
      await requireRoles(api, own);
    }
    const assets = await readAssets(pathToFileURL(`${import.meta.dirname}/../../ui/`));
    const onToken = (token: string) =>
      stdout.write(`\nA browser signed in. For another one:\n\n  ${address}#token=${token}\n`);
    const sessions = new Sessions({ now, onToken }, { passwords });
    const command = commandFor(api.endpoint);
    const onAction = (browser: string, action: string) =>
      stderr.write(`${new Date(now()).toISOString()} ${browser} ${oneLine(action)}\n`);
    const server = new PageServer(
      { users, sessions, assets, onAction },
      { site, tls, isReadOnly: flags['read-only'], command },
    );
    const port = await server.start().catch((cause: NodeJS.ErrnoException) => {
      const reason =
        cause.code === 'EADDRINUSE' ? 'the port is in use. Choose another with --listen' : cause.message;
      throw new CliError(`cannot listen on ${listen}: ${reason}`, { cause });
    });
    const address: string = site.url?.href ?? `${site.scheme}://${site.host}:${port}/`;
    stdout.write(
      sessions.token === undefined
        ? `The page is at ${address} until Ctrl-C.\n`
        : `Open this link. It signs one browser in. Ctrl-C ends the page.\n\n  ${address}#token=${sessions.token}\n`,
    );
    await once(interrupt.signal(), 'abort');
    server.stop();
    return EXIT_INTERRUPTED;
  },
});

/** The start of a command that reaches the same cluster. */
function commandFor(endpoint: Endpoint): string {
  if (endpoint.kind === 'context') {
    return `skein --context ${endpoint.name}`;
  }
  return endpoint.kind === 'unix' ? 'skein' : `skein -H ${endpoint.address}`;
}

/** So that a worker, or a daemon of a release before 1.0.0, is refused in the terminal. */
async function requireOverview(api: Client): Promise<void> {
  try {
    (await api.stream('GET', '/skein/overview')).destroy();
  } catch (error) {
    throw error instanceof ApiError && error.status === 404
      ? new CliError(`the daemon at ${api.endpoint.address} is too old for the web page: upgrade skein there`)
      : error;
  }
}

async function readTls(
  certFile: string | undefined,
  keyFile: string | undefined,
): Promise<PageServerOptions['tls']> {
  if (certFile === undefined && keyFile === undefined) {
    return undefined;
  }
  if (certFile === undefined || keyFile === undefined) {
    throw new UsageError('https needs both --cert and --key');
  }
  try {
    const tls = { cert: await readFile(certFile, 'utf8'), key: await readFile(keyFile, 'utf8') };
    if (!new X509Certificate(tls.cert).checkPrivateKey(createPrivateKey(tls.key))) {
      throw new Error('the key belongs to another certificate');
    }
    return tls;
  } catch (cause) {
    throw new CliError(`--cert and --key must be a certificate and its key in PEM: ${messageOf(cause)}`, {
      cause,
    });
  }
}

/** A daemon without roles would give every user all rights. */
async function requireRoles(api: Client, { Name, Role }: OwnAccessJson): Promise<void> {
  if (Role !== 'admin') {
    throw new CliError(`--users-file needs the role admin, and ${Name} has ${Role}`);
  }
  await api.get('/skein/access/self').catch((error: unknown) => {
    throw error instanceof ApiError && error.status === 404
      ? new CliError(`the daemon at ${api.endpoint.address} has no roles: upgrade skein there`)
      : error;
  });
}

async function readPasswords(
  passwordFile: string | undefined,
  usersFile: string | undefined,
  stderr: Output,
): Promise<ReadonlyMap<string, string>> {
  if (passwordFile !== undefined && usersFile !== undefined) {
    throw new UsageError('give --password-file or --users-file, not both');
  }
  if (usersFile !== undefined) {
    return readUsers(await readTextFile(usersFile, 'file of users'), usersFile, (text) =>
      stderr.write(`Warning: ${text}\n`),
    );
  }
  return new Map(passwordFile === undefined ? [] : [['', await readPassword(passwordFile)]]);
}

async function readPassword(file: string): Promise<string> {
  const [password = ''] = (await readTextFile(file, 'password file')).split('\n');
  if (password.length < MIN_PASSWORD_CHARACTERS) {
    throw new CliError(
      `the first line of ${file} must be a password of at least ${MIN_PASSWORD_CHARACTERS} characters`,
    );
  }
  return password;
}
