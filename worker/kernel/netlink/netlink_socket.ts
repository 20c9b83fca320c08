// A netlink socket in one network namespace. The kernel answers during the send, so calls are synchronous, except
// `pieces`. One send can carry many requests, and each gets its own answer.
import { Semaphore } from '../../../shared/async/semaphore.ts';
import { errnoName, kernelError } from '../../../shared/system_calls/errors.ts';
import { check, lastErrno, raw, rawAside } from '../../../shared/system_calls/libc.ts';
import { type NamespaceRef, inNamespace } from '../namespace.ts';
import {
  type Message,
  NLMSG_DONE,
  NLMSG_ERROR,
  NLM_F,
  type Request,
  decodeError,
  decodeMessages,
  encodeMessage,
} from './netlink_message.ts';

export const NETLINK_ROUTE = 0;
export const NETLINK_XFRM = 6;
export const NETLINK_NETFILTER = 12;
export const NETLINK_GENERIC = 16;
const AF_NETLINK = 16;
const SOCK_RAW_CLOEXEC = 3 | 0o2000000;
const SOL_NETLINK = 270;
const NETLINK_CAP_ACK = 10;
const NETLINK_EXT_ACK = 11;
const SOL_SOCKET = 1;
const SO_RCVBUF = 8;
const SO_RCVTIMEO = 20;
/** The kernel answers during the send. After this time the answer is lost. */
const ANSWER_TIMEOUT_S = 1;
/** Twice the largest datagram of a dump. */
const RECEIVE_BYTES = 64 * 1024;
/** Requests in one send. Their acknowledgements must fit into the receive buffer, which counts 768 bytes for each. */
const BATCH_MAX = 64;
const RECEIVE_BUFFER_BYTES = 1024 * 1024;
/** Messages around a transaction of nfnetlink (linux/netfilter/nfnetlink.h). */
const NFNL_MSG_BATCH = { BEGIN: 0x10, END: 0x11 } as const;
/** The kernel marks the dump of a table that changed meanwhile. Such a dump is repeated, up to this many times. */
const DUMP_ATTEMPTS = 5;

/** All sockets share it. No answer is left in it when a call returns. */
const received = Buffer.alloc(RECEIVE_BYTES);
/** Node has four threads for all files, so walks of tables take only one. */
const poolThread = new Semaphore(1);

/** The result of one request in a batch. errno 0 is success. */
export interface Outcome {
  readonly request: Request;
  readonly errno: number;
  readonly reason: string;
}

export class NetlinkSocket {
  private readonly fd: number;
  private sequence = 0;
  private closed = false;

  /** @param namespace the socket acts on this one, wherever it is used */
  constructor(namespace: NamespaceRef, protocol: number) {
    this.fd = inNamespace(namespace, () =>
      check(raw.socket(AF_NETLINK, SOCK_RAW_CLOEXEC, protocol), 'socket', `netlink ${protocol}`),
    );
    const option = (level: number, name: number, value: readonly number[]): void => {
      const bytes = Buffer.alloc(value.length * 4);
      value.forEach((word, index) => {
        bytes.writeInt32LE(word, index * 4);
      });
      check(
        raw.setsockopt(this.fd, level, name, bytes, bytes.length),
        'setsockopt',
        `netlink option ${name}`,
      );
    };
    option(SOL_NETLINK, NETLINK_CAP_ACK, [1]);
    option(SOL_NETLINK, NETLINK_EXT_ACK, [1]);
    option(SOL_SOCKET, SO_RCVBUF, [RECEIVE_BUFFER_BYTES]);
    // struct timeval of two 64-bit words.
    option(SOL_SOCKET, SO_RCVTIMEO, [ANSWER_TIMEOUT_S, 0, 0, 0]);
  }

  /** Must be called before the namespace is removed, because an open socket keeps it alive. */
  close(): void {
    if (!this.closed) {
      this.closed = true;
      raw.close(this.fd);
    }
  }

  /** Sends all requests in order, and returns the result of each. A failure does not stop the others. */
  attempt(requests: readonly Request[]): Outcome[] {
    const outcomes: Outcome[] = [];
    for (let start = 0; start < requests.length; start += BATCH_MAX) {
      outcomes.push(...this.attemptBatch(requests.slice(start, start + BATCH_MAX)));
    }
    return outcomes;
  }

  /**
   * Sends all requests. After that it throws the error of the first one that failed, unless its errno is among `tolerated`.
   */
  execute(requests: readonly Request[], tolerated: readonly string[] = []): void {
    for (const { request, errno, reason } of this.attempt(requests)) {
      if (errno !== 0 && !tolerated.includes(errnoName(errno))) {
        throw kernelError('netlink', errno, request.label, reason);
      }
    }
  }

