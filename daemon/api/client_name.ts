// Names the client of a request for the log: a local user, a certificate, or the client of a manager.
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { AS_HEADER } from '../../shared/api/access.ts';
import type { Id } from '../../shared/model/meta.ts';
import { peerUser } from '../../worker/kernel/sockets/peer_user.ts';
import { callerOf } from './access/caller.ts';

/** A manager names its client in this header. It counts only on a manager's channel. */
export const CLIENT_HEADER = 'skein-client';
const NAME_MAX_CHARACTERS = 200;
const MANAGER = Symbol('manager');

/** Requests on this stream come from clients of that manager. */
export function markChannel(stream: Duplex, managerId: Id): void {
  Reflect.set(stream, MANAGER, managerId);
}

export function isFromManager({ socket }: IncomingMessage): boolean {
  return Reflect.has(socket, MANAGER);
}

export function clientName(request: IncomingMessage): string {
  return callerOf(request)?.grant.spec.name ?? connectionName(request);
}

function connectionName({ socket, headers }: IncomingMessage): string {
  const managerId: unknown = Reflect.get(socket, MANAGER);
  if (typeof managerId === 'string') {
    // Managers of releases before 1.0.0 name nobody.
    return `${printable(String(headers[CLIENT_HEADER] ?? 'a client'))} on manager ${managerId}`;
  }
  if (socket instanceof TLSSocket) {
    return printable(`certificate ${socket.getPeerCertificate()?.subject?.CN} at ${socket.remoteAddress}`);
  }
  const user = peerUser(socket);
  if (user === undefined) {
    return 'unknown';
  }
  const { uid, loginUid = uid } = user;
  return loginUid === uid ? `uid ${uid}` : `uid ${uid} (login uid ${loginUid})`;
}

/** Like `clientName`, for the records that people read. It names a local user, and behind sudo the one who has logged in. */
export function authorName(request: IncomingMessage): string {
  return callerOf(request)?.grant.spec.name ?? ownName(request);
}

/** Like `authorName`, whatever grant the client acts as. */
export function ownName(request: IncomingMessage): string {
  const isLocal = !isFromManager(request) && !(request.socket instanceof TLSSocket);
  const user = isLocal ? peerUser(request.socket) : undefined;
  return user === undefined ? connectionName(request) : userName(user.loginUid ?? user.uid);
}

/** A user of a directory service is not in the file, and keeps the number. */
function userName(uid: number): string {
  try {
    const entries = readFileSync('/etc/passwd', 'utf8')
      .split('\n')
      .map((line) => line.split(':'));
    return printable(entries.find(([, , id]) => id === String(uid))?.[0] ?? `uid ${uid}`);
  } catch {
    return `uid ${uid}`;
  }
}

/** The request's headers for another node, as a list of names and values. They name the client, whatever it claims. */
export function headersWithClient(request: IncomingMessage): readonly string[] {
  const others = request.rawHeaders.filter(
    (_, at, all) => ![CLIENT_HEADER, AS_HEADER].includes(all[at - (at % 2)]?.toLowerCase() ?? ''),
  );
  return [...others, CLIENT_HEADER, clientName(request)];
}

/** Fit for a header. */
function printable(text: string): string {
  return text.slice(0, NAME_MAX_CHARACTERS).replace(/[^ -~]/g, '?');
}
