// The state of each container, in memory and in its state file.
import { Turns } from '../../../shared/async/turns.ts';
import type { ContainerInfo } from '../api.ts';
import { type ContainerState, infoOf, saveState } from './state_file.ts';
import { containerNotFound } from '../errors.ts';
import type { HealthReport } from '../health/health_check.ts';

export class ContainerStates {
  private readonly bundle: (id: string) => string;
  private readonly states = new Map<string, ContainerState>();
  private readonly health = new Map<string, HealthReport>();
  private readonly paused = new Set<string>();
  private readonly pauses = new Map<string, number>();
  private readonly writes = new Turns();

  /** @param bundle directory of a container's state file */
  constructor(bundle: (id: string) => string) {
    this.bundle = bundle;
  }

  get(id: string): ContainerState | undefined {
    return this.states.get(id);
  }

  /** @throws SkeinError `container-not-found` */
  require(id: string): ContainerState {
    const state = this.states.get(id);
    if (state === undefined) {
      throw containerNotFound(id);
    }
    return state;
  }

  all(): readonly ContainerState[] {
    return [...this.states.values()];
  }

  /** Changes the state in memory only. */
  note(state: ContainerState): void {
    this.states.set(state.id, state);
  }

  /** What callers of the runtime see of it. */
  infoOf(id: string): ContainerInfo | undefined {
    const state = this.states.get(id);
    const health = this.health.get(id);
    return (
      state && {
        ...infoOf(state),
        ...(health !== undefined && { health }),
        ...(this.paused.has(id) && { isPaused: true }),
      }
    );
  }

  /** In memory only: the kernel knows it too. */
  notePaused(id: string, isPaused: boolean): void {
    if (isPaused) {
      this.paused.add(id);
      this.pauses.set(id, this.pausesOf(id) + 1);
    } else {
      this.paused.delete(id);
    }
  }

  pausesOf(id: string): number {
    return this.pauses.get(id) ?? 0;
  }

  noteHealth(id: string, report: HealthReport): void {
    if (this.states.has(id)) {
      this.health.set(id, report);
    }
  }

  /** Resolves when the writes of its file that have begun are over. */
  written(id: string): Promise<void> {
    return this.writes.run(id, () => Promise.resolve());
  }

  forget(id: string): void {
    this.states.delete(id);
    this.health.delete(id);
    this.pauses.delete(id);
    this.paused.delete(id);
  }

  /** Changes the state in memory and in the file. Writes take turns, because two at once would mix in the file. */
  async update(state: ContainerState): Promise<void> {
    const { id } = state;
    this.states.set(id, state);
    await this.writes.run(id, () => saveState(this.bundle(id), this.states.get(id) ?? state));
  }
}