  /**
   * Sends all requests as one transaction of nfnetlink. The kernel carries out all of them or none.
   * @param subsystem the part of nfnetlink that the requests are for
   * @throws SkeinError of the first refused request, or of the transaction
   */
  transact(subsystem: number, requests: readonly Request[]): void {
    const edge = (type: number): Request => ({
      type,
      flags: 0,
      attributes: [],
      label: `change of ${requests[0]?.label ?? 'nothing'}`,
      // struct nfgenmsg; the subsystem is in network byte order.
      fixed: Uint8Array.of(0, 0, subsystem >> 8, subsystem & 0xff),
    });
    const all = [edge(NFNL_MSG_BATCH.BEGIN), ...requests, edge(NFNL_MSG_BATCH.END)];
    const first = this.sequence + 1;
    const last = first + requests.length;
    const datagram = Buffer.concat(
      all.map((request) => {
        this.sequence += 1;
        // Errors come before this acknowledgement, also without being asked for.
        const flags = request.flags | (this.sequence === last ? NLM_F.ACK : 0);
        return encodeMessage({ ...request, flags }, this.sequence);
      }),
    );
    const label = all[0]?.label ?? '';
    check(raw.send(this.fd, datagram, datagram.length, 0), 'send', label);
    for (let isDone = false; !isDone;) {
      for (const message of this.receive(label).filter(({ type }) => type === NLMSG_ERROR)) {
        const request = all[message.sequence - first];
        const { errno, reason } = decodeError(message);
        if (request !== undefined && errno !== 0) {
          throw kernelError('netlink', errno, request.label, reason);
        }
        isDone ||= message.sequence === last;
      }
    }
  }

  /** Asks for a whole table, or for one object if `flags` has no DUMP. */
  query(request: Request): Message[] {
    for (let attempt = 1; ; attempt += 1) {
      const { messages, interrupted } = this.queryOnce(request);
      if (!interrupted || attempt === DUMP_ATTEMPTS) {
        return messages;
      }
    }
  }

  private attemptBatch(requests: readonly Request[]): Outcome[] {
    const first = this.sequence + 1;
    const datagram = Buffer.concat(
      requests.map((request) => {
        this.sequence += 1;
        return encodeMessage({ ...request, flags: request.flags | NLM_F.ACK }, this.sequence);
      }),
    );
    const label = requests[0]?.label ?? 'nothing';
    check(raw.send(this.fd, datagram, datagram.length, 0), 'send', label);
    const outcomes: (Outcome | undefined)[] = requests.map(() => undefined);
    let missing = requests.length;
    while (missing > 0) {
      for (const message of this.receive(label)) {
        const index = message.sequence - first;
        const request = requests[index];
        if (message.type === NLMSG_ERROR && request !== undefined && outcomes[index] === undefined) {
          outcomes[index] = { request, ...decodeError(message) };
          missing -= 1;
        }
      }
    }
    return outcomes.filter((outcome) => outcome !== undefined);
  }

  private queryOnce(request: Request): { messages: Message[]; interrupted: boolean } {
    const datagram = this.encodeQuery(request);
    check(raw.send(this.fd, datagram, datagram.length, 0), 'send', request.label);
    const answers: Message[] = [];
    for (let isOver = false; !isOver;) {
      const piece = pieceOf(request, this.sequence, this.receive(request.label));
      answers.push(...piece.messages);
      isOver = piece.isLast;
    }
    return {
      messages: answers.filter(({ type }) => type !== NLMSG_DONE),
      interrupted: answers.some(({ flags }) => (flags & NLM_F.DUMP_INTERRUPTED) !== 0),
    };
  }

  /**
   * For a table that takes the kernel long to walk. Another thread waits for the kernel, and the answers come in pieces. Until
   * the last piece, the socket can do nothing else.
   */
  async *pieces(request: Request): AsyncGenerator<readonly Message[], void> {
    await transferAside('send', this.fd, this.encodeQuery(request), request.label);
    const bytes = Buffer.allocUnsafe(RECEIVE_BYTES);
    for (let isOver = false; !isOver;) {
      const length = await transferAside('recv', this.fd, bytes, request.label);
      const piece = pieceOf(request, this.sequence, decodeMessages(bytes.subarray(0, length)));
      isOver = piece.isLast;
      yield piece.messages;
    }
  }

  private encodeQuery(request: Request): Buffer {
    this.sequence += 1;
    const isDump = (request.flags & NLM_F.DUMP) === NLM_F.DUMP;
    return encodeMessage({ ...request, flags: request.flags | (isDump ? 0 : NLM_F.ACK) }, this.sequence);
  }

  private receive(label: string): Message[] {
    const length = raw.recv(this.fd, received, received.length, 0);
    if (length < 0) {
      throw kernelError('recv', lastErrno(), label);
    }
    return decodeMessages(received.subarray(0, length));
  }
}

/** Copies the answers to a request out of the receive buffer. @throws SkeinError if the kernel refused the request */
function pieceOf(
  request: Request,
  sequence: number,
  arrived: readonly Message[],
): { readonly messages: readonly Message[]; readonly isLast: boolean } {
  const own = arrived.filter((message) => message.sequence === sequence);
  for (const { errno, reason } of own.filter(({ type }) => type === NLMSG_ERROR).map(decodeError)) {
    if (errno !== 0) {
      throw kernelError('netlink', errno, request.label, reason);
    }
  }
  return {
    messages: own
      .filter(({ type }) => type !== NLMSG_ERROR)
      .map((message) => ({ ...message, payload: Buffer.from(message.payload) })),
    isLast: own.some(({ type }) => type === NLMSG_ERROR || type === NLMSG_DONE),
  };
}

function transferAside(call: 'send' | 'recv', fd: number, bytes: Buffer, label: string): Promise<number> {
  return poolThread.run(
    () =>
      new Promise((resolve, reject) => {
        rawAside[call](fd, bytes, bytes.length, 0, (failure, result) =>
          failure === null && result >= 0
            ? resolve(result)
            : reject(failure ?? kernelError(call, lastErrno(), label)),
        );
      }),
  );
}
