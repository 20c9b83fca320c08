// Finds the grant with which a request comes. A request without one has all rights: its client is root, in the group
// `docker`, or has a certificate of the API.
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { grantEnded, grantsUnknown, needsRole } from '../../../shared/access/errors.ts';
import { AS_HEADER, GRANT_NAME } from '../../../shared/api/access.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Allowance, Grant } from '../../../shared/model/access.ts';
import type { Peer } from '../../../shared/protocol/peer.ts';
import type { AccessBook } from '../../access/access_book.ts';
import type { Refusal } from '../../access/grant_socket.ts';

export interface Caller {
  readonly grant: Grant;
  /** Those of all stacks, when the request began. */
  readonly allowances: readonly Allowance[];
}

const CONNECTION_GRANT = Symbol('grant');
const CALLER = Symbol('caller');

/** All requests on this stream come with that grant, or get that refusal. */
export function markGrant(stream: Duplex, grant: Grant | Refusal): void {
  Reflect.set(stream, CONNECTION_GRANT, grant);
}

/** The grant whose key has opened the request's connection, also if it is refused. */
export function keyHolderOf({ socket }: IncomingMessage): string | undefined {
  const connected: Grant | Refusal | undefined = Reflect.get(socket, CONNECTION_GRANT);
  return connected && ('error' in connected ? connected.name : connected.spec.name);
}

/**
 * Must run before all else that reads the request.
 * @throws SkeinError `grant-ended`, `needs-role`, `roles-need-upgrade`
 */
export function identify(request: IncomingMessage, book: AccessBook): void {
  const connected: Grant | Refusal | undefined = Reflect.get(request.socket, CONNECTION_GRANT);
  if (connected !== undefined && 'error' in connected) {
    throw connected.error;
  }
  const own = connected && living(book, connected.spec.name, connected.id);
  const asked = request.headers[AS_HEADER];
  if (asked !== undefined && own !== undefined && own.spec.role !== 'admin') {
    throw needsRole(own.spec, 'admin', 'acting as another grant');
  }
  const grant = asked === undefined ? own : living(book, String(asked));
  book.connections.note(
    request.socket,
    [own, grant].filter((one) => one !== undefined),
  );
  if (grant === undefined) {
    return;
  }
  // An earlier leader would take the calls as root's.
  if (grant.spec.role !== 'admin' && book.upgradeProblem !== '') {
    throw new SkeinError('denied', 'roles-need-upgrade', book.upgradeProblem);
  }
  Reflect.set(request, CALLER, { grant, allowances: book.allowances } satisfies Caller);
}

export function callerOf(request: IncomingMessage): Caller | undefined {
  return Reflect.get(request, CALLER);
}

/** Undefined if the request has all rights. */
export function limitedCallerOf(request: IncomingMessage): Caller | undefined {
  const caller = callerOf(request);
  return caller?.grant.spec.role === 'admin' ? undefined : caller;
}

/** For the calls to the managers that a request causes. */
export function peerOf(request: IncomingMessage): Peer {
  const caller = limitedCallerOf(request);
  return caller === undefined ? { kind: 'local' } : { kind: 'local', grantId: caller.grant.id };
}

function living(book: AccessBook, name: string, id?: string): Grant {
  const grant = book.living(name, id);
  if (grant === undefined) {
    throw book.standing === 'known' ? grantEnded(GRANT_NAME.test(name) ? name : '') : grantsUnknown();
  }
  return grant;
}
