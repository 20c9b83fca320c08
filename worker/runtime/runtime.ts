// The containers of this node: created as OCI bundles, run by runc or crun under conmon, and adopted after a restart of
// skeind. Knows nothing of tasks, registries or networks: `DesiredContainer` holds all that it needs.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock, Timer } from '../../shared/clock.ts';
import { withUlimits } from '../../shared/container/ulimits.ts';
import { errorMessage } from '../../shared/errors.ts';
import { shownContainerId } from '../../shared/ids.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import { allEnded } from '../../shared/async/all_ended.ts';
import { PendingWork } from '../../shared/async/pending_work.ts';
import { Semaphore } from '../../shared/async/semaphore.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import type { EmitContainerEvent } from '../events/api.ts';
import { ignoreFullDisk } from '../kernel/files/full_disk.ts';
import { removeTree } from '../kernel/files/remove_tree.ts';
import type { ContainerExit, ContainerInfo, DesiredContainer, ExecResult, ProbeCommand } from './api.ts';
import { removeCgroup, wasOomKilled } from './host/cgroups.ts';
import { type BundlePaths, bundlePaths, ContainerBundles } from './bundle/container_bundles.ts';
import { SubpathPins } from './bundle/subpath_pins.ts';
import { type ContainerState, infoOf, loadState } from './state/state_file.ts';
import { ContainerStates } from './state/container_states.ts';
import { containerExists } from './errors.ts';
import { ExitListeners } from './state/exit_listeners.ts';
import { ExitWatcher } from './conmon/exit_watcher.ts';
import type { HealthReport } from './health/health_check.ts';
import { type HostFacts, type RuntimePrograms, entriesOf, runtimeFor } from './host/host_facts.ts';
import { type LogFiles, LogRotation } from './logs/log_rotation.ts';
import { closeAll } from './logs/log_segments.ts';
import { Outlets } from './outlets.ts';
import { ExecSessions } from './exec/exec_sessions.ts';
import { LivingContainers } from './living_containers.ts';
import { OciRuntime } from './conmon/oci_runtime.ts';
import type { RuntimeDependencies, RuntimeOptions } from './options.ts';
import { isAlive, signalProcess } from './host/process_identity.ts';
import { signalNumber } from './spec/signals.ts';
import { EXIT_KILLED, HALF_CREATED, newState } from './state/new_state.ts';

/** Containers created at a time. With fewer, two cores are idle at times, because each creation also waits for skeind. */
const DEFAULT_CONCURRENCY = 8;
/** How often logs and monitors are rechecked. Events report changes at once, so this only finds missed ones. */
const SWEEP_PERIOD_MS = 5_000;
/** After SIGKILL a container ends within milliseconds, unless the kernel is stuck in I/O. */
const KILL_WAIT_MS = 10_000;
const SIGKILL = 9;

export class ContainerRuntime implements Startable {
  /** For events of containers of both kinds. */
  readonly emit: EmitContainerEvent;
  private readonly programs: RuntimePrograms;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly host: HostFacts;
  private readonly paths: BundlePaths;
  private readonly bundles: ContainerBundles;
  private readonly cgroupParent: string;
  private readonly oci: OciRuntime;
  private readonly exits: ExitWatcher;
  /** Commands that clients run in containers. */
  readonly execs: ExecSessions;
  /** What can be done with containers that run. */
  readonly living: LivingContainers;
  readonly outlets: Outlets;
  readonly subpaths: SubpathPins;
  readonly defaultLogDriver: RuntimeOptions['logDriver'];
  private readonly ulimits: RuntimeOptions['ulimits'];
  private readonly slots: Semaphore;
  private readonly states: ContainerStates;
  private readonly logs: LogRotation;
  private readonly exitListeners = new ExitListeners();
  private readonly pending = new PendingWork();
  private sweepTimer: Timer | undefined;
  private running = false;

