// Chooses the proxy for a request. HTTP_PROXY, HTTPS_PROXY and NO_PROXY work as in Go programs, so the settings of a dockerd work
// unchanged. Pure.
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { SkeinError } from '../../../shared/errors.ts';
import {
  type Cidr,
  cidrAt,
  cidrHasIp,
  type IpAddress,
  parseCidr,
  parseIp,
} from '../../../shared/model/networks/cidr.ts';

/** The settings as the operator wrote them. Empty if there is none. */
export interface ProxySettings {
  /** Proxy of `http://` URLs. */
  readonly http: string;
  /** Proxy of `https://` URLs. */
  readonly https: string;
  /** Hosts that are asked directly, separated by commas. */
  readonly none: string;
}

/** A host that needs no proxy. */
type Exception =
  | { readonly kind: 'all' }
  | { readonly kind: 'prefix'; readonly prefix: Cidr; readonly port: string }
  | {
      readonly kind: 'domain';
      /** With a leading dot. */
      readonly suffix: string;
      readonly port: string;
      /** False for `.example.com`, which means subdomains only. */
      readonly hasDomainItself: boolean;
    };

const LOOPBACK: readonly Cidr[] = ['127.0.0.0/8', '::1/128'].flatMap((text) => parseCidr(text) ?? []);
const DEFAULT_PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };

/** Reads the settings. Upper case wins over lower case, as in Go. */
export function proxySettings(env: Readonly<Record<string, string | undefined>>): ProxySettings {
  const read = (name: string) => env[name] || env[name.toLowerCase()] || '';
  return { http: read('HTTP_PROXY'), https: read('HTTPS_PROXY'), none: read('NO_PROXY') };
}

/** The host without brackets and port. */
export function hostnameOf(url: URL): string {
  return url.hostname.replace(/^\[|\]$/g, '');
}

export function portOf(url: URL): number {
  return Number(url.port || DEFAULT_PORTS[url.protocol] || 0);
}

export function isLoopback(host: string): boolean {
  const address = addressOf(host);
  return host === 'localhost' || (address !== undefined && LOOPBACK.some((part) => cidrHasIp(part, address)));
}

export class ProxyRules {
  private readonly settings: ProxySettings;
  private readonly exceptions: readonly Exception[];

  constructor(settings: ProxySettings) {
    this.settings = settings;
    this.exceptions = settings.none
      .split(',')
      .flatMap((entry) => exceptionOf(entry.trim().toLowerCase()) ?? []);
  }

  /** Undefined if the URL needs no proxy. @throws SkeinError `bad-proxy` when the setting is no address of a proxy */
  proxyFor(url: URL): URL | undefined {
    const [name, value] =
      url.protocol === 'https:' ? ['HTTPS_PROXY', this.settings.https] : ['HTTP_PROXY', this.settings.http];
    if (value === '' || this.isDirect(hostnameOf(url).toLowerCase(), String(portOf(url)))) {
      return undefined;
    }
    return parseProxy(name, value);
  }

  private isDirect(host: string, port: string): boolean {
    return isLoopback(host) || this.exceptions.some((exception) => matches(exception, host, port));
  }
}

function matches(exception: Exception, host: string, port: string): boolean {
  switch (exception.kind) {
    case 'all':
      return true;
    case 'prefix': {
      const address = addressOf(host);
      return address !== undefined && cidrHasIp(exception.prefix, address) && fits(exception.port, port);
    }
    case 'domain':
      return (
        (host.endsWith(exception.suffix) ||
          (exception.hasDomainItself && host === exception.suffix.slice(1))) &&
        fits(exception.port, port)
      );
  }
}

function fits(wanted: string, port: string): boolean {
  return wanted === '' || wanted === port;
}

/** Undefined for an invalid entry, which Go ignores too. */
function exceptionOf(entry: string): Exception | undefined {
  if (entry === '*') {
    return { kind: 'all' };
  }
  const prefix = parseCidr(entry);
  if (prefix !== undefined) {
    return { kind: 'prefix', prefix, port: '' };
  }
  const [host, port] = splitPort(entry);
  const address = addressOf(host);
  if (address !== undefined) {
    const length = address.family === 4 ? 32 : 128;
    return { kind: 'prefix', prefix: cidrAt(address.family, address.value, length), port };
  }
  const name = domainToASCII(host.replace(/^\*?\./, ''));
  if (name === '') {
    return undefined;
  }
  return { kind: 'domain', suffix: `.${name}`, port, hasDomainItself: !/^\*?\./.test(host) };
}

function splitPort(entry: string): [host: string, port: string] {
  if (isIP(entry) !== 0) {
    return [entry, ''];
  }
  const [, host = entry, port = ''] = /^(.*):(\d*)$/.exec(entry) ?? [];
  return [host.replace(/^\[|\]$/g, ''), port];
}

/** Turns an IPv4-mapped IPv6 address into the IPv4 address. */
function addressOf(host: string): IpAddress | undefined {
  const address = parseIp(host);
  const isMapped = address?.family === 6 && address.value >> 32n === 0xffffn;
  return isMapped ? { family: 4, value: address.value & 0xffff_ffffn } : address;
}

/** `proxy.example:3128` means `http://proxy.example:3128`. Errors do not repeat the value, which may have a password. */
export function parseProxy(name: string, value: string): URL {
  const text = /^[a-z][a-z0-9+.-]*:\/\//i.test(value) ? value : `http://${value}`;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || url.hostname === '') {
    throw badProxy(`${name} is no address of a proxy: it takes http://HOST:PORT`);
  }
  if (url.protocol !== 'http:' && url.protocol !== 'https:') {
    throw badProxy(`${name} names a proxy of type ${url.protocol.slice(0, -1)}: skeind knows http and https`);
  }
  return url;
}

function badProxy(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-proxy', message);
}
