// Lets all connections of a command to one host share one ssh login. Only the first pays for a handshake, and only it may
// make ssh ask a question.
import { type ChildProcessWithoutNullStreams, execFile, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, lstatSync, mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Environment } from './host.ts';
import { destinationArguments, type SshTarget, sshArguments } from './ssh.ts';

/** An unused login ends after this, also if the command was killed. */
const IDLE_SECONDS = 60;
/** ssh gives a silent host up after three of these. */
const ALIVE_SECONDS = 10;
/** These calls of ssh stay on this machine. */
const LOCAL_CALL_MS = 1_000;
/** macOS allows a socket's path 104 bytes, and ssh needs 17 of them for a draft. ssh would expand other signs. */
const USABLE_FOLDER = /^[\w/.+-]{1,52}$/;
const NAME_BYTES = 6;

export class SharedSsh {
  private mayAsk = false;
  private readonly target: SshTarget;
  private readonly env: Environment;
  private socket: string | undefined;

  constructor(target: SshTarget, env: Environment) {
    this.target = target;
    this.env = env;
  }

  /** A user who shares logins by ssh's own configuration keeps that, because it also lasts between commands. */
  async start(): Promise<void> {
    const settings = await new Promise<string>((resolve) => {
      const words = ['-G', ...destinationArguments(this.target)];
      execFile('ssh', words, { env: this.env, timeout: LOCAL_CALL_MS }, (_error, text) => resolve(text));
    });
    if (!/^controlpath (?!none$)/m.test(settings)) {
      const folder = privateFolder();
      this.socket = folder && join(folder, randomBytes(NAME_BYTES).toString('hex'));
    }
  }

  /** False: ssh fails where it would ask for a passphrase or about a host key. */
  allowQuestions(mayAsk: boolean): void {
    this.mayAsk = mayAsk;
  }

  dial(): ChildProcessWithoutNullStreams {
    const settings = [
      `ServerAliveInterval=${ALIVE_SECONDS}`,
      ...(this.mayAsk ? [] : ['BatchMode=yes']),
      ...(this.socket === undefined
        ? []
        : ['ControlMaster=auto', `ControlPath=${this.socket}`, `ControlPersist=${IDLE_SECONDS}`]),
    ];
    const words = [...settings.flatMap((setting) => ['-o', setting]), ...sshArguments(this.target)];
    // BatchMode does not reach the ssh of a jump host. Without a terminal, that one cannot ask either.
    return spawn('ssh', words, { env: this.env, detached: !this.mayAsk });
  }

  /** Synchronous, so that it works while the process exits. */
  stop(): void {
    const { socket } = this;
    if (socket !== undefined && existsSync(socket)) {
      const words = ['-S', socket, '-O', 'exit', ...destinationArguments(this.target)];
      spawnSync('ssh', words, { env: this.env, stdio: 'ignore', timeout: LOCAL_CALL_MS });
    }
  }
}

/**
 * All commands of a user share it, so that one that is killed leaves nothing behind.
 * @returns undefined if it cannot be made, or others may enter it. Each connection then logs in by itself
 */
function privateFolder(): string | undefined {
  const user = process.getuid?.();
  const folder = join(USABLE_FOLDER.test(tmpdir()) ? tmpdir() : '/tmp', `skein-ssh-${user}`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const status = lstatSync(folder);
    return status.isDirectory() && status.uid === user && (status.mode & 0o077) === 0 ? folder : undefined;
  } catch {
    return undefined;
  }
}
