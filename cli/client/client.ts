// The Engine REST API over a unix socket or tcp (with TLS): requests, JSON answers, streams, and errors that say what to
// do. It uses node:http, because dockerode takes 300 ms to load and the whole command should answer in half of that. It
// knows no commands.
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { AS_HEADER, type OwnAccessJson, SSH_ACCOUNT } from '../../shared/api/access.ts';
import { ERROR_CODE_HEADER } from '../../shared/api/error_code.ts';
import { CliError, ConnectionError, messageOf } from '../errors.ts';
import type { Address, Endpoint } from './host.ts';
import { connect, type Transport } from './transport.ts';

/** A daemon that sends nothing for so long hangs. Joining may take 20 s. */
const IDLE_LIMIT_MS = 120_000;
/** The longest JSON answer; 100,000 tasks are about 200 MB. */
const BODY_LIMIT_BYTES = 512 * 1024 * 1024;

const OWN_ACCESS = '/skein/access/self';

const CONTEXT_ADVICE = `
To work on a cluster from this machine, name its managers:
  skein context create prod ssh://USER@MANAGER1 ssh://USER@MANAGER2
  skein context use prod`;

export type QueryValue = string | number | boolean | undefined | readonly string[];
/** Docker's filters: name to values. */
export type Filters = Readonly<Record<string, readonly string[]>>;

export interface Call {
  readonly query?: Readonly<Record<string, QueryValue>>;
  readonly filters?: Filters;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** Sent as it is, an archive for example. */
  readonly upload?: NodeJS.ReadableStream;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  /** No time limit: the answer may pause for hours (events, logs --follow) or take minutes (a restored cluster). */
  readonly endless?: boolean;
}

/** An error the daemon answered: `{"message": …}` with an HTTP status. */
export class ApiError extends CliError {
  readonly status: number;
  /** Undefined from a daemon before 1.2.0. */
  readonly code: string | undefined;

  constructor(status: number, message: string, code?: string) {
    super(`Error response from daemon: ${message}`);
    this.name = 'ApiError';
    this.status = status;
    this.code = code;
  }
}

/** @param fromOlder reads the text instead. Only for a daemon that sends no code: one before 1.2.0, or Docker's */
export function hasCode(error: unknown, code: string, fromOlder: (text: string) => boolean): boolean {
  return (
    error instanceof ApiError && (error.code === undefined ? fromOlder(error.message) : error.code === code)
  );
}

/** The daemon that a client talks to. */
interface Line {
  readonly address: Address & Pick<Endpoint, 'source'>;
  readonly transport: Transport;
}

export class Client {
  private target: Endpoint;
  private connecting: Promise<Line> | undefined;
  private line: Line | undefined;
  private ownAccess: Promise<OwnAccessJson | undefined> | undefined;

  constructor(endpoint: Endpoint) {
    this.target = endpoint;
  }

  get endpoint(): Endpoint {
    return this.target;
  }

  /** Whether the calls so far came with a grant. */
  get hasGrant(): boolean {
    const address = this.line?.address;
    return this.target.as !== undefined || (address?.kind === 'ssh' && address.target.user === SSH_ACCOUNT);
  }

  /** Only before the first call, because a command stays with its daemon. */
  redirect(endpoint: Endpoint): void {
    if (this.connecting !== undefined) {
      throw new Error(`the command has already asked ${this.target.address}`);
    }
    this.target = endpoint;
  }

  /** The address in use. For a context, this finds a manager. */
  async reached(): Promise<Address> {
    return (await this.connected()).address;
  }

  /** A client with the rights of a grant. Once this one has found its manager, that one has the same. */
  actingAs(grant: string): Client {
    return new Client({ ...(this.line?.address ?? this.target), as: grant });
  }

  /** Ends all connections, and an ssh login that they share. */
  close(): void {
    this.line?.transport.options.agent.destroy();
    const address = this.line?.address ?? this.target;
    if (address.kind === 'ssh') {
      address.hangUp?.();
    }
  }

  get<T>(path: string, call: Call = {}): Promise<T> {
    return this.json<T>('GET', path, call);
  }

  post<T = unknown>(path: string, call: Call = {}): Promise<T> {
    return this.json<T>('POST', path, call);
  }

