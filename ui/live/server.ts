// Calls and websockets to `skein ui`. Every address is relative, so the page works behind a path prefix.
import { SOCKET_PROTOCOL, type Trouble } from '../../shared/api/ui_messages.ts';
import { after } from './clock.ts';

const KEY_NAME = `skein-session:${location.pathname}`;
const RETRY_MS = { first: 500, longest: 8_000 };
const NO_ANSWER = 'skein ui does not answer. Is it still running?';

const sessionKey = () => localStorage.getItem(KEY_NAME) ?? 'none';

export async function call<T>(method: string, path: string, body?: object): Promise<T> {
  const unanswered = () => Promise.reject(new Error(NO_ANSWER));
  const response = await fetch(`api/${path}`, {
    method,
    headers: { 'x-skein-session': sessionKey() },
    body: body === undefined ? null : JSON.stringify(body),
  }).catch(unanswered);
  const answer = await response.json().catch(unanswered);
  if (!response.ok) {
    throw new Error(answer.message);
  }
  return answer;
}

export async function signIn(secret: string, name: string): Promise<void> {
  const { key } = await call<{ readonly key: string }>('POST', 'session', { secret, name });
  localStorage.setItem(KEY_NAME, key);
}

export function openSocket(path: string): WebSocket {
  const url = new URL(`api/${path}`, location.href).href.replace(/^http/, 'ws');
  return new WebSocket(url, [SOCKET_PROTOCOL, sessionKey()]);
}

export interface Follower<T> {
  /** @param isFirst the stream begins anew with this message */
  onMessage(message: T, isFirst: boolean): void;
  onTrouble(text: string): void;
  onOpen?(): void;
}

/** Reads a stream, and opens it again whenever it ends. @returns a function that stops this */
export function follow<T extends object>(path: string, follower: Follower<T>): () => void {
  let stop: () => void;
  let delayMs = RETRY_MS.first;
  const open = () => {
    const socket = openSocket(path);
    let isFirst = true;
    let trouble = NO_ANSWER;
    socket.onopen = () => {
      trouble = 'The connection ended.';
      follower.onOpen?.();
    };
    socket.onmessage = ({ data }) => {
      const message: T | Trouble = JSON.parse(data);
      if ('trouble' in message) {
        trouble = message.trouble;
        follower.onTrouble(trouble);
      } else {
        follower.onMessage(message, isFirst);
        isFirst = false;
        delayMs = RETRY_MS.first;
      }
    };
    socket.onclose = () => {
      follower.onTrouble(trouble);
      stop = after(delayMs, open);
      delayMs = Math.min(2 * delayMs, RETRY_MS.longest);
    };
    stop = () => {
      socket.onclose = null;
      socket.close();
    };
  };
  open();
  return () => stop();
}
