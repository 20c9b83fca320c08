// Starts the next helper process while the present one works. Node.js needs longer to start than a small copy takes, and
// one `docker cp` makes two or three requests.
import type { Clock, Timer } from '../../shared/clock.ts';
import { type SpawnedProcess, type SpawnRequest, spawnProcess } from '../kernel/process/spawn.ts';

/** Longer than the pauses of a script. After that the spare gives its memory back. */
const KEPT_MS = 30_000;

export class SpareProcess {
  private readonly clock: Clock;
  private readonly request: SpawnRequest;
  private spare: { readonly child: SpawnedProcess; readonly timer: Timer } | undefined;

  /** @param request of a program that does nothing until it gets input */
  constructor(dependencies: { readonly clock: Clock }, request: SpawnRequest) {
    this.clock = dependencies.clock;
    this.request = request;
  }

  /** A process for the caller alone. Errors of its pipes are ignored. @throws what `spawnProcess` throws */
  take(): SpawnedProcess {
    const taken = this.borrow();
    try {
      this.keep(this.spawn());
    } catch {
      // The next caller starts its own process, and gets the error.
    }
    return taken;
  }

  /** As `take`, for a caller that will `keep` the process afterwards. No other one is started ahead. */
  borrow(): SpawnedProcess {
    return this.release() ?? this.spawn();
  }

  /** Makes a process that waits for input the spare. Ends the present one. */
  keep(child: SpawnedProcess): void {
    void this.stop();
    this.spare = { child, timer: this.clock.after(KEPT_MS, () => void this.stop()) };
  }

  async stop(): Promise<void> {
    const child = this.release();
    child?.kill('SIGKILL');
    for (const pipe of child?.pipes.values() ?? []) {
      pipe.destroy();
    }
    await child?.exited;
  }

  private release(): SpawnedProcess | undefined {
    const { spare } = this;
    this.spare = undefined;
    spare?.timer.cancel();
    return spare?.child;
  }

  private spawn(): SpawnedProcess {
    const child = spawnProcess(this.request);
    for (const pipe of child.pipes.values()) {
      pipe.on('error', () => undefined);
    }
    void child.exited.then(() => (this.spare?.child === child ? this.stop() : undefined));
    return child;
  }
}
