// The Engine API's versions: what is advertised, what is accepted, and the path prefix that asks for one.
import type { FastifyRequest } from 'fastify';
import { SkeinError } from '../../shared/errors.ts';

/** That of Docker 29.5. */
export const API_VERSION = '1.54';
/** A request without a version gets the answers that it got from release 1.0.0. */
const USUAL_VERSION = '1.50';
/** Carries the client's version to another node. In the path, an earlier release would refuse it as too new. */
export const VERSION_HEADER = 'skein-api-version';
/** As Docker 20 to 28 have it: Traefik asks for this one, whatever the daemon offers. */
export const MIN_API_VERSION = '1.24';
/** What clients see as the engine's version; skein's own stands in the platform's name. */
export const SKEIN_VERSION = '1.3.0';

const PREFIX = /^\/v(\d+)\.(\d+)(?=\/|\?|$)/;

/** The path without its version. @throws SkeinError `bad-version` when the version is not served */
export function stripVersion(url: string): string {
  const match = PREFIX.exec(url);
  if (match === null) {
    return url;
  }
  const [major, asked] = [Number(match[1]), Number(match[2])];
  if (major > 1 || (major === 1 && asked > minor(API_VERSION))) {
    throw new SkeinError(
      'invalid',
      'bad-version',
      `client version ${match[1]}.${match[2]} is too new. Maximum supported API version is ${API_VERSION}`,
    );
  }
  if (major < 1 || asked < minor(MIN_API_VERSION)) {
    throw new SkeinError(
      'invalid',
      'bad-version',
      `client version ${match[1]}.${match[2]} is too old. Minimum supported API version is ${MIN_API_VERSION}, please upgrade your client to a newer version`,
    );
  }
  return url.slice(match[0].length) || '/';
}

type VersionedRequest = Pick<FastifyRequest, 'originalUrl' | 'headers'>;

export function askedVersion({ originalUrl, headers }: VersionedRequest): string {
  const asked = PREFIX.exec(originalUrl) ?? PREFIX.exec(`/v${headers[VERSION_HEADER]}`);
  return asked === null ? USUAL_VERSION : `${asked[1]}.${asked[2]}`;
}

export function isOlderApi(request: VersionedRequest, version: string): boolean {
  return minor(askedVersion(request)) < minor(version);
}

function minor(version: string): number {
  return Number(version.split('.')[1]);
}
