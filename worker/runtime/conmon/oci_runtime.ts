// Calls the OCI runtime program, runc or crun. Each call has a time limit. `ContainerRuntime` decides when to call it.
import type { Socket } from 'node:net';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Semaphore } from '../../../shared/async/semaphore.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { killWhenAborted } from '../../kernel/process/child_result.ts';
import { type SpawnedProcess, spawnProcess } from '../../kernel/process/spawn.ts';
import type { ExecResult, ProbeCommand } from '../api.ts';
import { runtimeFailed } from '../errors.ts';
import { coverUnified } from '../host/hide_unified.ts';
import { findProgram, type HostFacts, type RuntimePrograms } from '../host/host_facts.ts';
import type { RuntimeAbilities } from '../host/program_abilities.ts';
import type { OciSpec } from '../spec/oci_spec.ts';
import { CrunFilters } from './crun_filters.ts';
import { MonitorMounts } from './monitor_mounts.ts';
import { oomScoreIn, withOomScore } from './oom_score.ts';
import { runProbe } from './probe_process.ts';
import { SealedCrun } from './sealed_crun.ts';

/** One call takes 5 to 20 ms. A machine under full load may need a thousand times that, but not more. */
const CALL_TIMEOUT_MS = 30_000;
/** Calls of `start` at a time. They have a queue of their own, so that they do not wait behind creations. */
const STARTS_AT_ONCE = 4;
/** As much of a health probe's output as Docker keeps. */
const EXEC_OUTPUT_MAX_BYTES = 4096;
/** runc and crun only need a PATH for their helpers. */
const ENVIRONMENT = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };

export interface CommandLine {
  readonly file: string;
  readonly args: readonly string[];
}

export class OciRuntime {
  private readonly programs: RuntimePrograms;
  private readonly madeBy: (id: string) => string | undefined;
  private readonly clock: Clock;
  private readonly stateRoot: string;
  private readonly filters: CrunFilters;
  private readonly sealed: SealedCrun | undefined;
  private readonly makeMounts: () => MonitorMounts;
  private mounts: MonitorMounts;
  /** Docker's package containerd.io replaces runc, and has it in another folder. */
  private runcPath: string | undefined;
  private readonly starts = new Semaphore(STARTS_AT_ONCE);
  private creations = 0;

  /**
   * @param options.execRoot skeind's run-time directory, on a tmpfs
   * @param options.directories where the files of containers are
   */
  constructor(
    dependencies: {
      readonly clock: Clock;
      readonly log: Logger;
      readonly host: Pick<HostFacts, 'initPath'>;
      readonly programs: RuntimePrograms;
      /** Name of the program that created a container. Undefined: the daemon's own. */
      readonly madeBy: (id: string) => string | undefined;
    },
    { execRoot, directories }: { readonly execRoot: string; readonly directories: readonly string[] },
  ) {
    this.clock = dependencies.clock;
    this.programs = dependencies.programs;
    this.madeBy = dependencies.madeBy;
    this.stateRoot = join(execRoot, 'oci');
    this.filters = new CrunFilters({ stateRoot: this.stateRoot });
    const crun = [this.programs, this.programs.other].find((one) => one?.name === 'crun');
    const trial = (file: string) => this.expect('', '--version', { file, args: ['--version'] });
    this.sealed =
      crun &&
      new SealedCrun(
        { log: dependencies.log, trial },
        { installed: crun.path, link: join(execRoot, 'bin', 'crun') },
      );
    this.runcPath = [this.programs, this.programs.other].find((one) => one?.name === 'runc')?.path;
    this.makeMounts = () => {
      const programs = [this.programs.conmon, crun?.path, this.runcPath, dependencies.host.initPath];
      return new MonitorMounts(
        { log: dependencies.log, trial },
        {
          programs: programs.filter((one) => one !== undefined),
          directories: [this.stateRoot, ...directories],
        },
      );
    };
    this.mounts = this.makeMounts();
  }

  async open(): Promise<void> {
    await Promise.all([this.followProgram(), this.mounts.start()]);
  }

  /** Takes up a crun that was installed or upgraded since the last call, and a runc that has moved. */
  async followProgram(): Promise<void> {
    await this.sealed?.follow();
    const before = this.runcPath;
    const found = before === undefined || existsSync(before) ? undefined : await findProgram('runc');
    if (found !== undefined && this.runcPath === before) {
      this.runcPath = found;
      this.mounts.stop();
      this.mounts = this.makeMounts();
      await this.mounts.start();
    }
  }

  close(): void {
    this.sealed?.close();
    this.mounts.stop();
  }

  /** The command line up to the verb. `create` and `update` need `prefix` instead. */
  program(id: string): CommandLine {
    return { file: this.pathOf(id), args: ['--root', this.stateRoot] };
  }

  /**
   * Starts the process that will call `create`, among as few mounts as the container allows.
   * @param own the container's directories
   */
  spawnCreator<T>(
    id: string,
    config: OciSpec,
    own: readonly string[],
    spawn: (runtime: CommandLine) => T,
  ): T {
    const apart = this.mounts.spawn(config, own, () => {
      if (this.programsOf(id).hideUnified !== undefined) {
        coverUnified();
      }
      return spawn(this.program(id));
    });
    return apart ?? spawn(this.prefix(id, config));
  }

