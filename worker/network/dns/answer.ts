// Turns one DNS query into an answer packet, or decides to ask upstream. Pure: the caller counts the rotation. Wire
// format by dns-packet (RFC 1035, RFC 6891 for the payload size).
import { isIPv4 } from 'node:net';
import { type Answer, type DecodedPacket, type Packet, decode, encode } from 'dns-packet';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { type Asker, lookupAddress, lookupName, reverseAddress } from './zone.ts';

/** Views change within milliseconds, so clients must not cache answers for long. */
const TTL_S = 5;
/** Without EDNS a datagram holds no more (RFC 1035). */
const PLAIN_UDP_BYTES = 512;
/** Largest datagram we send. It fits every MTU that an overlay can have. */
const UDP_BYTES_MAX = 1232;
export const RCODE = { NOERROR: 0, FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5 } as const;
const MESSAGE_BYTES_MAX = 65_535;
const HEADER_BYTES = 12;
const FLAGS_AT = 2;
const QUESTION_COUNT_AT = 4;
const ANSWER_COUNT_AT = 6;
const AUTHORITY_COUNT_AT = 8;
const ADDITIONAL_COUNT_AT = 10;
/** Twice as much as the longest names and records need. */
const QUERY_BYTES_MAX = 2_048;
/** An incremental zone transfer tells which version the client has (RFC 1995). */
const QUERY_AUTHORITIES_MAX = 1;
/** EDNS and a signature (RFC 6891, RFC 8945), and two for future extensions. */
const QUERY_ADDITIONALS_MAX = 4;
/** Length of a record of the root before its data: name, type, class, time to live, data length. */
const RECORD_HEAD_BYTES = 11;
const DATA_LENGTH_BYTES = 2;
const POINTER_TO_QUESTION = Buffer.from([0xc0, HEADER_BYTES]);
const FLAG_RECURSION_DESIRED = 0x100;
const FLAG_RECURSION_AVAILABLE = 0x80;
const FLAG_TRUNCATED = 0x200;
const FLAG_AUTHORITATIVE = 0x400;

export type Decision =
  | { readonly kind: 'answer'; readonly answers: readonly Answer[]; readonly rcode: number }
  | { readonly kind: 'forward' };

/** The decoder puts this in place of bytes that are no text. No task or service has it in its name. */
const NO_TEXT = '\uFFFD';

/** Undefined for a packet that is no query, or whose name cannot be repeated exactly. It gets no answer. */
export function parseQuery(data: Buffer): DecodedPacket | undefined {
  if (!hasQuerySize(data)) {
    return undefined;
  }
  try {
    const packet = decode(data);
    const isText = packet.questions?.[0]?.name.includes(NO_TEXT) === false;
    return packet.type === 'query' && isText ? packet : undefined;
  } catch {
    // Hostile or broken input: dns-packet throws errors of any kind.
    return undefined;
  }
}

/** Checked before `decode`, which would read thousands of questions and allocate what the header claims. */
function hasQuerySize(data: Buffer): boolean {
  return (
    data.length >= HEADER_BYTES &&
    data.length <= QUERY_BYTES_MAX &&
    data.readUInt16BE(QUESTION_COUNT_AT) === 1 &&
    data.readUInt16BE(ANSWER_COUNT_AT) === 0 &&
    data.readUInt16BE(AUTHORITY_COUNT_AT) <= QUERY_AUTHORITIES_MAX &&
    data.readUInt16BE(ADDITIONAL_COUNT_AT) <= QUERY_ADDITIONALS_MAX
  );
}

/** @param turn grows with each query, so that each answer starts with another address */
export function decide(
  query: DecodedPacket,
  views: readonly NetworkView[],
  turn: number,
  asker?: Asker,
): Decision {
  const [question] = query.questions ?? [];
  if (question === undefined) {
    return { kind: 'answer', answers: [], rcode: RCODE.FORMERR };
  }
  const { name, type } = question;
  if (type === 'PTR') {
    const address = reverseAddress(name);
    const names = address === undefined ? [] : lookupAddress(views, address);
    return names.length === 0
      ? { kind: 'forward' }
      : {
          kind: 'answer',
          rcode: RCODE.NOERROR,
          answers: names.map((data) => ({ type: 'PTR' as const, name, ttl: TTL_S, data })),
        };
  }
  const found = lookupName(views, name, asker);
  if (!found.known) {
    return { kind: 'forward' };
  }
  const matching = found.addresses.filter((address) => isIPv4(address) === (type === 'A'));
  const wanted = type === 'A' || type === 'AAAA' ? rotated([...new Set(matching)], turn) : [];
  return {
    kind: 'answer',
    rcode: RCODE.NOERROR,
    answers: wanted.map((data) => ({
      type: type === 'A' ? ('A' as const) : ('AAAA' as const),
      name,
      ttl: TTL_S,
      data,
    })),
  };
}

