// A node for tests of kept logs: real files and rotation, without containers.
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { type LogRecord, linesOf } from '../../../shared/api/log_search.ts';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import type { ContainerTask } from '../../../shared/model/task.ts';
import { task } from '../../../test/support/objects.ts';
import type { ContainerInfo } from '../../runtime/api.ts';
import { formatTime } from '../../runtime/logs/cri_log.ts';
import { type LogLimits, logLimits } from '../../runtime/logs/log_options.ts';
import { LogRotation } from '../../runtime/logs/log_rotation.ts';
import { KeptLogs } from '../kept_logs.ts';
import { type LogQuery, searchNode } from '../node_search.ts';
import { labelOf, type TaskLabel } from '../task_label.ts';

export const HOUR_AGO = Date.now() - 3_600_000;
export const ALL: LogQuery = {
  stack: '',
  services: ['web'],
  task: '',
  since: 0,
  until: 0,
  pattern: '',
  tail: -1,
  follow: false,
};

/** A piece as conmon writes it, so many seconds after HOUR_AGO. */
export function piece(second: number, text: string, tag = 'F', stream = 'stdout'): string {
  return `${formatTime({ timestamp: HOUR_AGO + 1000 * second, nanos: 0 })} ${stream} ${tag} ${text}\n`;
}

export class NodeBed {
  readonly root = mkdtempSync(join(tmpdir(), 'skt-kept-'));
  readonly tasks = new Map<string, ContainerTask>();
  limits: LogLimits = logLimits(undefined);
  freeBytes = 2 ** 40;
  /** For a log that is of no task. */
  otherLabel: (id: string) => TaskLabel | undefined = () => undefined;
  kept = this.newKeeper();
  rotation = this.newRotation();

  constructor() {
    onTestFinished(async () => {
      await this.kept.stop();
      rmSync(this.root, { recursive: true });
    });
  }

  /** Forgets all that is not on disk, as a crash does. */
  async restart(): Promise<void> {
    await this.kept.stop();
    this.kept = this.newKeeper();
    this.rotation = this.newRotation();
    await this.kept.start();
  }

  /** @returns the id of the new task */
  add(name: string, over: Partial<ContainerTask> = {}): string {
    const id = name.padEnd(25, '0');
    this.tasks.set(id, task({ id, serviceName: 'web', slot: 1, ...over }));
    mkdirSync(this.bundle(id));
    return id;
  }

  /** Each text goes into a new file of the log. */
  async write(id: string, ...texts: readonly string[]): Promise<void> {
    for (const text of texts) {
      rmSync(join(this.bundle(id), 'log'), { force: true });
      appendFileSync(join(this.bundle(id), 'log'), text);
      await this.rotation.follow({ id, log: this.limits });
    }
  }

  handOver(id: string): Promise<void> {
    return this.rotation.handOver({ id, log: this.limits });
  }

  async remove(id: string): Promise<void> {
    await this.handOver(id);
    rmSync(this.bundle(id), { recursive: true });
    this.tasks.delete(id);
  }

  async packed(): Promise<void> {
    const files = async () => [...(await this.kept.list()).values()].flatMap((one) => one.files);
    await expect
      .poll(async () => (await files()).every(({ isPacked }) => isPacked), { timeout: 20_000 })
      .toBe(true);
  }

  search(query: LogQuery, signal = new AbortController().signal) {
    const running = { phase: 'running' } as ContainerInfo;
    const runtime = {
      get: (id: string) => (this.tasks.has(id) ? running : undefined),
      logFiles: (id: string) =>
        this.tasks.has(id) ? this.rotation.files({ id, log: this.limits }) : undefined,
    };
    const tasks = () => [...this.tasks.values()];
    return searchNode({ clock: systemClock, kept: this.kept, runtime, tasks }, query, signal);
  }

  /** The texts of the lines, and the warnings. */
  async texts(query: Partial<LogQuery> = {}): Promise<readonly string[]> {
    const records: LogRecord[] = [];
    for await (const record of this.search({ ...ALL, ...query })) {
      records.push('Services' in record ? {} : record);
    }
    return records.flatMap((record) => record.Warning ?? linesOf(record).map(({ Text }) => Text));
  }

  bundle(id: string): string {
    return join(this.root, id);
  }

  private newKeeper(): KeptLogs {
    return new KeptLogs(
      {
        clock: systemClock,
        log: silentLogger,
        labelOf: (id) => {
          const found = this.tasks.get(id);
          return found ? labelOf(found) : this.otherLabel(id);
        },
        disk: async () => ({ bytes: 2 ** 40, freeBytes: this.freeBytes }),
      },
      { root: this.root },
    );
  }

  private newRotation(): LogRotation {
    return new LogRotation({ log: silentLogger, logKeeper: this.kept }, (id) => this.bundle(id));
  }
}
