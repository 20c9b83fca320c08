// Joins a websocket to a shell in a task's container, on any node.
import { addAbortSignal, type Duplex } from 'node:stream';
import type { Client } from '../client/client.ts';
import type { Task } from '../client/types.ts';
import { type FeedCall, send } from './feed.ts';
import { checkedId, jsonFields, Refusal } from './refusal.ts';

/** The shell first tells its process id, in a sequence that terminals do not show. */
const START = String.raw`printf '\033]7780;%s\007' $$; command -v bash >/dev/null && exec bash; exec sh`;
const TOLD_PID = /\]7780;(\d+)/;

export async function shellFeed(call: FeedCall): Promise<void> {
  const { api, socket, query, signal } = call;
  // Keys wait in the network until the shell runs.
  socket.pause();
  const { container, execId, shell } = await startShell(api, query).finally(() => socket.resume());
  copyInput(call, execId, shell);
  let pid: string | undefined;
  let isFirst = true;
  try {
    for await (const chunk of shell) {
      // A page that closes at once must not end the stream before the process id has come.
      if (isFirst) {
        addAbortSignal(signal, shell);
        isFirst = false;
      }
      pid ??= TOLD_PID.exec(String(chunk))?.[1];
      await send(socket, chunk);
    }
  } finally {
    // An exec outlives its connection. Without this, every closed tab would leave a shell behind.
    if (signal.aborted && pid !== undefined) {
      const hangUp = await createExec(api, container, { Cmd: ['sh', '-c', `kill -HUP ${pid}`] });
      await api.post(`/exec/${hangUp}/start`, { body: { Detach: true } });
    }
  }
}

async function startShell(api: Client, query: URLSearchParams) {
  const { Status } = await api.get<Task>(`/tasks/${checkedId(query.get('task'))}`);
  if (Status.State !== 'running') {
    throw new Refusal(409, 'this task does not run: choose another replica');
  }
  const container = checkedId(Status.ContainerStatus?.ContainerID);
  const streams = { Tty: true, AttachStdin: true, AttachStdout: true, AttachStderr: true };
  const execId = await createExec(api, container, {
    ...streams,
    Env: ['TERM=xterm-256color'],
    Cmd: ['sh', '-c', START],
  });
  const ConsoleSize = [Number(query.get('rows')), Number(query.get('columns'))];
  const shell = await api.upgrade(`/exec/${execId}/start`, { body: { Tty: true, ConsoleSize } });
  return { container, execId, shell };
}

async function createExec(api: Client, container: string, body: object): Promise<string> {
  return (await api.post<{ readonly Id: string }>(`/containers/${container}/exec`, { body })).Id;
}

function copyInput({ api, socket }: FeedCall, execId: string, shell: Duplex): void {
  const resize = async (message: string) => {
    const { rows, columns } = jsonFields(message);
    await api.post(`/exec/${execId}/resize`, { query: { h: Number(rows), w: Number(columns) } });
  };
  shell.on('drain', () => socket.resume());
  socket.on('message', (data, isBinary) => {
    if (!isBinary) {
      // The shell may have ended a moment ago.
      resize(String(data)).catch(() => undefined);
    } else if (shell.writable && !shell.write(data)) {
      socket.pause();
    }
  });
}
