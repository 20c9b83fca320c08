// The cookie that keeps a client at one replica. Its value is a digest of the task's id, so it is the same on all entry
// nodes and after reloads, and shows no address. Its name has the service's id, so services can share a host.
import { type Entries, MAP } from '../names.ts';
import { digest } from '../words.ts';
import { has } from './routing.ts';

/** The server for each value of the cookie. @param servers names that begin with the task and an underscore */
export function replicaEntries(backend: string, servers: Iterable<string>): Entries {
  const cookieOf = (server: string) => digest(server.slice(0, server.indexOf('_'))).toUpperCase();
  return new Map(Array.from(servers, (server) => [`${cookieOf(server)}:${backend}`, server]));
}

const COOKIE =
  'skein-%[var(txn.service)]=%[srv_name,field(1,_),sha2(256),bytes(0,16),hex]; Path=/; HttpOnly; SameSite=Lax';

/** The condition tries each cookie, until one gives the name of a server. */
export const STICKY = `http-request set-var(txn.sticks) bool(true) if ${has('sticky')} { req.cook(),concat(:,txn.backend),map(${MAP.replicas},none),set-var(txn.replica) -m sub _ }
  acl stuck srv_name,strcmp(txn.replica) eq 0
  http-response add-header Set-Cookie "${COOKIE}; Secure" if ${has('sticky')} !stuck secure
  http-response add-header Set-Cookie "${COOKIE}" if ${has('sticky')} !stuck !secure`;

/** For each backend. HAProxy balances as usual if that server is down or has left. */
export const USE_REPLICA = 'use-server %[var(txn.replica)] if { var(txn.sticks) -m found }';
