// Reads the label by which a service names its domains: `HOST[/PATH][:PORT]`, several with commas.

export const DOMAIN_LABEL = 'skein.domain';

/** Entry nodes listen on these TCP ports. */
export const ENTRY_PORTS: readonly number[] = [80, 443];

/** Of one service. All of them travel to the entry nodes when one of its replicas changes. */
export const MAX_DOMAINS = 1_000;
/** The limit of DNS. */
const MAX_HOST_LENGTH = 253;
const MAX_PATH_LENGTH = 255;
const MAX_TEXT_LENGTH = 1_024;
const MAX_PORT = 65_535;
const QUOTED_LENGTH = 80;

const HOST_PART = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;
const PATH_SEGMENT = /^(?!\.\.?$)[\w.~@+=-]+$/;
const FORM = 'write HOST[/PATH][:PORT], such as shop.example.com/api:8080';

export interface Domain {
  /** In lower case and ASCII, without a last dot. It may begin with `*.`. */
  readonly host: string;
  /** Empty, or with a first slash and without a last one. */
  readonly path: string;
  /** Of the container. 0: the one that the image exposes. */
  readonly port: number;
}

export interface DomainReading {
  /** Empty if there is a problem. */
  readonly domains: readonly Domain[];
  readonly problem?: string;
}

/** An empty label names no domain, so that a compose file may fill it from a variable. */
export function readDomains(label: string): DomainReading {
  const texts = label.split(',').flatMap((text) => text.trim() || []);
  if (texts.length > MAX_DOMAINS) {
    return { domains: [], problem: `a service can have at most ${MAX_DOMAINS} domains` };
  }
  const domains = new Map<string, Domain>();
  for (const text of texts) {
    const domain = readDomain(text);
    if (typeof domain === 'string') {
      const quoted = JSON.stringify(text.slice(0, QUOTED_LENGTH));
      return { domains: [], problem: `invalid domain ${quoted}: ${domain}` };
    }
    const name = domainName(domain);
    if ((domains.get(name) ?? domain).port !== domain.port) {
      return { domains: [], problem: `domain ${name} is given with two ports: choose one` };
    }
    domains.set(name, domain);
  }
  return { domains: [...domains.values()] };
}

/** Only one service can have this name. */
export function domainName({ host, path }: Pick<Domain, 'host' | 'path'>): string {
  return `${host}${path}`;
}

export function formatDomain(domain: Domain): string {
  return domain.port === 0 ? domainName(domain) : `${domainName(domain)}:${domain.port}`;
}

/** @returns the domain, or what is wrong */
function readDomain(text: string): Domain | string {
  if (text.length > MAX_TEXT_LENGTH) {
    return 'it is too long';
  }
  const scheme = /^[a-z]+:\/\//i.exec(text);
  if (scheme !== null) {
    return `leave out ${scheme[0]}`;
  }
  if (/\s/.test(text)) {
    return 'it has a space: separate several domains with commas';
  }
  const [, name, rest = '', digits] = /^([^/:]+)(\/[^:]*)?(?::(\d+))?$/.exec(text) ?? [];
  if (name === undefined) {
    return /:\d+\//.test(text) ? `the port comes last: ${FORM}` : FORM;
  }
  const port = Number(digits ?? 0);
  if (digits !== undefined && (port < 1 || port > MAX_PORT)) {
    return `the port must be from 1 to ${MAX_PORT}`;
  }
  const host = inAscii(name).replace(/\.$/, '');
  const path = rest.replace(/\/$/, '');
  return hostProblem(host) ?? pathProblem(path) ?? { host, path, port };
}

/** As a browser sends the name. A text that is no name comes back in a form that `hostProblem` refuses. */
function inAscii(name: string): string {
  const isInternational = /[^ -~]/.test(name) && !/[@?#%\\\p{Cc}]/u.test(name);
  return isInternational && URL.canParse(`https://${name}`)
    ? new URL(`https://${name}`).hostname
    : name.toLowerCase();
}

function hostProblem(host: string): string | undefined {
  const parts = host.replace(/^\*\.(?=.+\.)/, '').split('.');
  if (parts.some((part) => part.includes('*'))) {
    return 'a wildcard must have the form *.example.com';
  }
  if (host.length > MAX_HOST_LENGTH) {
    return `a host has at most ${MAX_HOST_LENGTH} characters`;
  }
  if (!parts.every((part) => HOST_PART.test(part))) {
    return 'each part of a host has 1 to 63 letters, digits and inner hyphens';
  }
  return /^\d+$/.test(parts.at(-1) ?? '') ? 'give a name, not an IP address or a port alone' : undefined;
}

function pathProblem(path: string): string | undefined {
  if (path.length > MAX_PATH_LENGTH) {
    return `a path has at most ${MAX_PATH_LENGTH} characters`;
  }
  const segments = path.split('/').slice(1);
  return segments.every((segment) => PATH_SEGMENT.test(segment))
    ? undefined
    : 'a path is a plain prefix such as /api/v1, of letters, digits and . _ ~ @ + = -';
}