  constructor(dependencies: RuntimeDependencies, options: RuntimeOptions) {
    this.emit = dependencies.emit ?? (() => undefined);
    this.programs = dependencies.programs;
    this.clock = dependencies.clock;
    this.log = dependencies.log;
    this.host = dependencies.host;
    this.paths = bundlePaths(options);
    this.cgroupParent = options.cgroupParent ?? 'skein';
    this.oci = new OciRuntime(
      { ...dependencies, madeBy: (id) => this.states.get(id)?.runtime },
      { ...options, directories: Object.values(this.paths) },
    );
    this.bundles = new ContainerBundles({ ...dependencies, oci: this.oci }, this.paths);
    this.subpaths = new SubpathPins(join(options.execRoot, 'subpaths'));
    this.execs = new ExecSessions({
      ...dependencies,
      oci: this.oci,
      emit: this.emit,
      pidOf: (id) => this.get(id)?.pid ?? 0,
      bundle: (id) => this.bundles.bundle(id),
      run: (id) => this.bundles.run(id),
    });
    this.states = new ContainerStates((id) => this.bundles.bundle(id));
    this.living = new LivingContainers({
      ...dependencies,
      oci: this.oci,
      states: this.states,
      run: (id) => this.bundles.run(id),
    });
    this.logs = new LogRotation(dependencies, (id) => this.bundles.bundle(id));
    const filesOf = (state: ContainerState): LogFiles => this.logs.files(state);
    this.outlets = new Outlets({ ...dependencies, filesOf, containers: () => this.states.all() }, options);
    this.defaultLogDriver = options.logDriver;
    this.ulimits = options.ulimits;
    this.slots = new Semaphore(options.concurrency ?? DEFAULT_CONCURRENCY);
    this.exits = new ExitWatcher(
      {
        onFile: (id) => this.background(this.recordExit(id), 'recording the exit of a container'),
        onFailure: (error) =>
          this.log.error({ error: errorMessage(error) }, 'watching the exit files of containers failed'),
      },
      { directory: this.paths.exits },
    );
  }

  /** Adopts the containers that run, records those that ended meanwhile, and removes half-created ones. */
  async start(): Promise<void> {
    for (const directory of [this.paths.bundles, this.paths.runs]) {
      await mkdir(directory, { recursive: true, mode: 0o700 });
    }
    await Promise.all([this.exits.start(), this.oci.open(), this.subpaths.clear()]);
    this.logs.start();
    this.running = true;
    for (const id of await entriesOf(this.paths.bundles)) {
      await this.adopt(id);
    }
    for (const id of await entriesOf(this.paths.runs)) {
      if (this.states.get(id) === undefined) {
        await this.bundles.removeTraces(id, this.cgroupPath(id));
      }
    }
    await this.outlets.start();
    this.scheduleSweep();
  }

  /** Stops watching. Containers keep running. If there is none, their parent cgroup is removed. */
  async stop(): Promise<void> {
    this.running = false;
    this.sweepTimer?.cancel();
    this.exits.stop();
    this.execs.stop();
    await this.pending.settled();
    this.oci.close();
    await this.outlets.stop();
    await this.logs.stop();
    if (this.states.all().every((state) => state.phase === 'exited')) {
      await removeCgroup(this.host, `/${this.cgroupParent}`);
    }
  }

  list(): readonly ContainerInfo[] {
    return this.states.all().map(infoOf);
  }

  get(id: string): ContainerInfo | undefined {
    return this.states.infoOf(id);
  }

  /** Keeps the report for clients that inspect the container. */
  noteHealth(id: string, report: HealthReport): void {
    this.states.noteHealth(id, report);
  }

  /** The folder of a mount has been renamed. The container still sees it. */
  async noteMountSource(id: string, target: string, source: string): Promise<void> {
    const state = this.states.require(id);
    const mounts = state.mounts.map((mount) => (mount.target === target ? { ...mount, source } : mount));
    await this.states.update({ ...state, mounts }).catch(ignoreFullDisk);
  }

  /** Calls the listener once for each container that ends. Returns a function that removes the listener. */
  onExit(listener: (id: string, exit: ContainerExit) => void): () => void {
    return this.exitListeners.add(listener);
  }

  /**
   * Mounts the root, writes the bundle and has conmon create the container. Its program does not run yet. A failure leaves
   * nothing behind. A cleaned container can be created again, and its log continues.
   * @returns warnings for the operator
   */
  async create(desired: DesiredContainer): Promise<readonly string[]> {
    const before = this.states.get(desired.id);
    if (before !== undefined && !before.cleaned) {
      throw containerExists(desired.id);
    }
    const state = newState(desired, this.cgroupPath(desired.id, desired.host?.cgroupParent), {
      isRenewed: before !== undefined,
      runtime: runtimeFor(this.programs, desired.host?.runtime),
    });
    this.states.note(state);
    try {
      if (before !== undefined) {
        await this.logs.begin(state);
      }
      const spec = withUlimits(desired.spec, this.ulimits);
      const made = await this.subpaths.during(desired.mounts, async (mounts) => {
        const located = await this.bundles.locate({ ...desired, spec, mounts });
        const root = await this.bundles.layOut(located, state);
        return this.slots.run(() => this.bundles.create(located, state, root));
      });
      const { states, logs, outlets } = this;
      await allEnded([states.update(made.state), logs.watch(state), outlets.created(made.state)]);
      return made.warnings;
    } catch (error) {
      await this.oci.delete(desired.id);
      await this.undo(state, before);
      throw error;
    }
  }