  delete<T = unknown>(path: string, call: Call = {}): Promise<T> {
    return this.json<T>('DELETE', path, call);
  }

  /** The answer's body as it arrives. @throws ApiError, ConnectionError */
  async stream(method: string, path: string, call: Call = {}): Promise<IncomingMessage> {
    const response = await this.send(method, path, call);
    const status = response.statusCode ?? 0;
    if (status < 200 || status > 299) {
      throw new ApiError(status, await errorText(response), response.headers[ERROR_CODE_HEADER]?.toString());
    }
    return response;
  }

  /**
   * Posts a call whose connection leaves HTTP, and gives the connection: a container's streams, for example.
   * @throws ApiError, ConnectionError
   */
  async upgrade(path: string, call: Call = {}): Promise<Duplex> {
    const request = await this.begin('POST', path, {
      ...call,
      headers: { ...call.headers, connection: 'Upgrade', upgrade: 'tcp' },
    });
    const answered = new Promise<Duplex>((resolve, reject) => {
      request.once('upgrade', (_response, socket, head) => {
        socket.unshift(head);
        resolve(socket);
      });
      request.once('response', (response) => {
        errorText(response).then(
          (text) => reject(new ApiError(response.statusCode ?? 0, text)),
          (error: unknown) => reject(error),
        );
      });
      request.once('error', (error) => reject(this.explain(error)));
    });
    request.end(call.body === undefined ? undefined : JSON.stringify(call.body));
    return await answered;
  }

  private async json<T>(method: string, path: string, call: Call): Promise<T> {
    const body = await readAll(await this.stream(method, path, call), BODY_LIMIT_BYTES);
    if (body.trim() === '') {
      return undefined as T;
    }
    try {
      return JSON.parse(body) as T;
    } catch (error) {
      throw new CliError(
        `${this.endpoint.address} did not answer with JSON: is it a skein daemon? (${messageOf(error)})`,
        { cause: error },
      );
    }
  }

  private connected(signal?: AbortSignal): Promise<Line> {
    this.connecting ??= this.connect(signal).then(
      (line) => {
        this.line = line;
        return line;
      },
      (error: unknown) => {
        // Nothing was sent, so a later call may search again.
        this.connecting = undefined;
        throw error;
      },
    );
    return this.connecting;
  }

  private async connect(signal: AbortSignal | undefined): Promise<Line> {
    const { target } = this;
    if (target.kind !== 'context') {
      return { address: target, transport: await connect(target) };
    }
    const { reach } = await import('../contexts/reach.ts');
    const manager = await reach(target, (address) => new Client({ ...address, as: target.as }), signal);
    return manager.connected();
  }

  private explain(error: NodeJS.ErrnoException): ConnectionError {
    return explain(error, this.line?.address ?? this.target);
  }

  /** An earlier daemon ignores the header of `--as`, and would act with all rights. */
  private async requireRoles({ address }: Address): Promise<void> {
    this.ownAccess ??= this.get<OwnAccessJson>(OWN_ACCESS).catch((error: unknown) => {
      this.ownAccess = undefined;
      if (error instanceof ApiError && error.status === 404) {
        return undefined;
      }
      throw error;
    });
    if ((await this.ownAccess)?.Name !== this.endpoint.as) {
      throw new CliError(`--as needs skein 1.2.0 or later at ${address}: upgrade it. Nothing was done`);
    }
  }

  private async begin(method: string, path: string, call: Call): Promise<ClientRequest> {
    const { address, transport } = await this.connected(call.signal);
    if (this.endpoint.as !== undefined && path !== OWN_ACCESS) {
      await this.requireRoles(address);
    }
    const { http, options } = transport;
    const json = call.body === undefined ? undefined : JSON.stringify(call.body);
    return http.request({
      ...options,
      method,
      path: `${path}${queryString(call)}`,
      headers: {
        // Over tcp Node.js sets the host, and TLS checks the certificate against it.
        ...(address.kind !== 'tcp' && { host: 'skein' }),
        'user-agent': 'skein-cli',
        ...(this.endpoint.as !== undefined && { [AS_HEADER]: this.endpoint.as }),
        ...(json !== undefined && {
          'content-type': 'application/json',
          'content-length': Buffer.byteLength(json),
        }),
        ...(call.upload !== undefined && { 'content-type': 'application/x-tar' }),
        ...call.headers,
      },
      ...(call.signal !== undefined && { signal: call.signal }),
    });
  }

