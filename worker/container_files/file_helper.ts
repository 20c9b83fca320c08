// Starts helper processes for the files of containers, and watches them. Knows nothing of containers.
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { Semaphore } from '../../shared/async/semaphore.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { readError } from '../image/layers/unpack_messages.ts';
import { killWhenAborted } from '../kernel/process/child_result.ts';
import { type SpawnedProcess, textOf } from '../kernel/process/spawn.ts';
import { clientIdle, helperFailed } from './errors.ts';
import { ANSWER_FD, type FileAnswer, type FileRequest, leavesNoTrace, REQUEST_FD } from './file_request.ts';
import { linesOf } from './lines.ts';
import { SpareProcess } from './spare_process.ts';

/** Each is a Node process of about 40 MB. */
const PROCESSES_MAX = 16;
/** A stopped container cannot start while a client copies its files. This is the longest pause of a client. */
const IDLE_MAX_MS = 5 * 60_000;
/** A killed process ends within milliseconds, unless a server does not answer. */
const EXIT_WAIT_MS = 10_000;
const PROBLEM_MAX_BYTES = 2000;

/** A helper that has found the files. */
export interface FileWork {
  readonly pid: number;
  readonly ready: Extract<FileAnswer, { kind: 'ready' }>;
  readonly input: Writable;
  readonly output: Readable;
}

export interface FileHelperOptions {
  /** The built `file_process.js`. */
  readonly entry?: string;
}

export class FileHelper {
  private readonly clock: Clock;
  private readonly spare: SpareProcess;
  private readonly processes = new Semaphore(PROCESSES_MAX);
  private readonly outputs = new WeakMap<SpawnedProcess, HelperOutput>();

  constructor(dependencies: { readonly clock: Clock }, options: FileHelperOptions = {}) {
    this.clock = dependencies.clock;
    this.spare = new SpareProcess(dependencies, {
      file: process.execPath,
      args: [options.entry ?? join(import.meta.dirname, 'file_process.js')],
      env: { PATH: process.env['PATH'] ?? '' },
      readFrom: [1, 2, ANSWER_FD],
      writeTo: [0, REQUEST_FD],
    });
  }

  /** Ends the helper that waits for work. */
  stop(): Promise<void> {
    return this.spare.stop();
  }

  /**
   * Runs a helper to its end.
   * @param onReady gets its streams. Their user must handle their errors
   * @throws the helper's error, or the signal's reason
   */
  run(
    request: Omit<FileRequest, 'parent'>,
    signal: AbortSignal,
    onReady: (work: FileWork) => void,
  ): Promise<void> {
    return this.processes.run(async () => {
      signal.throwIfAborted();
      const ending = new ChildAbort(signal);
      const child = leavesNoTrace(request) ? this.spare.borrow() : this.spare.take();
      let isKept = false;
      killWhenAborted(child, ending.signal);
      const watch = this.watchClient(child, () => ending.abort(clientIdle(IDLE_MAX_MS)));
      try {
        const last = await this.follow(child, { ...request, parent: process.pid }, onReady);
        isKept = leavesNoTrace(request) && !ending.signal.aborted;
        if (last.kind === 'failed') {
          throw readError(last.error);
        }
      } catch (error) {
        throw ending.signal.aborted ? ending.signal.reason : error;
      } finally {
        watch.stop();
        ending.release();
        await (isKept ? this.spare.keep(child) : this.dismiss(child));
      }
    });
  }

  /** @returns the helper's last answer to the request */
  private async follow(
    child: SpawnedProcess,
    request: FileRequest,
    onReady: (work: FileWork) => void,
  ): Promise<FileAnswer> {
    const [input, output, answers] = [child.pipes.get(0), child.pipes.get(1), child.pipes.get(ANSWER_FD)];
    if (input === undefined || output === undefined || answers === undefined) {
      throw new Error('the helper has no pipes');
    }
    const said = this.outputs.get(child) ?? {
      answers: linesOf(answers),
      problem: textOf(child.pipes.get(2), PROBLEM_MAX_BYTES).catch(() => ''),
    };
    this.outputs.set(child, said);
    child.pipes.get(REQUEST_FD)?.write(`${JSON.stringify(request)}\n`);
    for (let line = await said.answers.next(); line.done !== true; line = await said.answers.next()) {
      const answer: FileAnswer = JSON.parse(line.value);
      if (answer.kind !== 'ready') {
        return answer;
      }
      onReady({ pid: child.pid, ready: answer, input, output });
    }
    throw helperFailed(await said.problem);
  }

  /** Waits for the end of a helper, because its mounts end with it. */
  private async dismiss(child: SpawnedProcess): Promise<void> {
    child.pipes.get(REQUEST_FD)?.destroy();
    child.pipes.get(ANSWER_FD)?.destroy();
    await withTimeLimit({ clock: this.clock, limitMs: EXIT_WAIT_MS }, () => child.exited).catch(
      () => undefined,
    );
  }

  /** Calls `onIdle` when the helper has waited for the client during a whole period. */
  private watchClient(child: SpawnedProcess, onIdle: () => void): { stop(): void } {
    const [input, output] = [child.pipes.get(0), child.pipes.get(1)];
    const moved = (): number => (input?.bytesWritten ?? 0) + (output?.bytesRead ?? 0);
    let before = -1;
    const check = (): void => {
      const isAwaited = input?.writableEnded === false && input.writableLength === 0;
      if (moved() === before && (isAwaited || (output?.readableLength ?? 0) > 0)) {
        onIdle();
        return;
      }
      before = moved();
      timer = this.clock.after(IDLE_MAX_MS, check);
    };
    let timer = this.clock.after(IDLE_MAX_MS, check);
    return { stop: () => timer.cancel() };
  }
}

/** The readers of a helper's pipes. They last over all its requests. */
interface HelperOutput {
  readonly answers: AsyncGenerator<string>;
  readonly problem: Promise<string>;
}
