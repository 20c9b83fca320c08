// Finds out whether a host is up although its daemon is silent. The kernel of a running host answers a connection,
// with a refusal where nothing listens.
import { createConnection, isIP } from 'node:net';
import type { Clock } from '../../shared/clock.ts';

/** Managers listen on this port. A worker's kernel refuses the connection, which is an answer too. */
const PROBE_PORT = 2377;
/** A packet may get lost, and the kernel repeats the first packet of a connection only after a second. */
const ATTEMPTS = 4;
/** From one attempt to the next, ms. All attempts wait until the end, so that a distant host is heard too. */
const ATTEMPT_GAP_MS = 200;
const HOST_AND_PORT = /^\[?(.*?)\]?:(\d+)$/;
const MAX_PORT = 65_535;
/** With these errors, nobody answered for the host. */
const SILENCE: ReadonlySet<string> = new Set(['EHOSTUNREACH', 'ETIMEDOUT']);

/** @returns true when a kernel answered for the address; false for silence and for a router's "unreachable" */
export async function hostLives(clock: Clock, address: string): Promise<boolean> {
  if (address === '') {
    return false;
  }
  const answer = new AbortController();
  const attempts: Probe[] = [];
  while (attempts.length < ATTEMPTS && !answer.signal.aborted) {
    attempts.push(tryConnection(address, PROBE_PORT, (result) => result === 'answered' && answer.abort()));
    await clock.sleep(ATTEMPT_GAP_MS, answer.signal).catch(() => undefined);
  }
  // If this process was blocked, the answer is already here and is read in this turn of the event loop.
  await new Promise((resolve) => setImmediate(resolve));
  for (const attempt of attempts) {
    attempt.cancel();
  }
  return answer.signal.aborted;
}

export interface Probe {
  cancel(): void;
}

/** `unsent` is a fault of this host, such as a lack of ports or routes. It says nothing about the other one. */
export type ProbeResult = 'answered' | 'unsent';

/**
 * Sends one probe to an IP address, or to `host:port`. Calls back once at most: not at once, not for silence, and not
 * after `cancel`. The caller must cancel every probe.
 */
export type SendProbe = (address: string, onResult: (result: ProbeResult) => void) => Probe;

export const sendProbe: SendProbe = (address, onResult) => {
  const [, host = address, port = PROBE_PORT] =
    isIP(address) === 0 ? (HOST_AND_PORT.exec(address) ?? []) : [];
  if (isIP(host) === 0 || Number(port) > MAX_PORT) {
    // A silent name server would look like a silent host.
    const later = setImmediate(onResult, 'unsent');
    return { cancel: () => clearImmediate(later) };
  }
  return tryConnection(host, Number(port), onResult);
};

function tryConnection(host: string, port: number, onResult: (result: ProbeResult) => void): Probe {
  let isCancelled = false;
  const socket = createConnection({ host, port }, () => onResult('answered'));
  socket.on('error', ({ code = '', syscall }: NodeJS.ErrnoException) => {
    if (!isCancelled && syscall === 'connect' && !SILENCE.has(code)) {
      onResult(code === 'ECONNREFUSED' ? 'answered' : 'unsent');
    }
  });
  return {
    cancel: () => {
      isCancelled = true;
      socket.destroy();
    },
  };
}
