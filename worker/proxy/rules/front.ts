// Who the client is, and which scheme it used. Only a trusted proxy may name them. The rules set `src`, `txn.client` and
// `txn.scheme`, tell whether the client is `unknown`, and write the headers that tell the replica.
import { formatCidr, parseCidr } from '../../../shared/model/networks/cidr.ts';
import type { Front } from '../../../shared/model/networks/domain_rules.ts';
import { type Entries, MAP } from '../names.ts';

/** Trusted proxies in a row. HAProxy has no loops, and finds only the last ten values of a header. */
const HOPS_MAX = 8;

/** How each trusted range names the client. */
export function frontEntries({ trusted, speaksProxyProtocol }: Front): Entries {
  const ranges = trusted.map(parseCidr).filter((range) => range !== undefined);
  return new Map(ranges.map((range) => [formatCidr(range), speaksProxyProtocol ? 'protocol' : 'headers']));
}

export const EXPECT_PROXY_PROTOCOL = `tcp-request connection expect-proxy layer4 if { src,map_ip(${MAP.front}) -m str protocol }`;

/**
 * HAProxy reads a bare address, and IPv4 with a port. These patterns take an IPv6 address out of its other forms.
 * Without brackets, a last group is a port only if it cannot be a part of the address.
 */
const IPV6_FORMS = [
  String.raw`\[([\w:.]+)(?:%[\w.-]+)?\](?::\d+)?`,
  String.raw`([\w:.]+)%[\w.-]+(?::\d+)?`,
  String.raw`([\w:]+):\d{5}`,
  String.raw`((?:\w+:){7}\w+|[\w:]+:[\d.]{7,15}):\d+`,
];

/** A value that is no address ends the walk, because a stranger may have written what stands before it. */
function hopRule(hop: number): string {
  const takeAddress = `{ req.hdr_ip(x-forwarded-for,-${hop + 1}),set-var(txn.client) -m found }`;
  return `http-request set-var(req.hop) int(${hop + 1}) if { var(req.hop) -m int ${hop} } trusted ${takeAddress}`;
}

/**
 * The client is `unknown` if a trusted proxy has named one that the walk did not reach, or only by another header. No other
 * header is read, because a proxy that writes it may forward a client's own X-Forwarded-For.
 */
export const FIND_CLIENT = String.raw`http-request set-var(txn.client) src
  http-request set-var(txn.scheme) str(http)
  http-request set-var(txn.scheme) str(https) if { dst_port 443 }
  acl trusted var(txn.client),map_ip(${MAP.front}) -m str headers
  acl fronted var(req.hop) -m found
  http-request set-var(req.hop) int(0) if trusted
  http-request set-var(txn.scheme) req.hdr(x-forwarded-proto,-1),lower if fronted { req.hdr(x-forwarded-proto,-1) -m str -i http https }
  http-request replace-value x-forwarded-for '^\x22([^\x22,]*)\x22$' '\1' if fronted
  # A client's open quote would hide the comma before the address that the proxy has appended.
  http-request replace-header x-forwarded-for '^.*\x22(.*)' '\1' if fronted
  http-request replace-value x-forwarded-for '^(?|${IPV6_FORMS.join('|')})$' '\1' if fronted
  ${Array.from({ length: HOPS_MAX }, (_, hop) => hopRule(hop)).join('\n  ')}
  http-request set-src var(txn.client) if fronted
  acl unread req.hdr_cnt(x-forwarded-for),sub(req.hop) gt 0
  acl named_otherwise req.hdr_names -m reg -i (^|,)(forwarded|x-real-ip)(,|$)
  http-request set-var(req.unknown) bool(true) if fronted trusted unread || fronted { var(req.hop) -m int 0 } named_otherwise
  acl unknown var(req.unknown) -m found
  acl secure var(txn.scheme) -m str https`;

export const TELL_REPLICA = `# Many frameworks read an underscore as a hyphen. CGI turns Proxy into HTTP_PROXY.
  http-request del-header ^(x[-_]forwarded|(x[-_]|true[-_])?(real|client)[-_]ip$|forwarded$|proxy$) -m reg
  http-request add-header X-Forwarded-For %[var(txn.client)]
  http-request add-header X-Real-IP %[var(txn.client)]
  http-request add-header X-Forwarded-Proto %[var(txn.scheme)]
  http-request add-header X-Forwarded-Host %[req.fhdr(host)]`;
