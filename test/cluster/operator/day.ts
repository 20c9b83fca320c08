// What the steps of one seed share: the hosts, the databases, the operator's terminal, and the transcript.
import { type Random, randomInt, seededRandom } from '../../../shared/random.ts';
import type { CommandResult } from '../support/command.ts';
import type { ServiceJson } from '../support/engine.ts';
import { type Host, lab } from '../support/lab.ts';
import { Database } from './database.ts';
import { Hosts, MANAGER } from './hosts.ts';
import { PROGRAMS } from './programs.ts';

const COMMAND_MS = 180_000;

interface Typing {
  readonly host?: Host;
  readonly input?: string;
}

export class Day {
  readonly hosts = new Hosts();
  readonly databases: readonly Database[];
  /** For the backups and their keys. */
  readonly directory: string;
  readonly transcript: string[] = [];
  private readonly random: Random;
  private readonly beganMs = performance.now();

  constructor(seed: number, directory: string) {
    this.random = seededRandom(seed);
    this.directory = directory;
    this.databases = PROGRAMS.map((program, index) => new Database(program, (seed + index) % 2 === 1));
  }

  pick<T>(choices: readonly T[]): T {
    const choice = choices[randomInt(this.random, 0, choices.length - 1)];
    if (choice === undefined) {
      throw new Error('nothing to choose from');
    }
    return choice;
  }

  note(line: string): void {
    const seconds = ((performance.now() - this.beganMs) / 1000).toFixed(0);
    this.transcript.push(`${seconds.padStart(4)} s  ${line}`);
  }

  /** Types a line into a shell. skein may refuse it. */
  async attempt(line: string, { host = MANAGER, input = '' }: Typing = {}): Promise<CommandResult> {
    this.note(`  ${host}$ ${line}`);
    const result = await lab.exec(host, ['sh', '-c', line], { input, mayFail: true, timeoutMs: COMMAND_MS });
    if (result.code !== 0) {
      this.note(`    exit ${result.code}: ${result.stderr.trim().split('\n').slice(-3).join(' | ')}`);
    }
    return result;
  }

  /** Types a line that must succeed. */
  async type(line: string, typing?: Typing): Promise<CommandResult> {
    const first = await this.attempt(line, typing);
    // As with Swarm, an update is refused if the leader has changed the service meanwhile. People type it again.
    const result = first.stderr.includes('update out of sequence') ? await this.attempt(line, typing) : first;
    if (result.code !== 0) {
      throw new Error(`\`${line}\` has failed:\n${result.stdout}${result.stderr}`);
    }
    return result;
  }

  /** The database's service. Renames, rollbacks and restores change its name. */
  async serviceOf({ stack }: Database): Promise<ServiceJson> {
    const filters = encodeURIComponent(JSON.stringify({ label: [`com.docker.stack.namespace=${stack}`] }));
    const services = (await this.hosts.manager.call('GET', `/services?filters=${filters}`)) as ServiceJson[];
    const [service, other] = services;
    if (service === undefined || other !== undefined) {
      throw new Error(`the stack ${stack} has ${services.length} services`);
    }
    return service;
  }
}
