// What the steps and the judges of one run share.
import { join } from 'node:path';
import { type Random, randomInt, seededRandom } from '../../../shared/random.ts';
import { shellWord } from '../../../shared/text.ts';
import type { ServiceJson } from '../support/engine.ts';
import { type Host, projectRoot } from '../support/lab.ts';
import type { Application } from './applications/application.ts';
import { Backups } from './backups.ts';
import { Channel } from './channel.ts';
import { Machines } from './machines.ts';
import { Members } from './members.ts';
import { Project } from './project.ts';
import { Terminal } from './terminal.ts';
import { Transcript } from './transcript.ts';
import { Reader, type Visitor, Writer } from './visitors.ts';

/** The database's other key in the compose file. */
export const RENAMED = 'store';

export class World {
  /** For disks, projects and the repository. It is removed after the run. */
  readonly scratch: string;
  readonly transcript: Transcript;
  readonly machines: Machines;
  readonly terminal: Terminal;
  readonly members: Members;
  readonly backups: Backups;
  readonly channel = new Channel();
  readonly reader: Reader;
  readonly writers: readonly Writer[];
  /** When each host was last seen as the home of each volume. Its copy is at least that fresh. */
  readonly copyTimes = new Map<`${string} on ${Host}`, number>();
  /** True while a step has destroyed data, so that a person must choose an earlier state. */
  hasLostData = false;
  private readonly random: Random;

  constructor(seed: number, applications: readonly Application[], scratch: string, evidence: string) {
    this.random = seededRandom(seed);
    this.scratch = scratch;
    this.transcript = new Transcript(join(evidence, 'transcript.txt'));
    this.machines = new Machines(scratch, evidence);
    this.terminal = new Terminal(this.machines, this.transcript);
    this.members = new Members(this.terminal);
    this.backups = new Backups(scratch, this.terminal);
    const project = (stack: string, source: string) => new Project(stack, source, scratch, this.terminal);
    this.reader = new Reader(project('front', `${projectRoot}test/cluster/soak/front`), this);
    this.writers = applications.map((one) => new Writer(one, project(one.name, one.folder), this));
  }

  get visitors(): readonly Visitor[] {
    return [this.reader, ...this.writers];
  }

  /** From 0 to the limit, both included. */
  draw(limit: number): number {
    return randomInt(this.random, 0, limit);
  }

  pick<T>(choices: readonly T[]): T {
    const choice = choices[this.draw(choices.length - 1)];
    if (choice === undefined) {
      throw new Error('nothing to choose from');
    }
    return choice;
  }

  /** The host of each volume's home, as skein lists it. */
  async homes(): Promise<ReadonlyMap<string, Host>> {
    const copies = await this.terminal.list<{ Name: string; Node: Host; State: string }>(
      'skein volume ls --cluster',
    );
    return new Map(copies.filter(({ State }) => State === 'home').map(({ Name, Node }) => [Name, Node]));
  }

  /** As it runs now. A rollback or a restored state may have brought its earlier name back. */
  async databaseOf({ project, application }: Writer): Promise<ServiceJson> {
    const names = [RENAMED, application.services.database].map((key) => `${project.stack}_${key}`);
    const services = await this.terminal.read<ServiceJson[]>('/services');
    const found = services.find(({ Spec }) => names.includes(Spec.Name));
    if (found === undefined) {
      throw new Error(`${project.stack} has no database`);
    }
    return found;
  }

  /** The visitors' judge has just found all entries. */
  async noteHomes(): Promise<void> {
    const nowMs = Date.now();
    for (const [volume, host] of await this.homes()) {
      this.copyTimes.set(`${volume} on ${host}`, nowMs);
    }
  }

  /** Imports those images of an application that the cluster lacks. The other hosts get them from skein. */
  async importImages(application: Application, debian: 12 | 13): Promise<void> {
    const host = this.terminal.anyHost();
    const { stdout } = await this.terminal.quietly('skein image ls --format {{.Repository}}:{{.Tag}}', {
      host,
    });
    for (const { name, importArguments } of application.images(debian)) {
      if (!stdout.split('\n').includes(name)) {
        await this.terminal.type(`skein import ${importArguments.map(shellWord).join(' ')}`, { host });
      }
    }
  }
}
