// Manages the commands that clients run in running containers. Each command has a monitor process, so it outlives the
// daemon. A record beside its other files lets the next daemon find it.
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { parseLongJson, writeLongJson } from '../../../shared/long_json.ts';
import type { Random } from '../../../shared/random.ts';
import type { TerminalSize } from '../api.ts';
import type { EmitContainerEvent } from '../../events/api.ts';
import { readAccountFile } from '../bundle/rootfs.ts';
import { type ContainerConsole, resizeConsole } from '../conmon/console.ts';
import type { OciRuntime } from '../conmon/oci_runtime.ts';
import { exitCodeOf, startError } from '../conmon/start_error.ts';
import { execOutputLost, execStarted, noSuchExec, tooManyExecs } from '../errors.ts';
import { beginCgroupWait } from '../host/cgroups.ts';
import type { HostFacts, RuntimePrograms } from '../host/host_facts.ts';
import { identifyProcess, isAlive, type ProcessIdentity } from '../host/process_identity.ts';
import type { OciProcess } from '../spec/oci_spec.ts';
import { EXIT_KILLED } from '../state/new_state.ts';
import { discardUnstarted, isMonitored, readExitCode, startExec } from './exec_monitor.ts';
import { execProcess, type ExecSpec } from './exec_process.ts';
import { inOwnSession } from './own_session.ts';

/** Commands of one container, also those that ended a moment ago. Each running one costs a monitor process. */
const EXECS_MAX = 1_000;
/** How long an ended command can be inspected. Docker's clients do it at once. */
const KEPT_MS = 5 * 60_000;
const ID_BYTES = 32;

/** A command as clients see it. */
export interface ExecView {
  readonly id: string;
  /** The container's id, as the runtime knows it. */
  readonly containerId: string;
  readonly spec: ExecSpec;
  readonly state: 'created' | 'running' | 'exited';
  /** 0 before it runs. */
  readonly pid: number;
  /** Undefined while the command runs, and when the exit code is lost. */
  readonly exitCode: number | undefined;
}

interface Session extends ExecView {
  /** Set for a command that an earlier daemon started, because nothing reports its end. */
  readonly process?: ProcessIdentity;
  /** Resolves when the exit code is known or lost. */
  readonly ended: Promise<void>;
  readonly endedAt: number;
  /** Why its client got only a part of the output. Set until the client has been told. */
  readonly lostOutput?: string | undefined;
}

/** What the next daemon needs to know of a command. */
interface ExecRecord {
  readonly spec: ExecSpec;
  readonly process: ProcessIdentity;
  /** A client took its streams. */
  readonly attached?: boolean;
}

export interface ExecSessionsDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly host: HostFacts;
  readonly programs: RuntimePrograms;
  readonly oci: OciRuntime;
  readonly emit: EmitContainerEvent;
  /** Of the container's first process. */
  readonly pidOf: (containerId: string) => number;
  /** The container's directory on disk: config.json and the mounted root. */
  readonly bundle: (containerId: string) => string;
  /** The container's directory for run-time files. */
  readonly run: (containerId: string) => string;
}

export class ExecSessions {
  private readonly dependencies: ExecSessionsDependencies;
  private readonly sessions = new Map<string, Session>();
  private isStopped = false;

  constructor(dependencies: ExecSessionsDependencies) {
    this.dependencies = dependencies;
  }

  /** Finds the commands that an earlier daemon started in a container that still runs. */
  async takeUp(containerId: string): Promise<void> {
    for (const id of await readdir(this.folder(containerId)).catch(() => [])) {
      const directory = join(this.folder(containerId), id);
      const record = await readRecord(directory);
      if (record !== undefined) {
        const { spec, process, attached } = record;
        this.sessions.set(id, {
          id,
          containerId,
          spec,
          process,
          pid: process.pid,
          state: 'running',
          exitCode: undefined,
          endedAt: 0,
          ended: Promise.resolve(),
          lostOutput: attached === true ? 'skeind restarted' : undefined,
        });
        // Removes the files of a command that has ended meanwhile.
        await this.get(id);
      } else {
        await discardUnstarted(directory);
      }
    }
  }

