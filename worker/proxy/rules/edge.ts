// The frontends on ports 80 and 443. They end TLS, refuse messages with unclear framing, and choose a request's way.
// A GET or HEAD may meet the rules right here. Every other request goes to the router of the newest worker.
import { LEAVE_TO_ROUTER, LOG_EDGE, NOTE_ROUTED, NOTE_TARGET } from '../access_log/config.ts';
import { FILE } from '../names.ts';
import { EXPECT_PROXY_PROTOCOL } from './front.ts';

export const NOBODY = 65_534;
/** A worker of release 1.1.0 forwards to this name after a reload. */
const ROUTER_SOCKET = 'successor.sock';
const HTTP2_ROUTER_SOCKET = 'successor-h2.sock';

/** The characters of a header's name (RFC 9110, 5.6.2), for a class of a regular expression. */
export const TOKEN = String.raw`\w!\x23-\x27*+.^\x60|~-`;

/**
 * If a replica drops a request that skips the router, HAProxy tells the client to repeat it, and logs nothing. HTTP allows
 * that for GET and HEAD. The repeat must get a 502 and a line in the log, or one request could crash replica after replica.
 * So the router gets the first request of each connection, and one for the path that the connection still waits for.
 * After a reload the old worker takes no changes, so its rules are stale.
 */
const MAY_SKIP_ROUTER =
  'METH_GET { var(sess.awaited) -m found } !{ path,crc32,sub(sess.awaited) eq 0 } !{ stopping }';

/**
 * Only the lenient parser takes a path in UTF-8. It also takes `Transfer-Encoding : chunked`, which a replica may read
 * in another way than HAProxy. So these rules refuse such headers again.
 */
const CHOOSE_WAY = String.raw`option accept-invalid-http-request
  ${LOG_EDGE}
  acl odd req.hdr_names(:) -m reg '[^:${TOKEN}]'
  acl odd req.hdrs -m reg '\x00'
  ${NOTE_ROUTED} if ${MAY_SKIP_ROUTER} !odd
  acl direct var(txn.stage) -m found
  ${NOTE_TARGET} if !direct
  http-request deny deny_status 400 if !direct odd
  http-request allow if !direct
  http-request set-var(sess.awaited) path,crc32
  # No path has this sum.
  http-after-response set-var(sess.awaited) int(-1)`;

const TLS = `ssl crt ${FILE.fallbackCertificate} crt-list ${FILE.certificates}`;

export const PORT_80 = `frontend http
  bind "$LISTENERS_80"
  maxconn 10000
  ${EXPECT_PROXY_PROTOCOL}
  ${CHOOSE_WAY}`;

export const PORT_443 = `frontend https
  # If a replica closes during an upload, version 2.6 sends REFUSED_STREAM whatever the rules say.
  # So it has HTTP/2 only for the certificates of hosts with gRPC.
  .if version_atleast(3.0)
    bind "$LISTENERS_443" ${TLS} alpn h2,http/1.1
  .else
    bind "$LISTENERS_443" ${TLS} alpn http/1.1
  .endif
  # Clients must leave half of all connections to the router.
  maxconn 45000
  ${EXPECT_PROXY_PROTOCOL}
  # The rules read the scheme from this port. By the PROXY protocol, a balancer may have named another.
  http-request set-dst-port int(443) unless { dst_port 443 }
  ${CHOOSE_WAY}`;

const TO_REPLICA = 'use_backend %[var(txn.backend)] if { var(txn.backend) -m found }';

export const PORT_EXIT = `${TO_REPLICA}
  .if version_atleast(3.0)
    use_backend newest_router_h2 if { fc_http_major 2 } { req.fhdr(content-type) -m beg -i application/grpc }
  .endif
  default_backend newest_router`;

export const WAYS_TO_ROUTER = `# If a replica closes without an answer, HAProxy may tell the client to repeat its request: by REFUSED_STREAM, or by
# closing a kept connection. It answers 502 only on new connections. So each request reaches the router on a new one.
# After a reload, this also leads the requests of the old worker's clients to the new worker.
backend newest_router
  ${LEAVE_TO_ROUTER}
  option http-server-close
  http-reuse never
  server router unix@/${ROUTER_SOCKET} send-proxy-v2

# For gRPC. Version 2.6 never answers 502 to HTTP/2 here, so its calls go to the router by HTTP/1.1.
backend newest_router_h2
  ${LEAVE_TO_ROUTER}
  http-reuse never
  server router unix@/${HTTP2_ROUTER_SOCKET} send-proxy-v2 proto h2 max-reuse 0 pool-max-conn 0
`;

export const ROUTER_ENTRANCE = `bind unix@${FILE.jail}/${ROUTER_SOCKET} accept-proxy uid ${NOBODY} mode 600
  bind unix@${FILE.jail}/${HTTP2_ROUTER_SOCKET} accept-proxy uid ${NOBODY} mode 600 proto h2
  option accept-invalid-http-request
  # After a reload the old worker takes no changes, so its rules are stale.
  http-request allow if { stopping }`;

/** An answer of gRPC may end with its headers. By HTTP/1.1, only a length of 0 keeps that form. */
export const KEEP_GRPC_END =
  'http-response set-header content-length 0 if { bc_http_major 2 } !{ fc_http_major 2 } { res.fhdr(grpc-status) -m found }';

export const ROUTER_EXIT = `${TO_REPLICA}
  use_backend newest_router_h2 if { fc_http_major 2 }
  default_backend newest_router`;
