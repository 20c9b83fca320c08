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
 * @param stage gives `router` if the request has met the rules, and else `port`
 */
function format(owners: readonly string[], stage: string, host: string): string {
  return `"${owners.join(',')} ${stage} %ts %ST %B %Ta %s %sp %ci %HM %[${host}] %[var(txn.user)] %HPO"`;
}

function ownerAt(key: string): string {
  return `%[${key},map_beg(${FILE.routes}),field(2,|,2)]`;
}

const ROUTED_OWNER = '%[var(txn.service)]|%[var(txn.flags)]';

export const LOG_ROUTER = `${TO_RING}
  log-format ${format([ROUTED_OWNER], 'router', 'var(txn.host)')}`;

/** A request that meets the rules at its port is logged as the router would log it. */
export const NOTE_ROUTED = 'http-request set-var(txn.stage) str(router)';

/** For a request that does not meet the rules at its port. */
export const NOTE_TARGET =
  'http-request set-var-fmt(txn.target) %[req.fhdr(host),field(1,:),rtrim(.),lower,set-var(txn.host)]%[path]/';

const EDGE_OWNERS = [
  ROUTED_OWNER,
  ownerAt('var(txn.target)'),
  ownerAt('var(txn.target),field(2,.,0),regsub(^,*.)'),
];

/**
 * Ports 80 and 443 log only what the router does not answer. That is what they serve or refuse themselves, and in version 3.0
 * a replica that closes a kept connection. A request that cannot be parsed has no host, so the name in its handshake finds the service.
 */
export const LOG_EDGE = `${TO_RING}
  log-format ${format(EDGE_OWNERS, '%[var(txn.stage,port)]', 'var(txn.host),bytes(0,253),url_enc')}
  error-log-format ${format([ownerAt('ssl_fc_sni,lower,concat(/)')], 'port', 'ssl_fc_sni,lower,url_enc')}`;

/** For the backends that lead to a router. The router times out first, because only it can name the replica. */
export const LEAVE_TO_ROUTER = `http-response set-log-level silent
  timeout server 61m`;

/** Follows the guards, so only a right login is logged. A wrong one may have the password in the place of the name. */
export const NOTE_USER =
  'http-request set-var(txn.user) var(req.login),field(1,:),bytes(0,64),url_enc if { var(req.login) -m found } !exempt';
