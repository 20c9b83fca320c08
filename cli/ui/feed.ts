// A stream from the daemon to the page. Each is a websocket, because a browser keeps only six plain requests open to one host.
import type { WebSocket } from 'ws';
import type { Client } from '../client/client.ts';
import { jsonLines } from '../client/json_lines.ts';
import type { Trouble } from '../../shared/api/ui_messages.ts';
import { refusalOf } from './refusal.ts';

export interface FeedCall {
  readonly api: Client;
  readonly socket: WebSocket;
  readonly query: URLSearchParams;
  /** When the websocket was opened, epoch ms. */
  readonly openedAt: number;
  /** Aborted when the websocket closes. */
  readonly signal: AbortSignal;
}

export type Feed = (call: FeedCall) => Promise<void>;

/** Resolves when the message has left, so that a slow browser slows its own stream. */
export function send(socket: WebSocket, message: unknown): Promise<void> {
  return new Promise((resolve) =>
    socket.send(Buffer.isBuffer(message) ? message : JSON.stringify(message), () => resolve()),
  );
}

export function sendTrouble(socket: WebSocket, error: unknown): Promise<void> {
  return send(socket, { trouble: refusalOf(error).message } satisfies Trouble);
}

/** Copies the JSON lines of one call. */
export function linesFeed(path: string): Feed {
  return async ({ api, socket, signal }) => {
    for await (const line of jsonLines(await api.stream('GET', path, { signal, endless: true }))) {
      await send(socket, line);
    }
  };
}