  /** Starts the container's program. */
  async startContainer(id: string): Promise<ContainerInfo> {
    const state = this.states.require(id);
    await this.oci.start(id);
    // The program may have ended already. The exit that was recorded then must stay.
    const latest = this.states.get(id) ?? state;
    const startedAt = this.clock.now();
    await this.states.update(
      latest.phase === 'created' ? { ...latest, phase: 'running', startedAt } : { ...latest, startedAt },
    );
    return infoOf(this.states.require(id));
  }

  /** Sends a signal to the container's init. Does nothing if that has ended. */
  async kill(id: string, signal: string): Promise<void> {
    const [state, number] = [this.states.require(id), signalNumber(signal)];
    await this.sendSignal(state, number);
    this.emit(id, 'kill', { signal: String(number) });
  }

  /** Sends the container's own stop signal. */
  async signalStop(id: string): Promise<void> {
    await this.kill(id, this.states.require(id).stopSignal);
  }

  /** Resolves when the container has ended. */
  wait(id: string, signal?: AbortSignal): Promise<ContainerExit> {
    const { exit } = this.states.require(id);
    return exit === undefined ? this.exitListeners.next(id, signal) : Promise.resolve(exit);
  }

  /** Runs a command in the container, with its user and environment. An abort kills the command. */
  exec(id: string, command: ProbeCommand, signal: AbortSignal): Promise<ExecResult> {
    return this.oci.exec(this.states.require(id).id, command, signal);
  }

  /** Kills the container if it runs, and removes everything but its log: mounts, cgroup, run-time files. */
  async clean(id: string): Promise<void> {
    const state = this.states.get(id);
    if (state === undefined || state.cleaned) {
      return;
    }
    if (state.phase === 'running' || state.phase === 'created') {
      await this.killAndWait(state);
    }
    this.logs.unwatch(id);
    await this.bundles.clean(id, state.cgroupsPath);
    // If this is not saved, the next daemon cleans again.
    await this.states
      .update({ ...(this.states.get(id) ?? state), phase: 'exited', cleaned: true })
      .catch(ignoreFullDisk);
  }

  /**
   * Like `clean`, but removes the log too and forgets the container.
   * @param log `keep` gives the log to the keeper first. `erase` also deletes what the keeper has of it.
   */
  async remove(id: string, log?: 'keep' | 'erase'): Promise<void> {
    await this.clean(id);
    const state = this.states.get(id);
    if (log === 'erase') {
      await this.logs.erase(id);
    } else if (log === 'keep' && state !== undefined) {
      await this.logs.handOver(state);
    }
    await this.outlets.remove(id);
    await this.states.written(id);
    this.states.forget(id);
    this.logs.forget(id);
    await removeTree(this.bundles.bundle(id));
  }

  /** The files of its log. Undefined if there is no such container. */
  logFiles(id: string): LogFiles | undefined {
    const state = this.states.get(id);
    return state === undefined ? undefined : this.logs.files(state);
  }

  /** What its log takes on the disk. */
  async logBytes(id: string): Promise<number> {
    const files = (await this.logFiles(id)?.open()) ?? [];
    await closeAll(files);
    return files.reduce((bytes, { to }) => bytes + to, 0);
  }

  /** The container's directory for run-time files, on a tmpfs. */
  runDirectory(id: string): string {
    return this.bundles.run(id);
  }

  /** The container's bundle with its config.json. conmon listens there for a `ContainerConsole`. */
  bundleDirectory(id: string): string {
    return this.bundles.bundle(id);
  }

  private async adopt(id: string): Promise<void> {
    const state = await loadState(this.bundles.bundle(id));
    if (state?.id === id) {
      this.states.note(state);
    }
    if (state === undefined || state.id !== id || state.phase === 'creating') {
      await this.oci.delete(id);
      await this.undo(
        { id, cgroupsPath: state?.cgroupsPath ?? this.cgroupPath(id) },
        state?.renewed === true ? { ...state, exit: HALF_CREATED } : undefined,
      );
      return;
    }
    if (state.phase === 'running' || state.phase === 'created') {
      await this.logs.watch(state);
      await this.recordExit(id);
      await this.checkMonitor(this.states.require(id));
      await this.execs.takeUp(id);
      await this.living.takeUp(id);
    }
  }

