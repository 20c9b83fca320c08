// Lets a few TLS handshakes run at a time. Thousands at once would hold up the event loop until all of them time out, and
// the established connections with them. A caller waits here at almost no cost, and addresses take turns.
//
// Agents wait long for their place, but other callers and agents of earlier releases give up after five seconds. One long
// queue would reach those just as they leave. So a caller that has waited too long steps aside until such callers have left.
// If it is still there, it joins a second queue. The two queues take turns.
import type { Socket } from 'node:net';
import type { Clock, Timer } from '../../clock.ts';
import type { Id } from '../../model/meta.ts';
import { ticketIn } from '../channels/direct_channel.ts';
import {
  HANDSHAKE_ASIDE_MS,
  HANDSHAKE_LONG_WAIT_MS,
  HANDSHAKE_PLACE_MS,
  HANDSHAKE_TIMEOUT_MS,
  HANDSHAKE_WAIT_MS,
  MAX_HELLO_BYTES,
  MAX_RUNNING_HANDSHAKES,
} from '../limits.ts';
import { WaitingLine } from './waiting_line.ts';

export interface AdmissionDependencies {
  readonly clock: Clock;
  /** Begins the handshake. All that the caller has sent can be read from the socket. */
  readonly begin: (socket: Socket) => void;
  /** Gives the connection of a direct channel to the daemon, which does its handshake. Absent: the handshake fails. */
  readonly handOver?: ((ticket: Id, socket: Socket) => void) | undefined;
}

/** Begins the handshake of a waiting caller. */
type Turn = () => void;

export class Admission {
  private readonly dependencies: AdmissionDependencies;
  /** Callers that have just spoken. */
  private readonly fresh = new WaitingLine<Turn>();
  /** Callers that have shown that they wait long. */
  private readonly patient = new WaitingLine<Turn>();
  private lastServed = this.patient;
  /** Running handshakes by connection key, each with the timer that frees its place. */
  private readonly running = new Map<string, Timer>();

  constructor(dependencies: AdmissionDependencies) {
    this.dependencies = dependencies;
  }

  /** The socket is read while it waits, so a caller that is silent or has given up takes no place. */
  add(key: string, socket: Socket): void {
    const { clock, begin, handOver } = this.dependencies;
    const address = socket.remoteAddress ?? '';
    const cut = () => void socket.destroy();
    let timer = clock.after(HANDSHAKE_TIMEOUT_MS, cut);
    let hello = Buffer.alloc(0);
    const leave = () => {
      timer.cancel();
      socket.off('data', read).off('close', leave).off('end', cut);
      this.fresh.delete(address, turn);
      this.patient.delete(address, turn);
    };
    const waitIn = (line: WaitingLine<Turn>, limitMs: number, atLimit: () => void) => {
      timer.cancel();
      timer = clock.after(limitMs, atLimit);
      line.add(address, turn);
      this.fillPlaces();
    };
    const stepAside = () => {
      this.fresh.delete(address, turn);
      timer = clock.after(HANDSHAKE_ASIDE_MS, () => waitIn(this.patient, HANDSHAKE_LONG_WAIT_MS, cut));
    };
    const turn = () => {
      leave();
      if (!socket.destroyed) {
        this.running.set(
          key,
          clock.after(HANDSHAKE_PLACE_MS, () => this.release(key)),
        );
        socket.once('close', () => this.release(key));
        socket.pause().unshift(hello);
        hello = Buffer.alloc(0);
        begin(socket);
      }
    };
    const read = (bytes: Buffer) => {
      const isFirst = hello.length === 0;
      hello = Buffer.concat([hello, bytes]);
      const ticket = isFirst ? ticketIn(bytes) : undefined;
      if (hello.length > MAX_HELLO_BYTES) {
        cut();
      } else if (ticket !== undefined && handOver !== undefined) {
        leave();
        handOver(ticket, socket);
      } else if (isFirst) {
        waitIn(this.fresh, HANDSHAKE_WAIT_MS, stepAside);
      }
    };
    socket.on('error', cut).on('end', cut).on('close', leave).on('data', read);
  }

  /** The handshake is over, so the next caller gets its place. */
  release(key: string): void {
    this.running.get(key)?.cancel();
    this.running.delete(key);
    this.fillPlaces();
  }

  private fillPlaces(): void {
    const { fresh, patient } = this;
    while (this.running.size < MAX_RUNNING_HANDSHAKES && !(fresh.isEmpty && patient.isEmpty)) {
      this.lastServed = this.lastServed === fresh ? patient : fresh;
      this.lastServed.take()?.();
    }
  }
}
