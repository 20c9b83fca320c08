// Conditions of plain containers that callers can act on, in Docker's words where its clients know them.
//
// no-such-container        no container of that name, id or unambiguous beginning of an id
// ambiguous-container      several ids begin so
// container-name-taken     another container of this node has the name
// bad-container-name       the name has other characters than Docker allows
// container-running        it cannot be removed while it runs
// container-not-running    what was asked for concerns one that runs
// container-paused         it is paused, and what was asked for needs its processes
// container-not-paused     only a paused container can be resumed
// container-restarting     its restart policy is about to start it again
// container-removing       it is being removed
// never-started            who was attached waits in vain: it does not start
// kill-without-effect      it did not end though it was killed
// no-log                   nothing is kept of its output
// too-many-clients         as many are attached to the container as it can bear
// already-connected        the container is on the network already
// not-connected            the container is not on the network
// no-own-network           it has the host's network, or none
// too-many-containers      this node has as many as it can look after
import { SkeinError } from '../../shared/errors.ts';

export function noSuchContainer(reference: string): SkeinError {
  return new SkeinError('not-found', 'no-such-container', `No such container: ${reference}`);
}

export function ambiguousContainer(reference: string): SkeinError {
  return new SkeinError(
    'invalid',
    'ambiguous-container',
    `Multiple IDs found with provided prefix: ${reference}`,
  );
}

export function nameTaken(name: string, holder: string): SkeinError {
  return new SkeinError(
    'conflict',
    'container-name-taken',
    `Conflict. The container name "/${name}" is already in use by container "${holder}". You have to remove (or rename) that container to be able to reuse that name.`,
  );
}

export function badName(name: string): SkeinError {
  return new SkeinError(
    'invalid',
    'bad-container-name',
    `Invalid container name (${name}), only [a-zA-Z0-9][a-zA-Z0-9_.-] are allowed, and at least two of them`,
  );
}

export function stillRunning(name: string, status: string): SkeinError {
  return new SkeinError(
    'conflict',
    'container-running',
    `cannot remove container "/${name}": container is ${
      status === 'paused'
        ? 'paused and must be unpaused first'
        : `${status}: stop the container before removing or force remove`
    }`,
  );
}

export function alreadyPaused(id: string): SkeinError {
  return new SkeinError('conflict', 'container-paused', `Container ${id} is already paused`);
}

/** @param action `exec`, `attach` */
export function pausedBefore(id: string, action: string): SkeinError {
  return new SkeinError(
    'conflict',
    'container-paused',
    `Container ${id} is paused, unpause the container before ${action}`,
  );
}

export function cannotStartPaused(): SkeinError {
  return new SkeinError(
    'conflict',
    'container-paused',
    'cannot start a paused container, try unpause instead',
  );
}

/** Docker answers 500 here. */
export function notPaused(id: string): SkeinError {
  return new SkeinError('internal', 'container-not-paused', `Container ${id} is not paused`);
}

export function isRestarting(id: string): SkeinError {
  return new SkeinError(
    'conflict',
    'container-restarting',
    `Container ${id} is restarting, wait until the container is running`,
  );
}

export function notRunning(id: string): SkeinError {
  return new SkeinError('conflict', 'container-not-running', `container ${id} is not running`);
}

export function beingRemoved(id: string): SkeinError {
  return new SkeinError('conflict', 'container-removing', `container ${id} is being removed`);
}

export function killWithoutEffect(id: string, waitedMs: number): SkeinError {
  return new SkeinError(
    'internal',
    'kill-without-effect',
    `container ${id} was killed and has not ended within ${waitedMs} ms: is a process of it stuck in the kernel?`,
  );
}

export function noLog(): SkeinError {
  return new SkeinError(
    'not-implemented',
    'no-log',
    'configured logging driver does not support reading: the container was made with --log-driver none',
  );
}

export function alreadyConnected(network: string): SkeinError {
  return new SkeinError(
    'denied',
    'already-connected',
    `endpoint with name of this container already exists in network ${network}`,
  );
}

export function notConnected(network: string): SkeinError {
  return new SkeinError('denied', 'not-connected', `container is not connected to the network ${network}`);
}

export function sharesNoNetwork(mode: 'host' | 'none' | 'container'): SkeinError {
  const reasons = {
    host: 'container cannot be disconnected from host network or connected to host network',
    none: 'container cannot be connected to multiple networks with one of the networks in private (none) mode',
    container:
      'container sharing network namespace with another container or host cannot be connected to any other network',
  };
  return new SkeinError('denied', 'no-own-network', reasons[mode]);
}

export function tooMany(limit: number): SkeinError {
  return new SkeinError(
    'exhausted',
    'too-many-containers',
    `this node has ${limit} containers, the most that it looks after: remove some (docker container prune)`,
  );
}

export function tooManyClients(limit: number): SkeinError {
  return new SkeinError(
    'exhausted',
    'too-many-clients',
    `${limit} clients are attached to this container, the most that there may be: end one of them`,
  );
}

export function neverStarted(): SkeinError {
  return new SkeinError('conflict', 'never-started', 'the container was not started');
}