  /** The daemon ends. The commands keep running, and their files stay for the next daemon. */
  stop(): void {
    this.isStopped = true;
  }

  /**
   * Creates a command without starting it.
   * @throws SkeinError `bad-container-spec`, `too-many-execs`
   */
  create(containerId: string, spec: ExecSpec): string {
    this.forgetOld();
    if (this.of(containerId).length >= EXECS_MAX) {
      throw tooManyExecs(EXECS_MAX);
    }
    const id = Buffer.from(this.dependencies.random.bytes(ID_BYTES)).toString('hex');
    this.sessions.set(id, {
      id,
      containerId,
      spec,
      state: 'created',
      pid: 0,
      exitCode: undefined,
      endedAt: 0,
      ended: Promise.resolve(),
    });
    this.dependencies.emit(containerId, `exec_create: ${spec.command.join(' ')}`, { execID: id });
    return id;
  }

  /** @throws SkeinError `no-such-exec` */
  async get(id: string): Promise<ExecView> {
    const session = this.require(id);
    if (session.state === 'running' && session.exitCode === undefined) {
      const directory = this.directory(session);
      // conmon writes the exit code after the command's end. It is lost only if conmon has ended too.
      const isGone =
        session.process !== undefined && !(await isAlive(session.process)) && !(await isMonitored(directory));
      const exitCode = await readExitCode(directory, session.containerId);
      if (exitCode !== undefined || isGone) {
        this.end(id, exitCode);
      }
    }
    return this.require(id);
  }

  /**
   * As `get`, for a client that asks for the exit code. If the command's connection was cut, the first answer is an error,
   * because clients take the end of the connection for the end of the command, and "no exit code" for 0.
   * @throws SkeinError `no-such-exec`, `exec-output-lost`
   */
  async inspect(id: string): Promise<ExecView> {
    const { lostOutput } = this.require(id);
    if (lostOutput !== undefined) {
      this.change(id, { lostOutput: undefined });
      throw execOutputLost(lostOutput);
    }
    return await this.get(id);
  }

  /** The daemon has cut off the command's client. */
  noteLostOutput(id: string, reason: string): void {
    if (this.sessions.has(id)) {
      this.change(id, { lostOutput: reason });
    }
  }

  /** All commands of a container that can be inspected. */
  of(containerId: string): readonly ExecView[] {
    return [...this.sessions.values()].filter((session) => session.containerId === containerId);
  }

  /**
   * Runs the command.
   * @param options.attached a client takes its streams
   * @throws SkeinError `exec-started`, `command-not-startable`, `bad-container-spec`, `runtime-failed`
   */
  async start(
    id: string,
    options: { readonly attached: boolean; readonly consoleSize?: TerminalSize },
  ): Promise<ContainerConsole | undefined> {
    const session = this.require(id);
    if (session.state !== 'created') {
      throw execStarted(id);
    }
    const { containerId, spec } = session;
    const { clock, programs, oci, host } = this.dependencies;
    const directory = this.directory(session);
    this.change(id, { state: 'running' });
    this.dependencies.emit(containerId, `exec_start: ${spec.command.join(' ')}`, { execID: id });
    try {
      await mkdir(join(directory, 'exit'), { recursive: true, mode: 0o700 });
      const [{ oomScoreAdj }] = await Promise.all([
        this.writeProcess(session, directory, options.consoleSize),
        beginCgroupWait(host),
      ]);
      const started = await startExec(
        { clock, conmon: programs.conmon },
        {
          containerId,
          execId: id,
          directory,
          runtime: oci.program(containerId),
          attached: options.attached,
          terminal: spec.tty,
          isOtherUser: spec.user !== '',
          oomScoreAdj,
          stdin: spec.attachStdin && options.attached,
        },
      );
      const recorded = this.writeRecord(session, started.pid, options.attached);
      // The end removes the directory, so it waits for the record.
      const ended = Promise.all([started.exitCode, recorded.catch(() => undefined)]).then(([exitCode]) =>
        this.end(id, exitCode),
      );
      this.change(id, { pid: started.pid, ended });
      await recorded;
      return started.console;
    } catch (error) {
      const cause = startError(error, spec.command[0] ?? '');
      this.end(id, exitCodeOf(cause));
      throw cause;
    }
  }

