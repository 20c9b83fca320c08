// What can be done with a container while it runs, besides ending it: pause and resume it, change its limits, list its
// processes, and find the kernel's counters of it.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ProcessIdentity } from './host/process_identity.ts';
import { poll } from '../../shared/async/poll.ts';
import type { Clock } from '../../shared/clock.ts';
import type { DesiredContainer } from './api.ts';
import type { OciRuntime } from './conmon/oci_runtime.ts';
import { checkProcessors } from './container_check.ts';
import { cgroupDirectory, processesIn } from './host/cgroups.ts';
import { findDevices } from './host/device_nodes.ts';
import { freeze, freezerOf, isFrozen, thaw } from './host/freezer.ts';
import type { HostFacts } from './host/host_facts.ts';
import { listProcesses, type ProcessList } from './host/process_list.ts';
import { buildResources } from './spec/resource_limits.ts';
import { type Limited, type Supported, supportedLimits } from './spec/supported_limits.ts';
import type { ContainerStates } from './state/container_states.ts';
import { guardPause, removeMark } from './held_pause.ts';

export interface LivingContainersDependencies {
  readonly clock: Clock;
  readonly host: HostFacts;
  readonly states: ContainerStates;
  readonly oci: Pick<OciRuntime, 'update'>;
  /** The container's directory for run-time files. */
  readonly run: (id: string) => string;
}

/** Controllers that count what a container uses. */
const COUNTING = ['cpu', 'cpuacct', 'memory', 'pids', 'blkio', 'io'] as const;

/** A prepared task waits for its restart delay, or until the task before it has stopped: 10 s by default. */
const START_WAIT = { everyMs: 100, limitMs: 15_000 } as const;

/** Most pauses of a backup are shorter. */
const PAUSE_WAIT = { everyMs: 100, limitMs: 15_000 } as const;

const END_WAIT = { everyMs: 10, limitMs: 2_000 } as const;

/** See `CounterPlaces` of worker/measures. */
export interface CountedContainer {
  readonly isUnified: boolean;
  readonly directories: Readonly<Record<string, string>>;
  readonly pid: number;
}

export interface HeldContainer {
  /** False if it has run or ended since it was held. */
  isUnbroken(): Promise<boolean>;
  release(): Promise<void>;
}

export class LivingContainers {
  private readonly dependencies: LivingContainersDependencies;
  private readonly holdListeners = new Set<(id: string, isHeld: boolean) => void>();

  constructor(dependencies: LivingContainersDependencies) {
    this.dependencies = dependencies;
  }

  /** After a restart of skeind: the container may be paused. */
  async takeUp(id: string): Promise<void> {
    const { host, states, run } = this.dependencies;
    const { cgroupsPath } = states.require(id);
    if (await removeMark(run(id))) {
      await thaw(host, cgroupsPath);
    }
    states.notePaused(id, await isFrozen(host, cgroupsPath));
  }

  /** A pause that also ends after the limit, and when skeind dies. A container that a person has paused stays paused. */
  async hold(id: string, limitMs: number): Promise<HeldContainer> {
    const { host, states, run } = this.dependencies;
    const { cgroupsPath } = states.require(id);
    let release = async (): Promise<void> => undefined;
    if (states.infoOf(id)?.isPaused !== true) {
      const freezer = freezerOf(host, cgroupsPath);
      const endGuard = freezer && (await guardPause(run(id), freezer, limitMs));
      release = () =>
        this.resume(id)
          .finally(endGuard)
          .finally(() => this.tellHold(id, false));
      await this.pause(id).catch(async (error: unknown) => {
        await release();
        throw error;
      });
      this.tellHold(id, true);
    }
    const pauses = this.pausesOf(id);
    return {
      release,
      isUnbroken: async () => (await isFrozen(host, cgroupsPath)) && this.pausesOf(id) === pauses,
    };
  }

  /** Returns a function that removes the listener. */
  onHold(listener: (id: string, isHeld: boolean) => void): () => void {
    this.holdListeners.add(listener);
    return () => this.holdListeners.delete(listener);
  }

  /** How often it was paused since skeind started. */
  pausesOf(id: string): number {
    return this.dependencies.states.pausesOf(id);
  }

  async pause(id: string): Promise<void> {
    const { states } = this.dependencies;
    await this.unlessEnded(id, () => freeze(this.dependencies, states.require(id).cgroupsPath));
    // It may have ended meanwhile, and its next run must not count as paused.
    states.notePaused(id, states.get(id)?.phase === 'running');
  }

