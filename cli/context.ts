// What a command works with: streams, environment, the API, time and Ctrl-C. Commands touch the world only through it, so
// tests see every byte.
import type { Client } from './client/client.ts';

/** Where text goes; a terminal also tells its size. */
export interface Output {
  /** Control characters in a string are escaped. Bytes pass as they are. */
  write(chunk: string | Uint8Array): boolean;
  readonly isTTY?: boolean;
  readonly columns?: number | undefined;
  readonly rows?: number | undefined;
  once(event: 'drain', listener: () => void): unknown;
}

/** Where text comes from; a terminal can stop showing it. */
export type Input = NodeJS.ReadableStream & {
  readonly isTTY?: boolean;
  setRawMode?(isRaw: boolean): unknown;
};

export interface Context {
  readonly stdin: Input;
  readonly stdout: Output;
  readonly stderr: Output;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Connects when first used. */
  readonly api: Client;
  /** Milliseconds since 1970. */
  now(): number;
  /** Resolves after the time, or at once when the signal fires. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  /** Aborted by Ctrl-C. If a command never asks for this signal, Ctrl-C ends the process. */
  readonly interrupt: { signal(): AbortSignal };
  /** Sends every key as it is typed, and shows what comes as it comes. False: the terminal is as before. */
  setRawTerminal(isRaw: boolean): Promise<void>;
  /**
   * Calls the listener for each signal to this process, also when the terminal's size changes (SIGWINCH). Meanwhile signals do
   * not end the process. Returns a function that ends this.
   */
  onSignal(listener: (signal: string) => void): () => void;
}
