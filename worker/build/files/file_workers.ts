// The processes that copy and pack files for builds. One takes job after job, because starting it costs more than most steps. A
// job that fails or is cancelled ends its process.
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { ExactReader } from '../../../shared/async/exact_reader.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { readError } from '../../image/layers/unpack_messages.ts';
import { type SpawnedProcess, spawnProcess } from '../../kernel/process/spawn.ts';
import { type FileJob, FRAME, FRAME_HEAD_BYTES } from './job.ts';

/** Each takes about 50 MB. */
const IDLE_MAX = 4;
/** People build again after an edit. */
const IDLE_MS = 60_000;

interface FileWorker {
  readonly child: SpawnedProcess;
  readonly answers: ExactReader;
}

export class FileWorkers {
  private readonly clock: Clock;
  private readonly idle = new Map<FileWorker, { cancel(): void }>();

  constructor({ clock }: { readonly clock: Clock }) {
    this.clock = clock;
  }

  /** After the last job. */
  async stop(): Promise<void> {
    await Promise.all([...this.idle.keys()].map((worker) => this.end(worker)));
  }

  /** Starts a process for a job that will come soon. */
  warm(): void {
    if (this.idle.size === 0) {
      this.keep(this.spawn());
    }
  }

  async run(job: FileJob, signal: AbortSignal): Promise<string> {
    return (await buffer(this.read(job, signal))).toString();
  }

  /** The job begins when its answer is first read. */
  async *read(job: FileJob, signal: AbortSignal): AsyncGenerator<Buffer> {
    signal.throwIfAborted();
    const worker = [...this.idle.keys()].at(-1) ?? this.spawn();
    this.wake(worker);
    const kill = (): void => void this.end(worker);
    signal.addEventListener('abort', kill, { once: true });
    let isDone = false;
    try {
      worker.child.pipes.get(0)?.write(`${JSON.stringify(job)}\n`);
      yield* answerOf(worker.answers);
      isDone = !signal.aborted;
    } catch (error) {
      throw signal.aborted ? signal.reason : error;
    } finally {
      signal.removeEventListener('abort', kill);
      if (isDone && this.idle.size < IDLE_MAX) {
        this.keep(worker);
      } else {
        await this.end(worker);
      }
    }
  }

  private spawn(): FileWorker {
    const child = spawnProcess({
      file: process.execPath,
      args: [join(import.meta.dirname, 'file_process.js'), String(process.pid)],
      env: {},
      readFrom: [1],
      writeTo: [0],
    });
    for (const pipe of child.pipes.values()) {
      pipe.on('error', () => undefined);
    }
    const output = child.pipes.get(1);
    if (output === undefined) {
      throw workerEnded();
    }
    const worker = { child, answers: new ExactReader(output, workerEnded) };
    void child.exited.then(() => (this.idle.has(worker) ? this.end(worker) : undefined));
    return worker;
  }

  private keep(worker: FileWorker): void {
    this.idle.set(
      worker,
      this.clock.after(IDLE_MS, () => void this.end(worker)),
    );
  }

  private wake(worker: FileWorker): void {
    this.idle.get(worker)?.cancel();
    this.idle.delete(worker);
  }

  private async end(worker: FileWorker): Promise<void> {
    this.wake(worker);
    worker.child.kill('SIGKILL');
    for (const pipe of worker.child.pipes.values()) {
      pipe.destroy();
    }
    await worker.child.exited;
  }
}

async function* answerOf(answers: ExactReader): AsyncGenerator<Buffer> {
  for (
    let head = await answers.take(FRAME_HEAD_BYTES);
    head[0] !== FRAME.done;
    head = await answers.take(FRAME_HEAD_BYTES)
  ) {
    const body = await answers.take(head.readUInt32LE(1));
    if (head[0] === FRAME.failed) {
      throw readError(JSON.parse(body.toString()));
    }
    yield body;
  }
}

function workerEnded(): SkeinError {
  return new SkeinError(
    'internal',
    'helper-failed',
    'the process that copies files has ended: does this node lack memory?',
  );
}
