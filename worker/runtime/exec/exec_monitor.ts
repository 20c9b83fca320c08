// Starts conmon for one command in a running container. conmon holds the command's streams and outlives the daemon.
// It waits for a byte on the start pipe, reports on the attach pipe that clients can attach, and waits for another
// byte. Then it writes the pid and later the exit code to the sync pipe, each as a line of JSON.
import { chmod, readdir, readFile, readlink, rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Clock } from '../../../shared/clock.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { errorMessage } from '../../../shared/errors.ts';
import { type SpawnedProcess, spawnProcess } from '../../kernel/process/spawn.ts';
import { parseAnswer } from '../conmon/conmon.ts';
import { ContainerConsole } from '../conmon/console.ts';
import type { CommandLine } from '../conmon/oci_runtime.ts';
import { withOomScore } from '../conmon/oom_score.ts';
import { runtimeFailed } from '../errors.ts';
import { identifyProcess } from '../host/process_identity.ts';

const SYNC_FD = 3;
const START_FD = 4;
const ATTACH_FD = 5;
/** Starting takes some tens of milliseconds; a machine at full load may need a thousand times that, not more. */
const START_TIMEOUT_MS = 60_000;

export interface ExecMonitorRequest {
  /** The container's id, as the runtime knows it. */
  readonly containerId: string;
  readonly execId: string;
  /** The directory of this command's files. It already has `process.json`. */
  readonly directory: string;
  readonly runtime: CommandLine;
  readonly terminal: boolean;
  readonly stdin: boolean;
  /** False when no client takes the output. */
  readonly attached: boolean;
  /** The request names a user, who may differ from the container's. */
  readonly isOtherUser: boolean;
  /** The container's. Undefined if it has that of the daemon. */
  readonly oomScoreAdj: number | undefined;
}

export interface StartedExec {
  readonly pid: number;
  /** For the client that started it. */
  readonly console: ContainerConsole | undefined;
  /** Never rejects. Undefined when conmon reported no exit code. */
  readonly exitCode: Promise<number | undefined>;
}

/** @throws SkeinError `runtime-failed` with the runtime's own message */
export async function startExec(
  dependencies: { readonly clock: Clock; readonly conmon: string },
  request: ExecMonitorRequest,
): Promise<StartedExec> {
  const child = begin(dependencies.conmon, request);
  const lines = linesOf(child.pipes.get(SYNC_FD));
  let console: ContainerConsole | undefined;
  try {
    return await withTimeLimit({ clock: dependencies.clock, limitMs: START_TIMEOUT_MS }, async (signal) => {
      signal.addEventListener('abort', () => closeAll(child), { once: true });
      const start = child.pipes.get(START_FD);
      start?.on('error', () => undefined);
      start?.write('1');
      if (request.attached) {
        await firstWord(child.pipes.get(ATTACH_FD));
        console = new ContainerConsole(request.directory);
        if (request.isOtherUser && !request.terminal) {
          // The command can run without it.
          await sharePipes(child, request.directory).catch(() => undefined);
        }
        start?.write('1');
      }
      start?.end();
      const pid = parseAnswer((await lines.next()) ?? '');
      if (typeof pid === 'string') {
        throw runtimeFailed('cannot run the command', pid);
      }
      return { pid, console, exitCode: lines.next().then(exitCodeOf) };
    });
  } catch (error) {
    console?.close();
    closeAll(child);
    throw error;
  }
}

/** The exit code that conmon left on disk; undefined while the command runs. */
export async function readExitCode(directory: string, containerId: string): Promise<number | undefined> {
  const text = await readFile(join(directory, 'exit', containerId), 'utf8').catch(() => '');
  return /^-?\d+$/.test(text.trim()) ? Number(text) : undefined;
}

