// Files by which a restarted daemon takes over a task's sandbox before it knows any view. There is a small one for each
// task, in a directory that a reboot of the host empties.
import { readFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { HostPortConfig } from '../api.ts';
import { writeRecord } from '../host/host_records.ts';
import type { SandboxInterface } from './interfaces.ts';

export interface SandboxRecord {
  readonly ports: readonly HostPortConfig[];
  readonly interfaces: readonly SandboxInterface[];
}

export class SandboxRecords {
  private readonly log: Logger;
  private readonly directory: string;

  constructor({ log }: { readonly log: Logger }, directory: string) {
    this.log = log;
    this.directory = directory;
  }

  /** All records, by task. Unreadable ones are skipped, so that the daemon always starts. */
  all(): readonly (readonly [taskId: Id, record: SandboxRecord])[] {
    return this.files().flatMap((file) => {
      const taskId = /^task-(.+)\.json$/.exec(file)?.[1];
      const record = taskId === undefined ? undefined : this.read(taskId);
      return taskId === undefined || record === undefined ? [] : [[taskId, record] as const];
    });
  }

  write(taskId: Id, record: SandboxRecord): void {
    writeRecord(this.pathOf(taskId), record);
  }

  remove(taskId: Id): void {
    rmSync(this.pathOf(taskId), { force: true });
  }

  private files(): readonly string[] {
    try {
      return readdirSync(this.directory);
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) {
        return [];
      }
      throw error;
    }
  }

  private read(taskId: Id): SandboxRecord | undefined {
    try {
      const record: SandboxRecord = JSON.parse(readFileSync(this.pathOf(taskId), 'utf8'));
      return record;
    } catch (error) {
      this.log.error(
        { taskId, reason: errorMessage(error) },
        "the record of a task's network cannot be read",
      );
      return undefined;
    }
  }

  private pathOf(taskId: Id): string {
    return join(this.directory, `task-${taskId}.json`);
  }
}
