// The allow list and the login. The route says that they hold, and the maps say who passes. So a missing entry locks out.
import { type Cidr, parseCidr } from '../../../shared/model/networks/cidr.ts';
import type { DomainRules } from '../../../shared/model/networks/domain_rules.ts';
import { type Entries, MAP } from '../names.ts';
import { has } from './routing.ts';

const SHA_256 = /^[0-9A-F]{64}$/;
const BITS = { 4: 32, 6: 128 };

export function isGuarded({ logins, allowed }: DomainRules): boolean {
  return logins !== undefined || allowed !== undefined;
}

export function loginEntries(service: string, { logins = [] }: DomainRules): Entries {
  return new Map(logins.filter((login) => SHA_256.test(login)).map((login) => [`${login}:${service}`, '1']));
}

/**
 * A map of addresses finds one range, but the ranges of services overlap. So a key is the beginning of a text: the
 * service, the family, and the address in hex.
 */
export function allowedEntries(service: string, { allowed = [] }: DomainRules): Entries {
  const ranges = allowed.map(parseCidr).filter((range) => range !== undefined);
  return new Map(ranges.flatMap(hexPrefixes).map((prefix) => [`${service}:${prefix}`, '1']));
}

/** Up to eight, if the range ends within a digit. */
function hexPrefixes({ family, base, length }: Cidr): readonly string[] {
  const digits = Math.ceil(length / 4);
  const first = base >> BigInt(BITS[family] - 4 * digits);
  return Array.from({ length: 2 ** (4 * digits - length) }, (_, index) => {
    const text = (first + BigInt(index)).toString(16).toUpperCase();
    return `${family}${text.padStart(digits, '0').slice(0, digits)}`;
  });
}

/**
 * A stripped prefix would turn the path of a challenge into another one.
 * An unknown client has no address, and so no entry. Its proxy's address may well lie in an allowed range.
 */
export const GUARDS = String.raw`http-request set-var(req.exempt) bool(true) if challenge !${has('strip')}
  acl exempt var(req.exempt) -m found
  http-request set-var(req.address) 'var(txn.client),hex,regsub(^,6),regsub("^6(?:0{20}FFFF)?(.{8})$","4\1")' if ${has('allow')} !unknown
  http-request return status 403 content-type text/plain string "Your address may not use this site.\n" if ${has('allow')} !exempt !{ var(txn.service),concat(:,req.address),map_beg(${MAP.allowed}) -m found }
  http-request set-var(req.login) 'req.fhdr(authorization),word(2," "),b64dec' if ${has('login')} { req.fhdr(authorization) -m beg -i 'basic ' }
  http-request return status 401 content-type text/plain string "This site needs a login.\n" hdr www-authenticate 'Basic realm="%[var(txn.host)]", charset="UTF-8"' if ${has('login')} !exempt !{ var(txn.service),concat(:,req.login),sha2(256),hex,concat(:,txn.service),map(${MAP.logins}) -m found }
  http-request del-header authorization if ${has('login')}`;
