// Sends HTTP requests to registries, each on a new connection, as Docker does. Follows redirects, but never sends the
// credentials to another host.
import { type IncomingMessage, request } from 'node:http';
import { behindStream } from '../../../shared/async/behind_stream.ts';
import { damaged } from '../errors.ts';
import { type Connector, proxyCredentials, type ConnectionSettings } from './connection.ts';
import { type RequestBody, sendBody } from './request_body.ts';

export interface Exchange {
  readonly url: URL;
  readonly settings: ConnectionSettings;
  readonly headers: Readonly<Record<string, string>>;
  /** Absent: GET, or POST with a form. */
  readonly method?: 'HEAD' | 'PATCH' | 'POST' | 'PUT';
  /** A form, sent by POST. */
  readonly form?: URLSearchParams;
  /** Sent again after a redirect. */
  readonly body?: RequestBody;
  /** The caller checks the digest of the answer. So a redirect to plain HTTP is allowed. */
  readonly hasDigest?: boolean;
  /** Time limit for the first byte of the answer. Absent: that of a document. */
  readonly firstByteMs?: number;
}

export interface Answer {
  /** The URL after all redirects. */
  readonly url: URL;
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  /** The caller must read it to its end, or destroy it. */
  readonly body: IncomingMessage;
}

/** There was no HTTP answer. The cause says why. */
export class NoAnswer extends Error {
  /** False if the host accepted the connection, which then broke. */
  readonly isUnreachable: boolean;

  constructor(host: string, cause: unknown, isUnreachable: boolean) {
    super(`${host}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
    this.isUnreachable = isUnreachable;
  }
}

/** Registries redirect once, to their storage. */
const MAX_REDIRECTS = 5;
/** A caching registry asks Docker Hub first. For a small document that takes seconds. */
const DOCUMENT_FIRST_BYTE_MS = 2 * 60_000;
/**
 * A caching registry may fetch a whole layer before it sends the first byte. Docker waits for ever. This limit is for hosts that
 * have forgotten the connection.
 */
export const LAYER_FIRST_BYTE_MS = 30 * 60_000;
/** A transfer without data for this long is broken, and is resumed. */
const STALLED_MS = 2 * 60_000;
/** Tokens and signed URLs are long. Node's default is 16 KiB. */
const MAX_HEADER_BYTES = 64 * 1024;
const USER_AGENT = 'skein';

export class HttpClient {
  private readonly connector: Connector;

  constructor(connector: Connector) {
    this.connector = connector;
  }

  /**
   * @param signal also aborts the body of the answer, and has a listener until the body has ended
   * @throws NoAnswer, or the signal's reason
   */
  async send(exchange: Exchange, signal: AbortSignal): Promise<Answer> {
    let { url, headers } = exchange;
    for (let redirects = 0; ; redirects += 1) {
      const answer = await this.sendOnce({ ...exchange, url, headers }, signal);
      const target = redirectOf(answer, url);
      if (target === undefined || exchange.form !== undefined) {
        return answer;
      }
      answer.body.destroy();
      if (redirects === MAX_REDIRECTS) {
        throw new NoAnswer(url.host, new Error(`more than ${MAX_REDIRECTS} redirects`), false);
      }
      if (url.protocol === 'https:' && target.protocol === 'http:' && exchange.hasDigest !== true) {
        throw new NoAnswer(url.host, new Error(`it redirects to ${target.host} without TLS`), false);
      }
      if (target.origin !== url.origin) {
        const { authorization: _stays, ...others } = headers;
        headers = others;
      }
      url = target;
    }
  }

  private async sendOnce(exchange: Exchange, signal: AbortSignal): Promise<Answer> {
    const { url, settings } = exchange;
    let isConnected = false;
    try {
      const connection = await this.connector.connect(url, settings, signal);
      isConnected = true;
      return await converse(connection, exchange, signal);
    } catch (error) {
      throw signal.aborted ? signal.reason : new NoAnswer(url.host, error, !isConnected);
    }
  }
}

function converse(
  { socket, proxy }: Awaited<ReturnType<Connector['connect']>>,
  { url, headers, method, form, body: sent, firstByteMs = DOCUMENT_FIRST_BYTE_MS }: Exchange,
  signal: AbortSignal,
): Promise<Answer> {
  const body = form?.toString();
  return new Promise((resolve, reject) => {
    const asked = request({
      method: method ?? (form === undefined ? 'GET' : 'POST'),
      path:
        proxy === undefined ? `${url.pathname}${url.search}` : `${url.origin}${url.pathname}${url.search}`,
      headers: {
        host: url.host,
        'user-agent': USER_AGENT,
        ...headers,
        ...(proxy !== undefined && proxyCredentials(proxy)),
        ...(body !== undefined && {
          'content-type': 'application/x-www-form-urlencoded',
          'content-length': Buffer.byteLength(body),
        }),
        ...(sent !== undefined && { 'content-length': sent.sizeBytes }),
      },
      maxHeaderSize: MAX_HEADER_BYTES,
      createConnection: () => behindStream(socket),
      signal,
    });
    asked.on('error', reject);
    // While a body is sent, the host must take it steadily.
    let patienceMs = sent === undefined ? firstByteMs : STALLED_MS;
    socket.setTimeout(patienceMs, () =>
      socket.destroy(new Error(`nothing came for ${patienceMs / 60_000} minutes`)),
    );
    const waitFor = (limitMs: number) => {
      patienceMs = limitMs;
      socket.setTimeout(patienceMs);
    };
    asked.once('response', (response) => {
      waitFor(STALLED_MS);
      resolve({ url, status: response.statusCode ?? 0, headers: response.headers, body: response });
    });
    if (sent === undefined) {
      asked.end(body);
    } else {
      sendBody(asked, sent, () => waitFor(firstByteMs));
    }
  });
}

/** Returns the body in chunks. @throws NoAnswer when the connection breaks, or the signal's reason */
export async function* bytesOf({ url, body }: Answer, signal: AbortSignal): AsyncGenerator<Buffer> {
  const chunks: AsyncIterable<Buffer> = body;
  try {
    yield* chunks;
  } catch (error) {
    throw signal.aborted ? signal.reason : new NoAnswer(url.host, error, false);
  }
}

/** Reads a document into memory. @throws SkeinError `image-damaged` if it is larger than the limit */
export async function readDocument(
  answer: Answer,
  {
    limitBytes,
    what,
    signal,
  }: { readonly limitBytes: number; readonly what: string; readonly signal: AbortSignal },
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of bytesOf(answer, signal)) {
    size += chunk.length;
    if (size > limitBytes) {
      throw damaged(what, `it is larger than ${limitBytes} bytes`);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** Where the same request goes next. */
function redirectOf({ status, headers }: Answer, from: URL): URL | undefined {
  const location = headers.location;
  if (![301, 302, 303, 307, 308].includes(status) || location === undefined) {
    return undefined;
  }
  const target = URL.canParse(location, from.href) ? new URL(location, from) : undefined;
  return target?.protocol === 'http:' || target?.protocol === 'https:' ? target : undefined;
}