export function rotated<T>(items: readonly T[], turn: number): T[] {
  const start = items.length === 0 ? 0 : turn % items.length;
  return [...items.slice(start), ...items.slice(0, start)];
}

function response(query: DecodedPacket, answers: readonly Answer[], rcode: number, extra: number): Packet {
  return {
    type: 'response',
    id: query.id ?? 0,
    // dns-packet keeps the response code in the flags' lowest bits.
    flags: ((query.flags ?? 0) & FLAG_RECURSION_DESIRED) | FLAG_RECURSION_AVAILABLE | extra | rcode,
    questions: query.questions ?? [],
    answers: [...answers],
  };
}

/**
 * As many answers as the client's datagram holds, with the truncation bit if some are missing. Most clients then ask
 * again by tcp. The C library of Alpine before 3.18 cannot, so some answers are more use to it than none.
 */
export function udpResponse(query: DecodedPacket, answers: readonly Answer[], rcode: number): Buffer {
  return encodeResponse(query, answers, rcode, payloadLimit(query));
}

export function tcpResponse(query: DecodedPacket, answers: readonly Answer[], rcode: number): Buffer {
  const message = encodeResponse(query, answers, rcode, MESSAGE_BYTES_MAX);
  const length = Buffer.alloc(2);
  length.writeUInt16BE(message.length);
  return Buffer.concat([length, message]);
}

function encodeResponse(
  query: DecodedPacket,
  answers: readonly Answer[],
  rcode: number,
  limitBytes: number,
): Buffer {
  const head = encode(response(query, [], rcode, FLAG_AUTHORITATIVE));
  const parts: Buffer[] = [head];
  let length = head.length;
  for (const record of records(answers.slice(0, limitBytes / RECORD_HEAD_BYTES))) {
    if (length + record.length > limitBytes) {
      break;
    }
    parts.push(record);
    length += record.length;
  }
  const message = Buffer.concat(parts);
  message.writeUInt16BE(parts.length - 1, ANSWER_COUNT_AT);
  if (parts.length <= answers.length) {
    message.writeUInt16BE(message.readUInt16BE(FLAGS_AT) | FLAG_TRUNCATED, FLAGS_AT);
  }
  return message;
}

/**
 * Encodes all records at once under the shortest name, the root's single byte. A pointer to the question's name then
 * replaces it (RFC 1035, 4.1.4). dns-packet itself does not compress names.
 */
function* records(answers: readonly Answer[]): Generator<Buffer> {
  const written = encode({ type: 'response', answers: answers.map((answer) => ({ ...answer, name: '.' })) });
  for (let at = HEADER_BYTES; at < written.length;) {
    const end = at + RECORD_HEAD_BYTES + written.readUInt16BE(at + RECORD_HEAD_BYTES - DATA_LENGTH_BYTES);
    yield Buffer.concat([POINTER_TO_QUESTION, written.subarray(at + 1, end)]);
    at = end;
  }
}

/** Largest datagram that the client accepts. */
function payloadLimit(query: DecodedPacket): number {
  for (const record of query.additionals ?? []) {
    if (record.type === 'OPT') {
      return Math.min(Math.max(record.udpPayloadSize, PLAIN_UDP_BYTES), UDP_BYTES_MAX);
    }
  }
  return PLAIN_UDP_BYTES;
}

/** Whether a raw message answers this raw query. Containers may name any server, and a server may send anything. */
export function isAnswerTo(query: Buffer, data: Buffer): boolean {
  return data.length >= HEADER_BYTES && data.readUInt16BE(0) === query.readUInt16BE(0);
}

/** Fits a raw answer into a datagram. If it is too long, only header and question remain, with the truncation bit. */
export function fitDatagram(query: DecodedPacket, data: Buffer): Buffer {
  return data.length <= payloadLimit(query)
    ? data
    : encode(response(query, [], data.readUInt8(3) & 0xf, FLAG_TRUNCATED));
}
