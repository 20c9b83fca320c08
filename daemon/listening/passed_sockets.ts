// Sockets that systemd opened for this daemon, by the protocol of sd_listen_fds(3): the environment says how many
// descriptors there are, from number 3 on, and for which process.
import { SkeinError } from '../../shared/errors.ts';
import { boundPath } from '../../worker/kernel/sockets/unix_socket.ts';

const FIRST_DESCRIPTOR = 3;
/** A socket unit has one or two; more is a mistake in the environment. */
const DESCRIPTORS_MAX = 16;

export interface PassedSocket {
  readonly descriptor: number;
  readonly path: string;
}

/**
 * The unix sockets that systemd passed. Their variables are removed, so that no child takes them for its own.
 * @throws SkeinError `bad-socket-unit`
 */
export function passedSockets(
  environment: NodeJS.ProcessEnv,
  pid: number,
  pathOf: (descriptor: number) => string = boundPath,
): readonly PassedSocket[] {
  const { LISTEN_PID: forProcess, LISTEN_FDS: count } = environment;
  for (const name of ['LISTEN_PID', 'LISTEN_FDS', 'LISTEN_FDNAMES']) {
    delete environment[name];
  }
  if (forProcess !== String(pid) || count === undefined) {
    return [];
  }
  if (!/^\d{1,2}$/.test(count) || Number(count) > DESCRIPTORS_MAX) {
    throw badUnit(`LISTEN_FDS is '${count}', and at most ${DESCRIPTORS_MAX} sockets are taken`);
  }
  return Array.from({ length: Number(count) }, (_, at) => {
    const descriptor = FIRST_DESCRIPTOR + at;
    const path = pathOf(descriptor);
    if (!path.startsWith('/')) {
      throw badUnit('it passes a socket that has no path. ListenStream takes a path; for TCP use skeind -H');
    }
    return { descriptor, path };
  });
}

function badUnit(reason: string): SkeinError {
  return new SkeinError('invalid', 'bad-socket-unit', `cannot use the sockets of skeind.socket: ${reason}`);
}
