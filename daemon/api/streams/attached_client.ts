// One client that is attached to a container: the container's streams on one connection, in Docker's frames unless it has
// a terminal. A client that takes nothing makes the container wait, for a bounded time. Knows nothing of HTTP.
import type { Duplex } from 'node:stream';
import type { Logger } from '../../../shared/log.ts';
import type { PlainContainer } from '../../../worker/plain_container/plain_container.ts';
import type { ContainerConsole } from '../../../worker/runtime/conmon/console.ts';
import { closeConnection, type ConsoleClient, sendInput, sendOutput } from './console_client.ts';
import { logFrames } from '../containers/container_log.ts';

export interface Wishes {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  /** What the container has written before. */
  readonly logs: boolean;
  /** What it writes from now on, and its input. */
  readonly stream: boolean;
  readonly detachKeys: Buffer;
}

export interface AttachedClient {
  readonly container: Pick<PlainContainer, 'record' | 'view' | 'log' | 'logDetails'>;
  readonly connection: Duplex;
  readonly wants: Wishes;
  /** Both outputs are told apart by frames. */
  readonly isFramed: boolean;
  /** Returns the part of the client's bytes that is input. */
  readonly input: (chunk: Buffer) => Buffer;
}

/**
 * Serves the client until the container or the client ends.
 * @param opening the container's streams; undefined when none are wanted
 */
export async function serveClient(
  client: AttachedClient,
  opening: Promise<ContainerConsole> | undefined,
  { log, signal }: { readonly log: Logger; readonly signal: AbortSignal },
): Promise<void> {
  const { container, wants, connection } = client;
  const { status, taskId } = container.view();
  // The client of a running container follows its log, so that it gets each output once. Clients of a task always
  // read from the log, because a slow client must not hold up the task.
  const isFollowed = opening !== undefined && status === 'running' && (wants.logs || taskId !== undefined);
  const logged = wants.logs || isFollowed ? sendLog(client, isFollowed, signal) : Promise.resolve();
  if (!isFollowed) {
    await logged;
  }
  const console = await opening;
  if (console !== undefined) {
    sendInput(consoleClient(client), console);
    if (isFollowed) {
      console.ignore();
    } else {
      sendOutput(consoleClient(client), console, log);
      return;
    }
  }
  await logged;
  closeConnection(connection);
}

async function sendLog(
  { container, connection, wants, isFramed }: AttachedClient,
  follow: boolean,
  signal: AbortSignal,
): Promise<void> {
  const { stdout, stderr } = wants;
  const options = { follow, stdout, stderr, tail: wants.logs ? -1 : 0, since: 0, until: 0 };
  const format = { timestamps: false, details: false, raw: !isFramed };
  for await (const bytes of logFrames(container, options, format, signal)) {
    if (connection.destroyed) {
      return;
    }
    if (!connection.write(bytes)) {
      await new Promise((resolve) => connection.once('drain', resolve).once('close', resolve));
    }
  }
}

function consoleClient({ container, connection, wants, isFramed, input }: AttachedClient): ConsoleClient {
  const { stdinOnce, spec } = container.record.config;
  const leavesInput = spec.openStdin && stdinOnce && !wants.stdin;
  return { connection, wants, isFramed, input, leavesInput, tty: spec.tty, detachKeys: wants.detachKeys };
}
