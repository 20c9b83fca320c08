// One database in a stack of its own: its compose file, its client, and what the operator knows of its data.
import { setTimeout as delay } from 'node:timers/promises';
import type { Host } from '../support/lab.ts';
import { Ledger } from './ledger.ts';
import { imageOf, type Program } from './programs.ts';
import { query, type Server, serversOf } from './servers.ts';

const REST_MS = 400;

/**
 * `anywhere`: a restore or a constraint has named another copy, which must serve. `given-up`: it begins empty, or waits
 * because each node has an old copy. `lost`: its disk never returns.
 */
export type Place = Host | 'anywhere' | 'given-up' | 'lost';

export class Database {
  readonly program: Program;
  /** Else the file names no volume, and the image's `VOLUME` has the data. */
  readonly hasNamedVolume: boolean;
  readonly ledger = new Ledger();
  /** The host that served last. */
  place: Place = 'anywhere';
  volume = '';
  /** False while its task waits. */
  isServed = true;
  /** Its service's name in the compose file. */
  key = 'db';
  private version = 0;
  private lastRow = 0;
  private writing: { readonly abort: AbortController; readonly done: Promise<void> } | undefined;

  constructor(program: Program, hasNamedVolume: boolean) {
    this.program = program;
    this.hasNamedVolume = hasNamedVolume;
  }

  get stack(): string {
    return this.program.name;
  }

  /** Each file differs from the last one, so that a deploy replaces the task. */
  nextFile(): string {
    const { program } = this;
    this.version += 1;
    const service = {
      image: imageOf(program),
      environment: { VERSION: String(this.version) },
      healthcheck: { test: ['CMD', ...program.client, 'select 1'], interval: '1s', retries: 2 },
      stop_grace_period: '1m',
      deploy: { restart_policy: { delay: '1s' }, update_config: { monitor: '1s' } },
      ...(this.hasNamedVolume && { volumes: [`data:${program.folder}`] }),
    };
    return JSON.stringify({
      services: { [this.key]: service },
      ...(this.hasNamedVolume && { volumes: { data: { name: `${program.name}-data` } } }),
    });
  }

  /** True if the server has acknowledged a new row. */
  async write(server: Server): Promise<boolean> {
    this.lastRow += 1;
    const row = this.lastRow;
    const answer = await query(this.program, server, `insert into written values (${row})`);
    if (answer !== undefined) {
      this.ledger.acknowledge(row);
    }
    return answer !== undefined;
  }

  /** Writes to every server that runs, as clients would. So a second server, or one on wrong data, loses rows. */
  startWriting(): void {
    const abort = new AbortController();
    this.writing ??= { abort, done: this.keepWriting(abort.signal) };
  }

  async stopWriting(): Promise<void> {
    this.writing?.abort.abort();
    await this.writing?.done;
    this.writing = undefined;
  }

  private async keepWriting(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      for (const server of await serversOf(this.program)) {
        await this.write(server);
      }
      await delay(REST_MS);
    }
  }
}
