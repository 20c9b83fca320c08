// Whether an address answers, asked again and again from a network namespace by a process of its own.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const probers = new Set<ChildProcess>();

export interface WatchPace {
  /** From one attempt to the next; they overlap. */
  readonly periodMs: number;
  /** An attempt that has no answer by then has failed. */
  readonly limitMs: number;
}

/** To see a change as soon as it is there. */
const QUICK: WatchPace = { periodMs: 10, limitMs: 250 };

export class Watch {
  /** When it began to answer, milliseconds since 1970; 0 while it does not. */
  up = 0;
  /** When the last attempt that failed was begun, milliseconds since 1970; 0 before the first. */
  failed = 0;
  /** The same for attempts that succeeded, but only with a second SYN. */
  late = 0;
  readonly ready: Promise<void>;

  /** @param namespace path of the network namespace to ask from */
  constructor(namespace: string, address: string, port: number, pace = QUICK) {
    const prober = fileURLToPath(new URL('prober.js', import.meta.url));
    const { periodMs, limitMs } = pace;
    const command = [process.execPath, prober, address, ...[port, periodMs, limitMs].map(String)];
    const child = spawn('nsenter', [`--net=${namespace}`, ...command], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    probers.add(child);
    const lines = createInterface({ input: child.stdout });
    this.ready = once(lines, 'line').then(() => undefined);
    lines.on('line', (line) => this.note(line));
  }

  private note(line: string): void {
    const [word, when] = line.split(' ');
    if (word === 'up') {
      this.up = Number(when);
    } else if (word === 'down') {
      this.up = 0;
    } else if (word === 'failed' || word === 'late') {
      this[word] = Math.max(this[word], Number(when));
    }
  }
}

/** Ends all probers. */
export function endWatches(): void {
  for (const prober of probers) {
    prober.kill('SIGKILL');
  }
  probers.clear();
}
