// Says why a channel has failed. It reads only codes, because the texts of libraries and servers may repeat the address.
import { fieldOf } from '../../../../shared/json_fields.ts';

const UNTRUSTED = "the server's certificate is not from a trusted CA: add the channel again with --ca FILE";
const NO_TLS = 'the server does not speak TLS at this port: check the scheme and the port of the address';
const NO_ROUTE = 'there is no route to the host';

const REASONS: Readonly<Record<string, string>> = {
  ENOTFOUND: 'the host name is unknown: check the address',
  EAI_AGAIN: 'no name server answers for the host name',
  ECONNREFUSED: 'the host refuses the connection: check the port, and that the server runs',
  ECONNRESET: 'the server has closed the connection',
  EPIPE: 'the server has closed the connection',
  ETIMEDOUT: 'the host does not answer',
  EHOSTUNREACH: NO_ROUTE,
  ENETUNREACH: NO_ROUTE,
  EPROTO: NO_TLS,
  ERR_SSL_WRONG_VERSION_NUMBER: NO_TLS,
  ERR_SSL_PACKET_LENGTH_TOO_LONG: NO_TLS,
  CERT_HAS_EXPIRED: "the server's certificate has expired",
  ERR_TLS_CERT_ALTNAME_INVALID: "the server's certificate is for another host name",
  DEPTH_ZERO_SELF_SIGNED_CERT: UNTRUSTED,
  SELF_SIGNED_CERT_IN_CHAIN: UNTRUSTED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNTRUSTED,
  HPE_INVALID_CONSTANT: 'the server does not speak HTTP at this port',
  HPE_HEADER_OVERFLOW: "the server's answer is too long",
};

export function connectionReason(error: unknown): string {
  const code = String(fieldOf(error, 'code') ?? '');
  const known = Object.hasOwn(REASONS, code) ? REASONS[code] : undefined;
  return known ?? `the connection has failed${/^[A-Z_\d]{1,60}$/.test(code) ? ` (${code})` : ''}`;
}

export function statusReason(status: number): string {
  return `the server answers with status ${status}${hintFor(status)}`;
}

function hintFor(status: number): string {
  if (status >= 300 && status < 400) {
    return ': skein follows no redirect, so give the final address';
  }
  if (status === 401 || status === 403) {
    return ': check the password or token in the address';
  }
  if (status === 404 || status === 405 || status === 410) {
    return ': check the path of the address';
  }
  return status === 429 ? ': it has had too many messages' : '';
}

/** For an error of nodemailer. */
export function mailReason(error: unknown): string {
  const status = fieldOf(error, 'responseCode');
  const answer = typeof status === 'number' ? ` (status ${status})` : '';
  if (status === 421) {
    return `the server takes no mail from this host now${answer}: it is busy, limits the rate, or does not know this host as a sender`;
  }
  if (isRefusedGreeting(error)) {
    return `the server refuses this host${answer}: allow the addresses of all managers there`;
  }
  switch (fieldOf(error, 'code')) {
    case 'EAUTH':
      return `the server refuses the user or the password${answer}`;
    case 'EENVELOPE':
      return `the server refuses the ${fieldOf(error, 'command') === 'MAIL FROM' ? 'sender' : 'recipients'}, or wants a login${answer}`;
    case 'EMESSAGE':
      return `the server refuses the message${answer}`;
    case 'ETLS':
      if (answer !== '') {
        return `the server offers no STARTTLS${answer}: use smtps://, or add &tls=off to send in clear text`;
      }
      return TLS_FAILED;
    case 'ESOCKET':
      return TLS_FAILED;
    default:
      return `the server has closed the connection, or does not speak SMTP at this port${answer}`;
  }
}

/** The server has read the message, and refuses it for good. */
export function isRefusedMail(error: unknown): boolean {
  return fieldOf(error, 'code') === 'EMESSAGE' && Number(fieldOf(error, 'responseCode')) >= 500;
}

/** A server that answers with a status of SMTP speaks it. */
function isRefusedGreeting(error: unknown): boolean {
  const status = Number(fieldOf(error, 'responseCode'));
  const isAtGreeting = ['CONN', 'EHLO', 'HELO'].includes(String(fieldOf(error, 'command')));
  return isAtGreeting && status >= 400 && status < 600;
}

/** nodemailer replaces the code of such an error with its own. */
const TLS_FAILED =
  "TLS has failed, or the connection broke: check the port and the server's certificate. A private CA needs --ca FILE";
