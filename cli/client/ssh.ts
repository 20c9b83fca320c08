// Reaches the daemon of another machine by ssh, as docker does: ssh runs `skein system dial-stdio` there, which joins its
// standard streams to the daemon's socket. Each connection is an ssh process. ssh asks for passwords itself.
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { SSH_ACCOUNT } from '../../shared/api/access.ts';
import { ConnectionError } from '../errors.ts';

export interface SshTarget {
  readonly user: string | undefined;
  readonly host: string;
  readonly port: number | undefined;
  /** The socket over there; undefined: the default one. */
  readonly socket: string | undefined;
}

/** Starts the ssh process of one connection. */
export type Dial = () => ChildProcessWithoutNullStreams;

const CONNECT_TIMEOUT_SECONDS = 30;
/** ssh's own errors; a command that is missing there. */
const EXIT_SSH = 255;
const EXIT_NOT_FOUND = 127;
/** Characters that are kept of what ssh says. */
const SAID_MAX = 1_000;
const UNKNOWN_KEY =
  ' No grant there has your key: it may have been removed, or the host is no manager.' +
  " Or the key needs its passphrase, so load it by `ssh-add`. Or sshd's AllowUsers lacks the user skein.";

/** The host stands behind `--`, so it is never taken for an option. */
export function destinationArguments({ user, host, port }: SshTarget): readonly string[] {
  return [
    '-T',
    '-o',
    `ConnectTimeout=${CONNECT_TIMEOUT_SECONDS}`,
    ...(user === undefined ? [] : ['-l', user]),
    ...(port === undefined ? [] : ['-p', String(port)]),
    '--',
    host,
  ];
}

/** What ssh is called with. */
export function sshArguments(target: SshTarget): readonly string[] {
  const { socket } = target;
  return [
    ...destinationArguments(target),
    'skein',
    ...(socket === undefined ? [] : ['--host', `unix://${socket}`]),
    'system',
    'dial-stdio',
  ];
}

/** A connection to the daemon. Its error says what ssh said. Node's HTTP client uses it like a socket. */
export class SshConnection extends Duplex {
  private readonly host: string;
  private readonly isGrant: boolean;
  private readonly child: ChildProcessWithoutNullStreams;
  private said = '';

  constructor(target: SshTarget, dial: Dial = () => spawn('ssh', sshArguments(target))) {
    super();
    this.host = target.host;
    this.isGrant = target.user === SSH_ACCOUNT;
    this.child = dial();
    const { stdin, stdout, stderr } = this.child;
    stdout.on('data', (chunk: Buffer) => {
      if (!this.push(chunk)) {
        stdout.pause();
      }
    });
    stdout.on('timeout', () => this.emit('timeout'));
    stderr.on('data', (chunk: Buffer) => {
      this.said = (this.said + chunk.toString()).slice(-SAID_MAX);
    });
    // When ssh ends early, its exit code and its words are the reason, and not the broken pipe.
    stdin.on('error', () => undefined);
    this.child.once('error', (error) =>
      this.destroy(new ConnectionError(`cannot run ssh: ${error.message}`)),
    );
    this.child.once('close', (code) => this.ended(code));
  }

  setTimeout(ms: number): this {
    for (const socket of this.sockets()) {
      socket.setTimeout(ms);
    }
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  ref(): this {
    for (const each of [this.child, ...this.sockets()]) {
      each.ref();
    }
    return this;
  }

  /** An idle connection does not keep the command running. */
  unref(): this {
    for (const each of [this.child, ...this.sockets()]) {
      each.unref();
    }
    return this;
  }

  override _read(): void {
    this.child.stdout.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.child.stdin.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.child.stdin.end(() => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.child.kill();
    // A shared ssh connection holds these pipes too, and they would keep the command running.
    for (const socket of this.sockets()) {
      socket.destroy();
    }
    done(error);
  }

  /** Node.js makes the pipes to a process as sockets. */
  private sockets(): readonly Socket[] {
    const { stdin, stdout, stderr } = this.child;
    return [stdin, stdout, stderr].filter((pipe): pipe is typeof pipe & Socket => pipe instanceof Socket);
  }

  private ended(code: number | null): void {
    const said = this.said.trim() || `ssh ended with ${code}`;
    if (code === 0) {
      // Otherwise the HTTP client would keep an idle connection, and wait for ever for its next answer.
      this.once('end', () => this.destroy());
      this.push(null);
    } else if (code === EXIT_NOT_FOUND) {
      this.destroy(
        new ConnectionError(`there is no skein command on ${this.host}: install it there (${said})`),
      );
    } else {
      const reason = code === EXIT_SSH ? `cannot reach ${this.host} by ssh` : `on ${this.host}`;
      const advice = this.isGrant && said.includes('Permission denied') ? UNKNOWN_KEY : '';
      this.destroy(new ConnectionError(`${reason}: ${said}${advice}`));
    }
  }
}
