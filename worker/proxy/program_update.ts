// Notices that a package has replaced HAProxy or one of its libraries. The package restarts only its own service, so skeind
// reloads: the master then executes the new program. That must pass a check first, because the workers end with their master.
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import { childResult } from '../kernel/process/child_result.ts';
import { spawnProcess } from '../kernel/process/spawn.ts';
import { findProgram } from '../runtime/host/host_facts.ts';
import { reasonOf } from './command_socket.ts';
import { proxyFailed } from './errors.ts';
import { FILE } from './names.ts';

/** The check loads every certificate. */
const CHECK_LIMIT_MS = 60_000;
/** A refused update is checked again after this time, or when its files change. A library may have been missing. */
const RECHECK_MS = 5 * 60_000;
const OUTPUT_MAX_BYTES = 1024 * 1024;
/** A check opens no port, but it needs addresses. */
const CHECK_ENV = { LISTENERS_80: '127.0.0.1:80', LISTENERS_443: '127.0.0.1:443' };
/** In /proc/PID/maps: code from a file that is gone. Shared memory looks like such a file too. */
const REPLACED_CODE = /^\S+ r-xp \S+ \S+ \d+ +(\/(?!memfd:|dev\/).*) \(deleted\)$/gm;

interface Verdict {
  /** Tells one update from the next. */
  readonly files: string;
  readonly at: number;
  /** Empty if the new program accepts the configuration. */
  readonly problem: string;
  /** A failed reload counts towards the end of the old worker, so an update gets one. */
  wasTried: boolean;
}

export class ProgramUpdate {
  private readonly clock: Clock;
  private readonly options: { readonly directory: string; readonly program: string };
  private verdict: Verdict | undefined;

  constructor(clock: Clock, options: ProgramUpdate['options']) {
    this.clock = clock;
    this.options = options;
  }

  /** A reload would bring the new program. */
  get isReady(): boolean {
    return this.verdict?.problem === '' && !this.verdict.wasTried;
  }

  get problems(): readonly string[] {
    if (this.verdict === undefined || this.isReady) {
      return [];
    }
    const reason = this.verdict.problem || 'the reload has failed';
    return [
      `HAProxy serves on without its update, so install the package again or go back a version: ${reason}`,
    ];
  }

  /** @returns whether `isReady` or `problems` may have changed */
  async look(workerPid: number): Promise<boolean> {
    const before = this.verdict;
    const files = await replacedFiles(workerPid);
    const isKnown =
      files === before?.files && (before.wasTried || this.clock.monotonic() - before.at < RECHECK_MS);
    if (!isKnown) {
      this.verdict = files === '' ? undefined : await this.judge(files);
    }
    return this.verdict !== before;
  }

  /** Follows the writing of the files. @throws SkeinError `proxy-failed` if the master would not survive the reload */
  async beforeReload(workerPid: number): Promise<void> {
    const files = await replacedFiles(workerPid);
    if (files === '') {
      return;
    }
    this.verdict = await this.judge(files);
    if (this.verdict.problem !== '') {
      throw proxyFailed(`cannot reload with its update: ${this.verdict.problem}`);
    }
    this.verdict.wasTried = true;
  }

  /** The worker has been replaced, or has ended. */
  reset(): void {
    this.verdict = undefined;
  }

  private async judge(files: string): Promise<Verdict> {
    const problem = await this.check().catch(errorMessage);
    return { files, at: this.clock.monotonic(), problem, wasTried: false };
  }

  private async check(): Promise<string> {
    const { directory } = this.options;
    const file = await findProgram(this.options.program);
    if (file === undefined) {
      return 'the program is gone';
    }
    const args = ['-c', '-f', join(directory, FILE.config)];
    const child = spawnProcess({ file, args, env: CHECK_ENV, cwd: directory, readFrom: [2] });
    const limits = { stdoutMaxBytes: 0, stderrMaxBytes: OUTPUT_MAX_BYTES };
    const { code, stderr } = await childResult(child, { clock: this.clock, limitMs: CHECK_LIMIT_MS }, limits);
    if (code === 0) {
      return '';
    }
    return `the new program refuses to run: ${reasonOf(/^\[ALERT\].*?: (.*)/m.exec(stderr)?.[1] ?? stderr)}`;
  }
}

/** The files whose old code the process runs, each with the identity of what stands in its place. Empty if there is none. */
async function replacedFiles(pid: number): Promise<string> {
  const maps = await readFile(`/proc/${pid}/maps`, 'utf8').catch(() => '');
  const lines: string[] = [];
  for (const [, path = ''] of maps.matchAll(REPLACED_CODE)) {
    const successor = await stat(path).catch(() => undefined);
    lines.push(`${path} ${successor?.ino} ${successor?.ctimeMs}`);
  }
  return lines.join('\n');
}
