// A login on one server by the system's ssh: it runs scripts there as root, and reaches skeind's API. All of that shares one
// connection, so ssh asks for a password once. Secrets travel on standard input only.
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { Client } from '../client/client.ts';
import { DEFAULT_HOST } from '../client/host.ts';
import { destinationArguments, type SshTarget } from '../client/ssh.ts';
import type { Context } from '../context.ts';
import { CliError, messageOf } from '../errors.ts';
import { readHidden } from '../hidden_input.ts';
import { greetingText, refusalText } from './login_refusal.ts';

/** Enough to send the package over a slow line, and for apt to wait for its lock. */
const SCRIPT_LIMIT_MS = 3_600_000;
/** Characters that are kept of a script's output and of its errors. */
const OUTPUT_MAX = 1_000_000;
const SAID_MAX = 4_000;
/** An idle connection ends after this, also if the command was killed. */
const IDLE_SECONDS = 300;
/** As cloud-init sets it up. */
const EXIT_ROOT_REFUSED = 142;
const SYSTEM_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

const WHO_AM_I = `
if [ "$(id -u)" = 0 ]; then way=root
elif ! command -v sudo >/dev/null; then way=none
elif sudo -k -n true 2>/dev/null; then way=sudo
else way=password
fi
echo "login $way $SSH_CONNECTION"`;

export interface LoginOptions {
  /** The host as the user wrote it. */
  readonly name: string;
  readonly target: SshTarget;
  readonly controlSocket: string;
  readonly configFile: string | undefined;
}

export class Login {
  readonly name: string;
  /** The server's own address of this connection. */
  sshAddress = '';
  private readonly context: Context;
  private readonly options: LoginOptions;
  private sudo: readonly string[] = [];
  private password: string | undefined;
  private client: Client | undefined;

  constructor(context: Context, options: LoginOptions) {
    this.name = options.name;
    this.context = context;
    this.options = options;
  }

  /** Connects, and finds the way to root. On a terminal it may ask questions. */
  async start(): Promise<void> {
    const answer = await this.run(WHO_AM_I).catch((error: unknown) => {
      throw new CliError(refusalText(messageOf(error), this.options), { cause: error });
    });
    const [, way, , , address = ''] =
      /login (?:root|none|sudo|password)\b.*/.exec(answer)?.[0].split(' ') ?? [];
    if (way === undefined) {
      // Older cloud images refuse root with exit code 0.
      throw new CliError(
        refusalText(answer.slice(-SAID_MAX).trim() || 'the login runs no commands', this.options),
      );
    }
    // Only a first login may have something to say, such as that it made the home folder.
    const greeting = answer.startsWith('login ') ? '' : await this.run('true');
    if (greeting !== '') {
      throw new CliError(greetingText(greeting));
    }
    this.sshAddress = address;
    if (way === 'sudo') {
      this.sudo = ['sudo', '-n'];
    } else if (way === 'password' && this.context.stdin.isTTY === true) {
      this.password = await readHidden(this.context, `Password for sudo on ${this.name}: `);
      // With -k sudo always reads the password, so no script gets it as its input.
      this.sudo = ['sudo', '-k', '-S', '-p', ''];
      await this.run('true');
    } else if (way !== 'root') {
      throw new CliError(
        way === 'password'
          ? 'sudo wants a password: run this on a terminal, or log in as root'
          : 'this user is not root, and there is no sudo: log in as root',
      );
    }
  }

  async stop(): Promise<void> {
    // This fails if there is no connection.
    await outputOf(this.ssh(['-O', 'exit'], [])).catch(() => undefined);
  }

  get api(): Client {
    this.client ??= new Client({
      kind: 'ssh',
      address: `ssh://${this.name}`,
      target: this.options.target,
      dial: () => this.begin('exec skein --host "$1" system dial-stdio', [DEFAULT_HOST]),
    });
    return this.client;
  }

  /** @returns the script's output. @throws CliError with what ssh or the script said */
  run(script: string, args: readonly string[] = [], input?: Readable): Promise<string> {
    const child = this.begin(script, args);
    if (input === undefined) {
      child.stdin.end();
    } else {
      input.once('error', () => child.stdin.end()).pipe(child.stdin);
    }
    return outputOf(child).finally(() => input?.destroy());
  }

  /** Starts a script and leaves its input open. */
  begin(script: string, args: readonly string[]): ChildProcessWithoutNullStreams {
    const words = [...this.sudo, 'sh', '-c', `export PATH=${SYSTEM_PATH} LC_ALL=C; ${script}`, 'sh', ...args];
    const child = this.ssh([], words.map(quoted));
    // When ssh ends early, its own words are the reason.
    child.stdin.on('error', () => undefined);
    if (this.password !== undefined) {
      child.stdin.write(`${this.password}\n`);
    }
    return child;
  }

  private ssh(flags: readonly string[], command: readonly string[]): ChildProcessWithoutNullStreams {
    const { target, controlSocket, configFile } = this.options;
    const mayAsk = this.context.stdin.isTTY === true;
    const settings = [
      `StrictHostKeyChecking=${mayAsk ? 'ask' : 'yes'}`,
      `BatchMode=${mayAsk ? 'no' : 'yes'}`,
      'ControlMaster=auto',
      `ControlPersist=${IDLE_SECONDS}`,
      'ServerAliveInterval=15',
      'ForwardAgent=no',
    ];
    const args = [
      ...(configFile === undefined ? [] : ['-F', configFile]),
      ...settings.flatMap((setting) => ['-o', setting]),
      '-S',
      controlSocket,
      ...flags,
      ...destinationArguments(target),
      ...command,
    ];
    return spawn('ssh', args, { env: this.context.env });
  }
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Waits for the end of ssh. @throws CliError unless it succeeds */
export function outputOf(child: ChildProcessWithoutNullStreams): Promise<string> {
  let output = '';
  let said = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output = (output + text).slice(-OUTPUT_MAX);
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    said = (said + text.replaceAll('\r', '')).slice(-SAID_MAX);
  });
  const timer = setTimeout(() => {
    said = `a step did not end within ${SCRIPT_LIMIT_MS / 60_000} minutes`;
    child.kill();
    child.stdout.destroy();
    child.stderr.destroy();
  }, SCRIPT_LIMIT_MS);
  return new Promise<string>((resolve, reject) => {
    child.once('error', (error) => reject(new CliError(`cannot run ssh: ${error.message}`)));
    child.once('close', (code, signal) => {
      if (code === 0) {
        resolve(output);
        return;
      }
      // A cloud image that refuses root names the right user on standard output.
      const words = code === EXIT_ROOT_REFUSED ? output.slice(-SAID_MAX) : said;
      reject(new CliError(words.trim() || `ssh ended with ${code ?? signal}`));
    });
  }).finally(() => clearTimeout(timer));
}
