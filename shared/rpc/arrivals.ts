// Asks the kernel which sockets have something new to read, at a cost that does not grow with the silent ones (epoll(7)).
// It uses its own epoll instance, because reading Node's instance could take events away from Node.js.
import { closeSync } from 'node:fs';
import { MAX_CONNECTIONS } from './limits.ts';

const EPOLL_CLOEXEC = 0o2000000;
const EPOLL_CTL_ADD = 1;
const EPOLLIN = 1;
const EPOLLET = 2 ** 31;
/** `struct epoll_event` in words of 32 bits. Only x86-64 packs it (linux/eventpoll.h). */
const EVENT = process.arch === 'x64' ? { words: 3, data: 1 } : { words: 4, data: 2 };

export interface Arrivals {
  /** The watch ends when the socket closes. If the kernel refuses the watch, `take` never returns the socket. */
  watch(descriptor: number): void;
  /** Returns the sockets that got data or an end of stream since the last call, and are still unread. */
  take(): Iterable<number>;
  close(): void;
}

/** Loads koffi, which a small cluster does not need. */
export async function openArrivals(): Promise<Arrivals> {
  const { default: koffi } = await import('koffi');
  const libc = koffi.load('libc.so.6');
  const control = libc.func('int epoll_ctl(int epoll, int operation, int fd, uint32_t *event)');
  const wait = libc.func('int epoll_wait(int epoll, uint32_t *events, int most, int timeout)');
  const epoll: number = libc.func('int epoll_create1(int flags)')(EPOLL_CLOEXEC);
  if (epoll < 0) {
    throw new Error(`epoll_create1 failed with errno ${koffi.errno()}`);
  }
  const events = new Uint32Array(MAX_CONNECTIONS * EVENT.words);
  return {
    watch: (descriptor) => {
      const event = new Uint32Array(EVENT.words);
      event[0] = EPOLLIN + EPOLLET;
      event[EVENT.data] = descriptor;
      control(epoll, EPOLL_CTL_ADD, descriptor, event);
    },
    take: () => {
      const length: number = wait(epoll, events, MAX_CONNECTIONS, 0);
      return new Uint32Array(Math.max(length, 0)).map((_, at) => events[at * EVENT.words + EVENT.data] ?? 0);
    },
    close: () => closeSync(epoll),
  };
}
