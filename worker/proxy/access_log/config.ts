// The lines of HAProxy's configuration that make the access log. HAProxy puts each line into a ring in its memory, and sends
// the ring to skeind. A full ring drops lines and counts them, so the log never holds up a request.
import { FILE } from '../names.ts';

/** In the workers' root directory. */
export const LOG_SOCKET = 'log.sock';
/** HAProxy keeps 1,024 bytes of an address, and may write three for each. */
export const LINE_MAX_BYTES = 4_096;
/** About 20,000 lines wait here while skeind restarts. */
const RING_BYTES = 4 * 1024 * 1024;

export const LOG_RING = `ring requests
  format iso
  maxlen ${LINE_MAX_BYTES}
  size ${RING_BYTES}
  timeout connect 5s
  timeout server 24d
  server skeind unix@/${LOG_SOCKET}`;

const TO_RING = `log ring@requests len ${LINE_MAX_BYTES} local0
  option dontlognull`;

/**
 * `lines.ts` reads it. The path is last, because only it may have spaces. It has no query.
 * @param owners each gives `SERVICE|FLAGS` or nothing, and the first counts
 */
function format(owners: readonly string[], host: string): string {
  return `"${owners.join(',')} %f %ts %ST %B %Ta %s %sp %ci %HM %[${host}] %[var(txn.user)] %HPO"`;
}

function ownerAt(key: string): string {
  return `%[${key},map_beg(${FILE.routes}),field(2,|,2)]`;
}

export const LOG_ROUTER = `${TO_RING}
  log-format ${format(['%[var(txn.service)]|%[var(txn.flags)]'], 'var(txn.host)')}`;

const EDGE_OWNERS = [
  ownerAt('var(txn.host),concat(,txn.path,/)'),
  ownerAt('var(txn.host),field(2,.,0),regsub(^,*.),concat(,txn.path,/)'),
];

/**
 * Ports 80 and 443 log only what the router does not answer. That is what they refuse, and in version 3.0 a replica that
 * closes a kept connection. A request that cannot be parsed has no host, so the name in its handshake finds the service.
 */
export const LOG_EDGE = `${TO_RING}
  log-format ${format(EDGE_OWNERS, 'var(txn.host),bytes(0,253),url_enc')}
  error-log-format ${format([ownerAt('ssl_fc_sni,lower,concat(/)')], 'ssl_fc_sni,lower,url_enc')}
  http-request set-var(txn.host) req.fhdr(host),field(1,:),rtrim(.),lower
  http-request set-var(txn.path) path`;

/** For the backends that lead to a router. The router times out first, because only it can name the replica. */
export const LEAVE_TO_ROUTER = `http-response set-log-level silent
  timeout server 61m`;

/** Follows the guards, so only a right login is logged. A wrong one may have the password in the place of the name. */
export const NOTE_USER =
  'http-request set-var(txn.user) var(req.login),field(1,:),bytes(0,64),url_enc if { var(req.login) -m found } !exempt';
