// What the proxy puts into answers: a service's headers, and the page for the time in which no replica serves.
import type { DomainRules } from '../../../shared/model/networks/domain_rules.ts';
import { type Entries, MAP } from '../names.ts';
import { base64, digest, hex } from '../words.ts';
import { TOKEN } from './edge.ts';
import { has } from './routing.ts';

/** All headers of a service together. HAProxy keeps room for them in each buffer. */
export const HEADERS_MAX_BYTES = 8_192;
/** A page must fit one buffer, together with the headers. */
export const PAGE_MAX_BYTES = 32_768;

/** No map can name a header, so each name has its own rules. These are always there, and need no reload. */
export const COMMON_HEADERS: readonly string[] = [
  'access-control-allow-origin',
  'cache-control',
  'content-security-policy',
  'permissions-policy',
  'referrer-policy',
  'server',
  'strict-transport-security',
  'x-content-type-options',
  'x-frame-options',
  'x-powered-by',
  'x-robots-tag',
];

const NAME = new RegExp(`^[${TOKEN}]{1,256}$`);
const FRAMING = /^(connection|content-length|transfer-encoding|upgrade)$/i;
const CONTROL = /[^\t -~\u0080-\uffff]/;
/** Not base64. */
const REMOVED = '-';

const OWN_HTML = `<!doctype html>
<title>Not available</title>
<h1>Not available</h1>
<p>This site is stopped or starting. Try again in a moment.</p>
`;

/** What keeps the headers or the page from being served. */
export function answerProblem({ headers, page }: DomainRules): string | undefined {
  const bad = headers.find(
    ({ name, value }) => !NAME.test(name) || FRAMING.test(name) || CONTROL.test(value),
  );
  if (bad !== undefined) {
    return `the header ${JSON.stringify(bad.name)} cannot be set to this value`;
  }
  if (
    Buffer.byteLength(headers.map(({ name, value }) => `${name}: ${value}\r\n`).join('')) > HEADERS_MAX_BYTES
  ) {
    return `the headers have more than ${HEADERS_MAX_BYTES} bytes`;
  }
  return Buffer.byteLength(page) > PAGE_MAX_BYTES
    ? `the page has more than ${PAGE_MAX_BYTES} bytes`
    : undefined;
}

/** Stands for a header's name in the maps. */
export function headerKey(name: string): string {
  return digest(name.toLowerCase());
}

export function headerEntries(service: string, { headers }: DomainRules): Entries {
  return new Map(
    headers.map(({ name, value }) => [`${service}:${headerKey(name)}`, base64(value) || REMOVED]),
  );
}

export interface Page {
  /** Named after the content. */
  readonly file: string;
  readonly html: string;
}

export function pageOf({ page }: DomainRules): Page | undefined {
  return page === '' ? undefined : { file: `${digest(page)}.html`, html: page };
}

const UNAVAILABLE =
  'http-error status 503 content-type "text/html; charset=utf-8" hdr cache-control no-store';
export const OWN_PAGE = `${UNAVAILABLE} string ${JSON.stringify(OWN_HTML)}`;

/** For a backend. HAProxy would percent-encode the line breaks of a page from a map. */
export function pageRule({ file }: Page): string {
  return `${UNAVAILABLE} file ${file}`;
}

/** For the backends. A header with a space in its name is dropped, and the rest of the answer passes. */
export const TAKE_ODD_ANSWERS = 'option accept-invalid-http-response';
export const DROP_ODD_HEADERS = `http-response del-header '[^${TOKEN}]' -m reg`;

/** The last rules. They also see the proxy's own answers. */
export function headerRules(names: Iterable<string>): string {
  const lines = [`http-after-response allow unless ${has('headers')}`];
  for (const name of names) {
    const word = name.replace(/[^a-z0-9-]/g, (character) => `\\x${hex(character)}`);
    const value = `var(txn.service),concat(:${headerKey(name)}),map(${MAP.headers})`;
    // RFC 6797, 7.2 forbids HSTS without TLS.
    const scheme = name === 'strict-transport-security' ? ' secure' : '';
    lines.push(
      `http-after-response set-header ${word} %[var(res.value),b64dec] if { ${value},set-var(res.value) -m found }${scheme}`,
      `http-after-response del-header ${word} if { var(res.value) -m str -- ${REMOVED} } { ${value} -m found }`,
    );
  }
  return lines.join('\n  ');
}