/** Removes the files of a command that the last daemon was starting, unless its conmon still needs them. */
export async function discardUnstarted(directory: string): Promise<void> {
  if (!(await isMonitored(directory))) {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Whether the command's conmon still runs. */
export async function isMonitored(directory: string): Promise<boolean> {
  const pid = await readFile(join(directory, 'conmon.pid'), 'utf8').catch(() => '');
  return (await identifyProcess(Number(pid))) !== undefined;
}

function begin(conmon: string, request: ExecMonitorRequest): SpawnedProcess {
  try {
    return spawnProcess({
      file: conmon,
      args: execArguments(request),
      env: {
        _OCI_SYNCPIPE: String(SYNC_FD),
        _OCI_STARTPIPE: String(START_FD),
        _OCI_ATTACHPIPE: String(ATTACH_FD),
        PATH: '/usr/sbin:/usr/bin:/sbin:/bin',
      },
      cwd: request.directory,
      readFrom: [SYNC_FD, ATTACH_FD],
      writeTo: [START_FD],
    });
  } catch (error) {
    throw runtimeFailed('conmon', errorMessage(error), error);
  }
}

function execArguments(request: ExecMonitorRequest): readonly string[] {
  const { containerId, execId, directory } = request;
  const runtime = withOomScore(request.runtime, request.oomScoreAdj);
  return [
    '--api-version',
    '1',
    '--full-attach',
    '--no-sync-log',
    '--log-level',
    'error',
    ...runtime.args.flatMap((argument) => ['--runtime-arg', argument]),
    '-c',
    containerId,
    '-u',
    execId,
    '-n',
    execId,
    '-r',
    runtime.file,
    '-b',
    directory,
    '-p',
    join(directory, 'pid'),
    '-P',
    join(directory, 'conmon.pid'),
    '-l',
    'none',
    '--exit-dir',
    join(directory, 'exit'),
    '-e',
    '--exec-process-spec',
    join(directory, 'process.json'),
    ...(request.attached ? ['--exec-attach'] : []),
    ...(request.terminal ? ['-t'] : []),
    ...(request.stdin ? ['-i'] : []),
  ];
}

/**
 * Lets the command open /dev/stdout and its like. crun 1.8 gives these pipes to the container's user, whoever runs the
 * command. The wider mode is safe, because opening a pipe through /proc needs the right to trace its process.
 * @param child conmon's first process, which ends when it has written the pid of the second
 */
async function sharePipes(child: SpawnedProcess, directory: string): Promise<void> {
  await child.exited;
  const descriptors = `/proc/${Number(await readFile(join(directory, 'conmon.pid'), 'utf8'))}/fd`;
  const share = async (path: string): Promise<void> => {
    if ((await readlink(path)).startsWith('pipe:')) {
      await chmod(path, 0o666);
    }
  };
  await Promise.allSettled((await readdir(descriptors)).map((name) => share(join(descriptors, name))));
}

/** Ends conmon. A command that conmon has not started yet ends with its pipes. */
function closeAll(child: SpawnedProcess): void {
  child.kill('SIGKILL');
  for (const pipe of child.pipes.values()) {
    pipe.destroy();
  }
}

/** Reads one line after the other; undefined once the pipe has ended. */
function linesOf(pipe: Socket | undefined): { next(): Promise<string | undefined> } {
  if (pipe === undefined) {
    return { next: async () => undefined };
  }
  pipe.on('error', () => undefined);
  const lines = createInterface({ input: pipe })[Symbol.asyncIterator]();
  return {
    next: async () => {
      const line = await lines.next().catch(() => undefined);
      return line === undefined || line.done === true ? undefined : line.value;
    },
  };
}

async function firstWord(pipe: Socket | undefined): Promise<void> {
  pipe?.on('error', () => undefined);
  await new Promise<void>((resolve) => {
    pipe?.once('data', () => resolve());
    pipe?.once('close', () => resolve());
  });
  pipe?.destroy();
}

function exitCodeOf(line: string | undefined): number | undefined {
  try {
    const answer: unknown = JSON.parse(line ?? '');
    const code: unknown = Reflect.get(Object(answer), 'data') ?? Reflect.get(Object(answer), 'exit_code');
    return typeof code === 'number' ? code : undefined;
  } catch {
    return undefined;
  }
}