  private async send(method: string, path: string, call: Call): Promise<IncomingMessage> {
    const request = await this.begin(method, path, call);
    if (call.endless !== true) {
      request.setTimeout(IDLE_LIMIT_MS, () =>
        request.destroy(new Error(`no answer for ${IDLE_LIMIT_MS / 1000} seconds`)),
      );
    }
    const answered = new Promise<IncomingMessage>((resolve, reject) => {
      request.once('response', resolve);
      request.once('error', (error) => reject(call.signal?.aborted ? error : this.explain(error)));
    });
    if (call.upload === undefined) {
      request.end(call.body === undefined ? undefined : JSON.stringify(call.body));
      return answered;
    }
    // The daemon may refuse before it has read the whole archive. Its answer says why, and our EPIPE does not.
    const sent = pipeline(call.upload, request);
    const failed = sent.then(() => answered);
    return Promise.race([
      answered,
      failed.catch((error: unknown) => answered.catch(() => Promise.reject(error))),
    ]);
  }
}

function queryString({ query = {}, filters = {} }: Call): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value === undefined || value === false) {
      continue;
    }
    for (const item of Array.isArray(value) ? value : [value]) {
      parameters.append(name, item === true ? '1' : String(item));
    }
  }
  const entries = Object.entries(filters).filter(([, values]) => values.length > 0);
  if (entries.length > 0) {
    const sets = entries.map(([name, values]) => [
      name,
      Object.fromEntries(values.map((value) => [value, true])),
    ]);
    parameters.append('filters', JSON.stringify(Object.fromEntries(sets)));
  }
  const text = parameters.toString();
  return text === '' ? '' : `?${text}`;
}

async function errorText(response: IncomingMessage): Promise<string> {
  const body = await readAll(response, 1024 * 1024);
  try {
    const parsed: unknown = JSON.parse(body);
    const message: unknown =
      typeof parsed === 'object' && parsed !== null ? Reflect.get(parsed, 'message') : undefined;
    if (typeof message === 'string' && message !== '') {
      return message;
    }
  } catch {
    // Not JSON: the text itself is shown.
  }
  return body.trim() || `${response.statusCode} ${response.statusMessage}`;
}

async function readAll(stream: AsyncIterable<unknown>, limitBytes: number): Promise<string> {
  return (await readBytes(stream, limitBytes)).toString('utf8');
}

export async function readBytes(stream: AsyncIterable<unknown>, limitBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    const bytes = Buffer.isBuffer(chunk) ? chunk : Buffer.from(String(chunk));
    size += bytes.length;
    if (size > limitBytes) {
      throw new CliError(`more than ${limitBytes} bytes: too large to be read at once`);
    }
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}

function explain(error: NodeJS.ErrnoException, endpoint: Endpoint): ConnectionError {
  if (error instanceof ConnectionError) {
    return error;
  }
  const { address } = endpoint;
  if (error.code === 'ENOENT' || error.code === 'ECONNREFUSED') {
    const advice = endpoint.source === 'default' ? CONTEXT_ADVICE : '';
    return new ConnectionError(`no skein daemon at ${address}: is skeind running?${advice}`, {
      cause: error,
    });
  }
  if (error.code === 'EACCES' || error.code === 'EPERM') {
    return new ConnectionError(
      `permission denied at ${address}: run the command as root, or as a member of the socket's group (see ls -l ${endpoint.kind === 'unix' ? endpoint.path : address})`,
      { cause: error },
    );
  }
  if (error.code === 'ECONNRESET' || error.message === 'socket hang up') {
    return new ConnectionError(
      `the daemon at ${address} closed the connection: ${endpoint.kind === 'tcp' && endpoint.tls === undefined ? 'does it want TLS (--tlsverify)?' : 'is skeind running?'}`,
      { cause: error },
    );
  }
  return new ConnectionError(`cannot ask the daemon at ${address}: ${error.message}`, { cause: error });
}
