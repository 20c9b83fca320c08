// The events of one task's container, in the order that Docker's have: a program that ends at once has its exit noted before
// its start.
import { emitEnd } from '../runtime/end_event.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';

export class TaskEvents {
  private readonly runtime: ContainerRuntime;
  private readonly id: string;
  private phase: 'new' | 'started' | 'ended' = 'new';
  private isStopped = false;

  constructor(runtime: ContainerRuntime, id: string) {
    this.runtime = runtime;
    this.id = id;
  }

  created(): void {
    this.runtime.emit(this.id, 'create');
  }

  /** An earlier daemon emitted its start. */
  resumed(): void {
    this.phase = 'started';
  }

  started(): void {
    if (this.phase === 'new') {
      this.phase = 'started';
      this.runtime.emit(this.id, 'start');
    }
  }

  /** It was told to end. */
  stopped(): void {
    this.isStopped = true;
  }

  ended(): void {
    const info = this.runtime.get(this.id);
    if (info?.exit === undefined || this.phase === 'ended') {
      return;
    }
    this.started();
    this.phase = 'ended';
    emitEnd(this.runtime, this.id, { ...info.exit, startedAt: info.startedAt });
    if (this.isStopped) {
      this.runtime.emit(this.id, 'stop');
    }
  }

  /** Its container is removed. The node keeps its log. */
  async remove(): Promise<void> {
    const existed = this.runtime.get(this.id) !== undefined;
    await this.runtime.remove(this.id, 'keep');
    if (existed) {
      this.runtime.emit(this.id, 'destroy');
    }
  }
}
