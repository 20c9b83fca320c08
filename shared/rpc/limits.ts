// All limits and periods of RPC, each with its unit and reason.

/** The largest message to a server. Raft's entries of 1.5 MiB fit, and a few hundred messages fit in memory. */
export const MAX_MESSAGE_BYTES = 4 * 1024 * 1024;
/** The largest message from a server: a list of some 16,000 tasks. Most lists come in pages or slices. */
export const MAX_ANSWER_BYTES = 16 * 1024 * 1024;
/**
 * Open calls on one connection of a member. A forwarding manager has the calls of many callers on one connection.
 */
export const MAX_STREAMS_PER_CONNECTION = 1024;
/**
 * Bytes of the headers of one call, counted as HTTP/2 does. Real ones have some hundred bytes, and stay in memory
 * as long as the call.
 */
export const MAX_HEADER_BYTES = 8 * 1024;
/** Connections of one server: two for each of 5,000 nodes while they renew certificates, and some more. */
export const MAX_CONNECTIONS = 12_000;
/** Connections that have not presented a certificate yet. After the death of a leader all nodes connect at once. */
export const MAX_HANDSHAKES = MAX_CONNECTIONS / 2;
/** Connections without an accepted certificate at once: joins are rare and short. */
export const MAX_STRANGER_CONNECTIONS = 128;
/**
 * When there are too many unknown connections, one of this age gives way to a new one. A join takes 0.1 s. A
 * younger one gives way when its address has more connections than the new one's.
 */
export const STRANGER_GRACE_MS = 2_000;
/**
 * Connections of one worker: one or two, and those that a restarted daemon left behind. The oldest are closed
 * first.
 */
export const MAX_CONNECTIONS_PER_WORKER = 16;
/** Open calls on one connection without an accepted certificate. A join makes one call after the other. */
export const MAX_CALLS_PER_STRANGER = 8;
/** Memory for the pieces of a stranger's message. All calls of all strangers then hold 96 MiB at most. */
export const MAX_UNREAD_BYTES_PER_STRANGER_CALL = 96 * 1024;
/** A certificate request of 16 KiB (manager/ca takes no longer one), a token, and the frame around them. */
export const MAX_STRANGER_MESSAGE_BYTES = 32 * 1024;
/** A worker publishes to every log subscription there is (256), and has a few other calls. */
export const MAX_CALLS_PER_WORKER = 320;
/**
 * Bytes of one worker's messages that no service has read yet. A normal worker sends few large messages at a time.
 */
export const MAX_UNREAD_BYTES_PER_WORKER = 16 * 1024 * 1024;
/**
 * Bytes that may be under way towards a client of copies, layers or lists. HTTP/2's own 64 KiB allow only 6 MB/s at a round
 * trip of 10 ms. A ping waits behind these bytes, so they must pass within its time-out: that needs 2 Mbit/s.
 */
export const BULK_WINDOW_BYTES = 512 * 1024;
/** Answers of one call that may wait for the socket before the service must wait: one window of HTTP/2. */
export const MAX_UNSENT_BYTES = 64 * 1024;
/** Time for the two calls of a join. Then the connection is cut. */
export const STRANGER_LIFE_MS = 30_000;
/** A TLS handshake takes tens of milliseconds on a busy machine. This limit is for silent peers. */
export const HANDSHAKE_TIMEOUT_MS = 5_000;
/** When there are too many handshakes, one of this age gives way. */
export const HANDSHAKE_GRACE_MS = 1_000;
/** Handshakes that run at a time. With the registration that follows, each costs a turn of the event loop up to 6 ms. */
export const MAX_RUNNING_HANDSHAKES = 4;
/** A slower handshake goes on without its place. So distant or hostile callers still leave 160 places a second. */
export const HANDSHAKE_PLACE_MS = 25;
/** A caller that got no place within this time steps aside, because it may give up before it is served. */
export const HANDSHAKE_WAIT_MS = 3_500;
/** It stays aside until its CONNECT_TIMEOUT_MS is over, and half a second more. */
export const HANDSHAKE_ASIDE_MS = 2_000;
/** Then it waits this long, and is cut. With HANDSHAKE_WAIT_MS and HANDSHAKE_ASIDE_MS, that is within PATIENT_CONNECT_MS. */
export const HANDSHAKE_LONG_WAIT_MS = 45_000;
/** What a caller may send before its handshake begins: one TLS record. */
export const MAX_HELLO_BYTES = 17 * 1024;
/** A client notices a silent server after both times together, at the latest. */
export const KEEPALIVE_PERIOD_MS = 2_000;
export const KEEPALIVE_TIMEOUT_MS = 2_000;
/** Both times for a server, and for a client whose kernel watches the server's host. Their pings only have to find a process that hangs. */
export const PATIENT_KEEPALIVE_MS = 30_000;
/** A manager that does not answer within this is taken as unreachable. */
export const CONNECT_TIMEOUT_MS = 5_000;
/**
 * Time for the handshake once the server's host has answered, for a client whose kernel watches that host. A slow
 * leader needs 40 s for 5,000 nodes, and each new try would cost it a millisecond.
 */
export const PATIENT_CONNECT_MS = 60_000;
/** After a failed attempt to connect, calls get its error for this long. The next call then tries again. */
export const RECONNECT_PAUSE_MS = 100;
/**
 * Connections to one manager that are kept for running calls of an earlier certificate. The oldest are closed
 * first. Certificates rarely change so often.
 */
export const MAX_FORMER_CLIENTS = 4;
/** Open connections are checked this often for certificates that have expired meanwhile. */
export const RECHECK_PERIOD_MS = 60_000;
/** Removals of nodes within this time share one check of all connections. New calls are refused at once. */
export const RECHECK_GAP_MS = 50;
/** Time for running calls to end after `stop`. */
export const STOP_GRACE_MS = 1_000;
/** Longer error texts are cut, because the HTTP/2 trailers that carry them are limited. */
export const MAX_ERROR_TEXT_BYTES = 4 * 1024;