  /** Does nothing if the container is not paused. */
  async resume(id: string): Promise<void> {
    const { host, states } = this.dependencies;
    if (states.infoOf(id)?.isPaused === true) {
      await thaw(host, states.require(id).cgroupsPath);
      states.notePaused(id, false);
    }
  }

  /** Waits, up to a limit, while the container is being started and its owner does not say that it runs. */
  async whileStarting(id: string, isRunning: () => boolean): Promise<void> {
    const { clock, states } = this.dependencies;
    await poll(
      { clock, ...START_WAIT },
      () => (states.get(id)?.phase ?? 'exited') === 'exited' || isRunning() || undefined,
    );
  }

  /** Waits, up to a limit, while the container is paused. */
  async whilePaused(id: string): Promise<void> {
    const { clock, states } = this.dependencies;
    await poll({ clock, ...PAUSE_WAIT }, () => states.infoOf(id)?.isPaused !== true || undefined);
  }

  /** Without the limits that this host lacks. */
  supported<T extends Limited>(asked: T): Supported<T> {
    return supportedLimits(asked, this.dependencies.host);
  }

  isKnown(id: string): boolean {
    return this.dependencies.states.get(id) !== undefined;
  }

  /** Where the kernel counts what the container uses. Undefined if it does not run. */
  countersOf(id: string): CountedContainer | undefined {
    const { host, states } = this.dependencies;
    const state = states.get(id);
    if (state?.phase !== 'running' || state.init === undefined) {
      return undefined;
    }
    const directories = COUNTING.flatMap((controller) => {
      const directory = cgroupDirectory(host, controller, state.cgroupsPath);
      return directory === undefined ? [] : [[controller, directory] as const];
    });
    return {
      isUnified: host.cgroupMode === 'v2',
      directories: Object.fromEntries(directories),
      pid: state.init.pid,
    };
  }

  /**
   * Gives the container the limits of the plan.
   * @param options.isApplied false: only checks them
   * @throws SkeinError `bad-container-spec`, `limit-unsupported`, `runtime-failed`
   */
  async limit(
    id: string,
    plan: DesiredContainer,
    { isApplied }: { readonly isApplied: boolean },
  ): Promise<void> {
    const { host, oci, run } = this.dependencies;
    checkProcessors(plan, host);
    const found = await findDevices({}, plan.limits);
    const { devices: _fixed, ...resources } = buildResources(this.supported(plan).kept, host, found);
    if (isApplied) {
      const path = join(run(id), 'limits.json');
      await writeFile(path, JSON.stringify(resources), { mode: 0o600 });
      await this.unlessEnded(id, async () => {
        await oci.update(id, path);
        await this.allowProcesses(id, plan);
      });
    }
  }

  /**
   * @param options of `ps`, apart by blanks. Empty: `-ef`
   * @throws SkeinError `bad-ps-options`, `ps-failed`, `runtime-missing`
   */
  async pids(id: string): Promise<readonly number[]> {
    const { host, states } = this.dependencies;
    return processesIn(host, states.require(id).cgroupsPath);
  }

  async processes(id: string, options: string): Promise<ProcessList> {
    const { clock, host, states } = this.dependencies;
    const pids = await processesIn(host, states.require(id).cgroupsPath);
    return await listProcesses({ clock }, options, new Set(pids));
  }

  /** The first process of a container that runs. Otherwise undefined. */
  initOf(id: string): ProcessIdentity | undefined {
    const state = this.dependencies.states.get(id);
    return state?.phase === 'running' ? state.init : undefined;
  }

  /** After a failure: whether this run's end explains it. conmon reports an end a moment after it happened. */
  async endsSoon(id: string, init: ProcessIdentity | undefined): Promise<boolean> {
    const hasEnded = () => init === undefined || this.initOf(id)?.pid !== init.pid || undefined;
    return (await poll({ clock: this.dependencies.clock, ...END_WAIT }, hasEnded)) === true;
  }

  private tellHold(id: string, isHeld: boolean): void {
    for (const listener of this.holdListeners) {
      listener(id, isHeld);
    }
  }

  private async unlessEnded(id: string, work: () => Promise<void>): Promise<void> {
    const init = this.initOf(id);
    try {
      await work();
    } catch (error) {
      if (!(await this.endsSoon(id, init))) {
        throw error;
      }
    }
  }

  /** The OCI runtimes cannot take this limit away. */
  private async allowProcesses(id: string, { resources }: DesiredContainer): Promise<void> {
    const { host, states } = this.dependencies;
    const directory = cgroupDirectory(host, 'pids', states.require(id).cgroupsPath);
    if (directory !== undefined && (resources?.limits.pids ?? 0) === 0) {
      await writeFile(join(directory, 'pids.max'), 'max', { flag: 'r+' });
    }
  }
}