  /**
   * The command line up to the verb `create` or `update`.
   * @param config of a container that is being created
   */
  private prefix(id: string, config?: OciSpec): CommandLine {
    const { hideUnified } = this.programsOf(id);
    const propagates = (config?.linux.rootfsPropagation ?? 'rprivate') !== 'rprivate';
    const before = hideUnified?.[propagates ? 'propagating' : 'plain'] ?? [];
    const [file, ...args] = [...before, this.pathOf(id), '--root', this.stateRoot];
    return { file, args };
  }

  /** @param create has conmon create the container with the config that it is given */
  async create<T>(id: string, config: OciSpec, create: (config: OciSpec) => Promise<T>): Promise<T> {
    this.creations += 1;
    try {
      if (!existsSync(this.pathOf(id))) {
        await this.followProgram();
      }
      return await (this.abilitiesFor(id).compiledFilters
        ? this.filters.create(id, config, create)
        : create(config));
    } finally {
      this.creations -= 1;
    }
  }

  /** Of the program that runs this container. */
  abilitiesFor(id: string): RuntimeAbilities {
    return this.programsOf(id).abilities;
  }

  /** True while several containers are being created. */
  get isBusy(): boolean {
    return this.creations > 1;
  }

  async start(id: string): Promise<void> {
    const { file, args } = this.program(id);
    await this.starts.run(() => this.expect(id, 'start', { file, args: [...args, 'start', id] }));
  }

  /**
   * Changes the limits of a container that runs.
   * @param resourcesFile path of an OCI `resources` object. What it lacks stays as it is.
   */
  async update(id: string, resourcesFile: string): Promise<void> {
    const { file, args } = this.prefix(id);
    await this.expect(id, 'update', { file, args: [...args, 'update', '--resources', resourcesFile, id] });
  }

  /** Kills what still runs in the container and deletes it. A missing container is no error. */
  async delete(id: string): Promise<void> {
    const { file, args } = this.program(id);
    const result = await this.call({ file, args: [...args, 'delete', '--force', id] });
    if (result.exitCode !== 0 && !/does not exist|No such file/i.test(result.output)) {
      throw runtimeFailed(`${this.programsOf(id).name} delete`, result.output);
    }
  }

  /** Runs one more process in a container. An abort kills it. */
  async exec(id: string, command: ProbeCommand, signal: AbortSignal): Promise<ExecResult> {
    const { file, args } = this.program(id);
    const probe = ['exec', '--process', command.processFile, '--pid-file', command.pidFile, id];
    const line = withOomScore({ file, args: [...args, ...probe] }, await oomScoreIn(command.processFile));
    const { clock } = this;
    return await withTimeLimit({ clock, limitMs: command.timeoutMs, signal }, (over) =>
      runProbe({ clock, pidFile: command.pidFile, run: (killed) => run(line, killed) }, over),
    );
  }

  private pathOf(id: string): string {
    const { name, path } = this.programsOf(id);
    return name === 'crun' ? (this.sealed?.path ?? path) : (this.runcPath ?? path);
  }

  private programsOf(id: string): RuntimePrograms {
    const { other } = this.programs;
    return other !== undefined && other.name === this.madeBy(id) ? other : this.programs;
  }

  private async expect(id: string, verb: string, line: CommandLine): Promise<void> {
    const result = await this.call(line);
    if (result.exitCode !== 0 || result.timedOut) {
      throw runtimeFailed(
        `${this.programsOf(id).name} ${verb}`,
        result.timedOut ? `no answer within ${CALL_TIMEOUT_MS} ms` : result.output,
      );
    }
  }

  private call(line: CommandLine): Promise<ExecResult> {
    return withTimeLimit({ clock: this.clock, limitMs: CALL_TIMEOUT_MS }, (over) => run(line, over));
  }
}

/** Collects both output streams into one text. */
async function run(line: CommandLine, signal: AbortSignal): Promise<ExecResult> {
  const child = begin(line);
  const pipes = [...child.pipes.values()];
  let output = '';
  let tail = '';
  for (const pipe of pipes) {
    pipe.on('data', (chunk: Buffer) => {
      output = (output + chunk.toString('utf8')).slice(0, EXEC_OUTPUT_MAX_BYTES);
      tail = (tail + chunk.toString('utf8')).slice(-EXEC_OUTPUT_MAX_BYTES);
    });
  }
  const ended = Promise.all([child.exited, ...pipes.map(closed)]);
  killWhenAborted(child, signal);
  try {
    const [status] = await ended;
    return {
      exitCode: status.code ?? -1,
      output,
      ...(tail !== output && { tail }),
      timedOut: signal.aborted,
    };
  } catch (error) {
    throw runtimeFailed(`${line.file}'s output`, errorMessage(error), error);
  }
}

function begin({ file, args }: CommandLine): SpawnedProcess {
  try {
    return spawnProcess({ file, args, env: ENVIRONMENT, readFrom: [1, 2] });
  } catch (error) {
    throw runtimeFailed(`cannot run ${file}`, errorMessage(error), error);
  }
}

function closed(pipe: Socket): Promise<void> {
  return new Promise((resolve, reject) => {
    pipe.once('error', reject);
    pipe.once('close', () => resolve());
  });
}