  /** Resolves when the command has ended and its exit code is known. */
  async untilEnded(id: string): Promise<void> {
    await this.sessions.get(id)?.ended;
  }

  /** The size of the command's terminal. @throws SkeinError `no-such-exec` */
  resize(id: string, size: TerminalSize): void {
    const session = this.require(id);
    if (session.state === 'running') {
      resizeConsole(this.directory(session), size);
    }
  }

  /** The container has ended, and all commands in it. Those that nobody started are forgotten. */
  containerEnded(containerId: string): void {
    for (const { id, state } of this.of(containerId)) {
      if (state === 'running') {
        this.end(id, undefined);
      } else if (state === 'created') {
        this.sessions.delete(id);
      }
    }
  }

  private end(id: string, exitCode: number | undefined): void {
    const session = this.sessions.get(id);
    if (session === undefined || session.state === 'exited' || this.isStopped) {
      return;
    }
    this.change(id, { state: 'exited', exitCode, endedAt: this.dependencies.clock.monotonic() });
    this.dependencies.emit(session.containerId, 'exec_die', {
      execID: id,
      exitCode: String(exitCode ?? EXIT_KILLED),
    });
    rm(this.directory(session), { recursive: true, force: true }).catch((error: unknown) =>
      this.dependencies.log.warn(
        { exec: id, error: errorMessage(error) },
        'cannot remove the files of a command',
      ),
    );
  }

  private async writeRecord(session: Session, pid: number, attached: boolean): Promise<void> {
    const record = JSON.stringify({ spec: session.spec, process: await identifyProcess(pid), attached });
    try {
      await writeFile(join(this.directory(session), 'exec.json'), record, { mode: 0o600 });
    } catch (error) {
      // An inspection, or the end of the container, may have ended the command and removed its directory.
      if (this.sessions.get(session.id)?.state === 'running') {
        throw error;
      }
    }
  }

  private async writeProcess(session: Session, directory: string, size?: TerminalSize): Promise<OciProcess> {
    const { bundle, host, oci, pidOf } = this.dependencies;
    const path = bundle(session.containerId);
    const root = join(path, 'merged');
    const config: unknown = parseLongJson(await readFile(join(path, 'config.json'), 'utf8'));
    const own = Reflect.get(Object(config), 'process') as OciProcess;
    const [passwd, group] =
      session.spec.user === ''
        ? ['', '']
        : await Promise.all([readAccountFile(root, '/etc/passwd'), readAccountFile(root, '/etc/group')]);
    const plain = execProcess(own, session.spec, { passwd, group }, host.capabilities, size);
    const needsSession =
      oci.abilitiesFor(session.containerId).lacksExecSessions === true &&
      !plain.terminal &&
      session.spec.container?.hasOwnProfile === false;
    const process = needsSession
      ? await inOwnSession(plain, `/proc/${pidOf(session.containerId)}/root`)
      : plain;
    await writeFile(join(directory, 'process.json'), writeLongJson(process), { mode: 0o600 });
    return process;
  }

  private require(id: string): Session {
    const session = this.sessions.get(id);
    if (session === undefined) {
      throw noSuchExec(id);
    }
    return session;
  }

  private change(id: string, change: Partial<Session>): Session {
    const changed = { ...this.require(id), ...change };
    this.sessions.set(id, changed);
    return changed;
  }

  private forgetOld(): void {
    const now = this.dependencies.clock.monotonic();
    for (const { id, state, endedAt } of [...this.sessions.values()]) {
      if (state === 'exited' && now - endedAt > KEPT_MS) {
        this.sessions.delete(id);
      }
    }
  }

  private folder(containerId: string): string {
    return join(this.dependencies.run(containerId), 'exec');
  }

  private directory({ containerId, id }: Pick<Session, 'containerId' | 'id'>): string {
    return join(this.folder(containerId), id);
  }
}

async function readRecord(directory: string): Promise<ExecRecord | undefined> {
  try {
    const record = JSON.parse(await readFile(join(directory, 'exec.json'), 'utf8'));
    return record.process === undefined ? undefined : record;
  } catch {
    // It was starting when the daemon ended.
    return undefined;
  }
}
