// What every route needs of a request: typed query values, Docker's filters, and a call context that ends
// with the client.
import { Readable } from 'node:stream';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { SkeinError } from '../../shared/errors.ts';
import type { Filters, Page } from '../../shared/protocol/control.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { Fields } from './fields.ts';
import { type Caller, limitedCallerOf, peerOf } from './access/caller.ts';

export interface RequestContext extends CallContext {
  /** Undefined for a client with all rights. */
  readonly caller?: Caller | undefined;
}

const CONTEXT = Symbol('context');

/** The operator behind the local socket; aborted when the client goes away. */
export function callContext(reply: FastifyReply): RequestContext {
  const context: RequestContext = Reflect.get(reply, CONTEXT) ?? newContext(reply);
  Reflect.set(reply, CONTEXT, context);
  return context;
}

function newContext(reply: FastifyReply): RequestContext {
  const controller = new AbortController();
  reply.raw.once('close', () =>
    controller.abort(new SkeinError('unavailable', 'client-gone', 'the client went away')),
  );
  const { raw } = reply.request;
  return { peer: peerOf(raw), signal: controller.signal, caller: limitedCallerOf(raw) };
}

/** The largest time that a Date holds, in seconds. */
const MAX_UNIX_SECONDS = 8.64e12;

export class Query {
  private readonly values: Readonly<Record<string, unknown>>;

  constructor(request: Pick<FastifyRequest, 'query'>) {
    this.values = typeof request.query === 'object' && request.query !== null ? { ...request.query } : {};
  }

  string(name: string): string {
    return this.strings(name)[0] ?? '';
  }

  strings(name: string): string[] {
    const value = this.values[name];
    return (Array.isArray(value) ? value : [value]).filter((item) => typeof item === 'string');
  }

  /** All values in one spelling, with the question mark. Empty if there are none. */
  text(): string {
    const pairs = Object.keys(this.values).flatMap((name) =>
      this.strings(name).map((value) => `${encodeURIComponent(name)}=${encodeURIComponent(value)}`),
    );
    return pairs.length === 0 ? '' : `?${pairs.join('&')}`;
  }

  /** Docker's booleans: everything is true except an empty value, `0`, `no`, `false` and `none`. */
  boolean(name: string): boolean {
    return !['', '0', 'no', 'false', 'none'].includes(this.string(name).trim().toLowerCase());
  }

  /** Unix seconds with an optional fraction, as the docker command sends them; here epoch ms. */
  time(name: string): number | undefined {
    const text = this.string(name);
    if (text === '') {
      return undefined;
    }
    const seconds = Number(text);
    if (!/^-?\d+(?:\.\d+)?$/.test(text) || Math.abs(seconds) > MAX_UNIX_SECONDS) {
      throw new SkeinError('invalid', 'bad-time', `invalid time '${text}' of ${name}: it takes Unix seconds`);
    }
    return seconds * 1000;
  }

  /** skein's own parameters `after` and `limit`. */
  page(): Page {
    const [after, limit] = [this.string('after'), this.string('limit')];
    if (limit !== '' && !/^[1-9]\d{0,8}$/.test(limit)) {
      throw new SkeinError(
        'invalid',
        'bad-limit',
        `invalid limit '${limit}': use a number from 1 to 999999999`,
      );
    }
    return { ...(after !== '' && { after }), ...(limit !== '' && { limit: Number(limit) }) };
  }

  /** The version of the object that the client changed. */
  version(): number {
    const text = this.string('version');
    const version = Number(text);
    if (text === '' || !Number.isSafeInteger(version) || version < 0) {
      throw new SkeinError(
        'invalid',
        'bad-version',
        `invalid version '${text}': pass the object's Version.Index as ?version=`,
      );
    }
    return version;
  }

  /** `{"name":{"value":true}}`, or the older `{"name":["value"]}`. */
  filters(): Filters {
    const text = this.string('filters');
    if (text === '') {
      return {};
    }
    const parsed = parseFilterJson(text);
    const entries = Object.entries(parsed).map(
      ([name, values]) => [name, filterValues(name, values ?? [])] as const,
    );
    return Object.fromEntries(entries.filter(([, values]) => values.length > 0));
  }
}

function parseFilterJson(text: string): object {
  try {
    const parsed: unknown = JSON.parse(text) ?? {};
    if (typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed)) {
      return parsed;
    }
  } catch {
    // The error below names the parameter, which helps more than the parser's position.
  }
  throw new SkeinError('invalid', 'bad-filter', 'invalid filter: the parameter filters takes a JSON object');
}

function filterValues(name: string, values: unknown): readonly string[] {
  if (Array.isArray(values)) {
    return values.filter((value) => typeof value === 'string');
  }
  if (typeof values === 'object' && values !== null) {
    return Object.entries(values)
      .filter(([, wanted]) => wanted === true)
      .map(([value]) => value);
  }
  throw new SkeinError('invalid', 'bad-filter', `invalid filter '${name}': it takes a map of values to true`);
}

export function body(request: FastifyRequest, type: string): Fields {
  if (request.body === undefined || request.body === null || request.headers['content-length'] === '0') {
    throw new SkeinError('invalid', 'no-body', `the request needs a JSON body (${type})`);
  }
  if (request.body instanceof Readable) {
    throw new SkeinError(
      'invalid',
      'bad-content-type',
      `unsupported Content-Type header (${request.headers['content-type'] ?? ''}): must be 'application/json'`,
    );
  }
  return new Fields(request.body, type);
}

export function parameter(request: FastifyRequest, name: string): string {
  const { params } = request;
  const value: unknown =
    typeof params === 'object' && params !== null ? Reflect.get(params, name) : undefined;
  return typeof value === 'string' ? value : '';
}
