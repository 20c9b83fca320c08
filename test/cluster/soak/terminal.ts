// Where people type: root on a manager, and CI through its grant. Each has the command of that manager's own build.
import { join } from 'node:path';
import { type CommandResult, run } from '../support/command.ts';
import { Engine } from '../support/engine.ts';
import { eventually } from '../support/eventually.ts';
import { type Host, socketOf } from '../support/lab.ts';
import { SshUser, sshAddressOf } from '../support/sshd.ts';
import { HOSTS, type Machines } from './machines.ts';
import type { Transcript } from './transcript.ts';

const COMMAND_MS = 600_000;
const SHOWN_LINES = 20;

export interface Typing {
  readonly host?: Host;
  /** Through ssh and the grant. */
  readonly isCi?: boolean;
  readonly input?: string;
  readonly onStderr?: (text: string) => void;
}

export class Terminal {
  readonly ci = new SshUser();
  /** `node ls` has last shown these as down or unreachable. */
  absent: readonly Host[] = [];
  private readonly machines: Machines;
  private readonly transcript: Transcript;
  private turn = 0;

  constructor(machines: Machines, transcript: Transcript) {
    this.machines = machines;
    this.transcript = transcript;
  }

  /** The hosts without trouble take turns. If all have trouble, people try one all the same. */
  anyHost(): Host {
    const calm = HOSTS.filter((host) => !this.machines.troubled.has(host));
    const working = calm.filter((host) => !this.absent.includes(host));
    const hosts = working.length > 0 ? working : calm;
    this.turn += 1;
    return hosts[this.turn % hosts.length] ?? 'h1';
  }

  /** Types a line into a shell. skein may refuse it. */
  async attempt(line: string, typing: Typing = {}): Promise<CommandResult> {
    const host = typing.host ?? this.anyHost();
    this.transcript.note(`  ${typing.isCi ? 'ci@' : ''}${host}$ ${line}`);
    const result = await this.quietly(line, { ...typing, host });
    const output = `${result.stdout}${result.stderr}`
      .trimEnd()
      .split('\n')
      .slice(-SHOWN_LINES)
      .join('\n')
      .replace(/ {3,}/g, '  ');
    const [command = line] = /skein(?: [a-z]+){1,2}/.exec(line) ?? [];
    this.transcript.note(`    exit ${result.code} of \`${command}\` on ${host}\n${output}`);
    return result;
  }

  /** Types a line that must succeed. */
  async type(line: string, typing?: Typing): Promise<CommandResult> {
    const result = await this.attempt(line, typing);
    if (result.code !== 0) {
      throw new Error(`\`${line}\` has failed: ${result.stderr.trim().split('\n').slice(-4).join(' | ')}`);
    }
    return result;
  }

  /** For the judges, whose questions would crowd the transcript. */
  quietly(line: string, { host = this.anyHost(), isCi = false, input = '', onStderr }: Typing = {}) {
    const env = {
      HOME: this.ci.home,
      PATH: `${join(this.machines.buildOf(host), 'bin')}:${this.ci.env.PATH}`,
      SKEIN_HOST: isCi ? sshAddressOf(host) : `unix://${socketOf(host)}`,
    };
    return run('sh', ['-c', line], { env, input, onStderr, mayFail: true, timeoutMs: COMMAND_MS });
  }

  /** Reads from the API of any manager, and waits out an election. */
  async read<T>(path: string, method = 'GET'): Promise<T> {
    const ask = async () => {
      try {
        return (await new Engine(this.anyHost()).call(method, path)) as T;
      } catch (error) {
        // The absent hosts may be back, and this one gone.
        this.absent = [];
        throw error;
      }
    };
    return await eventually(`an answer to ${method} ${path}`, 60_000, ask);
  }

  /** The objects that a command prints with `--format json`, as a list or one on each line. */
  async list<T>(line: string): Promise<T[]> {
    const { stdout, stderr, code } = await this.quietly(`${line} --format json`);
    if (code !== 0) {
      throw new Error(`\`${line}\` has failed: ${stderr}`);
    }
    const texts = stdout.startsWith('[') ? [stdout] : stdout.split('\n').filter((text) => text !== '');
    return texts.flatMap((text) => JSON.parse(text));
  }
}