  /** Removes a half-created container. If it had run before, its log stays. */
  private async undo(
    { id, cgroupsPath }: Pick<ContainerState, 'id' | 'cgroupsPath'>,
    before: ContainerState | undefined,
  ): Promise<void> {
    if (before === undefined) {
      this.states.forget(id);
      this.logs.forget(id);
      await this.bundles.removeAll(id, cgroupsPath);
    } else {
      await this.bundles.removeTraces(id, cgroupsPath);
      await this.states.update({ ...before, phase: 'exited', cleaned: true });
    }
  }

  /** Reads the exit file, if there is one, and calls the listeners. */
  private async recordExit(id: string): Promise<void> {
    const code = await this.exits.read(id);
    const state = this.states.get(id);
    if (code !== undefined && state !== undefined) {
      const oomKilled = await wasOomKilled(this.host, state.cgroupsPath, this.bundles.run(id));
      await this.ended(state, { code, oomKilled, error: '', at: this.clock.now() });
    }
  }

  /** @param run the container when its exit was looked for. It may have been created again since. */
  private async ended(run: ContainerState, exit: ContainerExit): Promise<void> {
    const { id, monitor } = run;
    const state = this.states.get(id);
    const isOver = state === undefined || state.exit !== undefined || state.monitor !== monitor;
    if (isOver || state.phase === 'creating') {
      return;
    }
    // The disk may be full. The listeners are called all the same, and the exit file is there after a restart.
    await this.states.update({ ...state, phase: 'exited', exit }).catch((error: unknown) => {
      this.log.error({ container: id, error: errorMessage(error) }, 'cannot save the exit of a container');
    });
    this.outlets.ended(state);
    this.execs.containerEnded(id);
    this.states.notePaused(id, false);
    this.exitListeners.call(id, exit);
  }

  /** Without conmon nobody learns when the container ends. So it is killed, and its exit says why. */
  private async checkMonitor(state: ContainerState): Promise<void> {
    if (state.exit !== undefined || (state.monitor !== undefined && (await isAlive(state.monitor)))) {
      return;
    }
    // conmon writes the exit file before it ends, so the file may have come meanwhile.
    await this.recordExit(state.id);
    if (this.states.get(state.id)?.exit === undefined) {
      await this.sendSignal(state, SIGKILL);
      const error = 'the container was lost: the host restarted, or its monitor was killed';
      await this.ended(state, { code: EXIT_KILLED, oomKilled: false, error, at: this.clock.now() });
    }
  }

  private async killAndWait(state: ContainerState): Promise<void> {
    await this.sendSignal(state, SIGKILL);
    const ended = withTimeLimit({ clock: this.clock, limitMs: KILL_WAIT_MS }, (signal) =>
      this.wait(state.id, signal),
    );
    await ended.catch(() =>
      this.log.warn({ container: state.id }, 'a killed container did not end in time; removing it by force'),
    );
  }

  private async sendSignal({ id, init, stopSignal }: ContainerState, signal: number): Promise<void> {
    if (init !== undefined) {
      await signalProcess(init, signal);
      if (signal === SIGKILL || signal === signalNumber(stopSignal)) {
        // A paused container would not see the signal.
        await this.living.resume(id);
      }
    }
  }

  /** cAdvisor knows a container by the name of its cgroup. @param parent an absolute path that the user chose */
  private cgroupPath(id: string, parent = `/${this.cgroupParent}`): string {
    return join(parent, shownContainerId(id));
  }

  private scheduleSweep(): void {
    if (this.running) {
      this.sweepTimer = this.clock.after(SWEEP_PERIOD_MS, () => {
        this.background(
          this.sweep().finally(() => this.scheduleSweep()),
          'rechecking the containers',
        );
      });
    }
  }

  private async sweep(): Promise<void> {
    await this.oci.followProgram();
    for (const state of this.states.all()) {
      if (state.phase === 'running') {
        await this.logs.follow(state);
        await this.checkMonitor(state);
      }
    }
  }

  private background(work: Promise<void>, what: string): void {
    this.pending
      .add(work)
      .catch((error: unknown) => this.log.error({ error: errorMessage(error) }, `${what} failed`));
  }
}
