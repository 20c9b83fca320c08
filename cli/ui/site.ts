// Where the page is served, and which requests belong to it. Other machines get it only with TLS and a password. Pure.
import { UsageError } from '../errors.ts';

export const DEFAULT_LISTEN = '127.0.0.1:7780';
const PORT_MAX = 65_535;

export interface SiteWishes {
  readonly listen: string;
  readonly url: string | undefined;
  readonly hasTls: boolean;
  readonly hasPassword: boolean;
}

export interface Site {
  readonly scheme: 'http' | 'https';
  /** An IPv6 address has its brackets. */
  readonly host: string;
  readonly port: number;
  /** What people open, unless that is a loopback address. Its path ends in a slash. */
  readonly url: URL | undefined;
}

/** @throws UsageError */
export function planSite({ listen, url: given, hasTls, hasPassword }: SiteWishes): Site {
  const [, host = '127.0.0.1', port] = /^(?:([\w.-]+|\[[\da-f:]+\]):)?(\d{1,5})$/i.exec(listen) ?? [];
  if (port === undefined || Number(port) > PORT_MAX) {
    throw new UsageError(`invalid --listen ${listen}: write PORT or ADDRESS:PORT, such as ${DEFAULT_LISTEN}`);
  }
  const url = given === undefined ? undefined : parseUrl(given);
  if (!isLoopback(host) && !(hasTls && hasPassword && url !== undefined)) {
    throw new UsageError(
      `other machines can reach ${listen}, so it needs --cert, --key, --password-file and --url. Or run 'skein -H ssh://HOST ui' on your own machine`,
    );
  }
  if (url !== undefined && !isLoopback(url.hostname) && !(url.protocol === 'https:' && hasPassword)) {
    throw new UsageError(`other machines can open ${url.href}, so it needs https and --password-file`);
  }
  return { scheme: hasTls ? 'https' : 'http', host, port: Number(port), url };
}

function parseUrl(text: string): URL {
  if (!/^https?:\/\/[^?#@]+$/.test(text) || !URL.canParse(text)) {
    throw new UsageError('invalid --url: write what people open, such as https://ops.example.com/skein/');
  }
  return new URL(text.endsWith('/') ? text : `${text}/`);
}

function isLoopback(host: string): boolean {
  return /^(?:localhost|127(?:\.\d{1,3}){3}|\[::1\])$/.test(host);
}

/** False for a foreign name that resolves to this machine. Any port passes, because a tunnel may change it. */
export function isOwnHost({ url }: Site, host: string): boolean {
  const name = host.toLowerCase().replace(/:\d+$/, '');
  return isLoopback(name) || name === url?.hostname;
}

/** False for a request that another page makes the browser send. */
export function isOwnOrigin({ scheme, url }: Site, host: string, origin: string | undefined): boolean {
  return origin !== undefined && (origin === `${scheme}://${host}` || origin === url?.origin);
}

/** Without the prefix and the first slash. Some proxies strip the prefix and some do not. */
export function localPath({ url }: Site, path: string): string {
  const prefix = url?.pathname ?? '/';
  return path.slice(path.startsWith(prefix) ? prefix.length : 1);
}
