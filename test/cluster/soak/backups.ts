// The repository, and what skein says about it.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BackupStatus, ListedBackup } from '../../../shared/api/backups.ts';
import { run } from '../support/command.ts';
import { CLOCK_ERROR_MS } from './machines.ts';
import type { Terminal } from './terminal.ts';

const PASSWORD = 'only-for-this-test';
export const BACKUP_MINUTES = 10;
const CHECK_SECONDS = 60;

/** A leader whose clock was wrong has dated its backup ahead. */
export function realTimeOf(timeMs: number): number {
  return timeMs > Date.now() ? timeMs - CLOCK_ERROR_MS : timeMs;
}

export class Backups {
  readonly repository: string;
  readonly keysFile: string;
  private readonly terminal: Terminal;

  constructor(scratch: string, terminal: Terminal) {
    this.repository = join(scratch, 'repository');
    this.keysFile = join(scratch, 'keys');
    this.terminal = terminal;
    mkdirSync(this.repository);
    writeFileSync(this.keysFile, `RESTIC_PASSWORD=${PASSWORD}\nSKEIN_PASSPHRASE=also-${PASSWORD}\n`, {
      mode: 0o600,
    });
  }

  status(): Promise<BackupStatus> {
    return this.terminal.read('/skein/backups');
  }

  /** The newest backup that skein lists as complete and not damaged, with the real time of its begin. */
  async lastGood(): Promise<{ readonly id: string; readonly beganMs: number }> {
    const [last] = (await this.terminal.list<ListedBackup>('skein backup ls'))
      .filter(({ Complete, Damaged }) => Complete && !Damaged)
      .map(({ ID, Time }) => ({ id: ID, beganMs: realTimeOf(Time) }))
      .sort((a, b) => b.beganMs - a.beganMs);
    if (last === undefined) {
      throw new Error('skein lists no good backup');
    }
    return last;
  }

  /**
   * restic's own verdict. Empty if the repository is sound.
   * restic names a lost file at once. If that file had folders, it then tries to read each of them for a minute.
   */
  async damage(): Promise<string> {
    const check = ['restic', '-r', this.repository, 'check', '--no-lock', '--no-cache'];
    const { code, stderr } = await run('timeout', [`${CHECK_SECONDS}`, ...check], {
      env: { RESTIC_PASSWORD: PASSWORD },
      mayFail: true,
    });
    if (code !== 0 && stderr === '') {
      throw new Error(`restic has given no verdict, and exit code ${code}`);
    }
    return code === 0 ? '' : stderr;
  }
}
