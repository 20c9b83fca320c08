// Plays calls on one engine, and notes what it answers. It does not know which engine that is.
import { execFileSync } from 'node:child_process';
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { expect } from 'vitest';
import { addFacts, type Facts } from './facts.ts';

/** The newest that Debian's dockerd speaks. */
const VERSION = '1.45';
const CALL_LIMIT_MS = 40_000;
export const IMAGE = 'box:1';

// biome-ignore lint/suspicious/noExplicitAny: scenarios reach into answers, and a wrong path shows as a difference
export type Json = any;
export type Scenarios = Readonly<Record<string, (player: Player) => Promise<void>>>;

interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  readonly body: Json;
}

interface Look {
  readonly send?: object | undefined;
  /** The part of a successful answer that counts. */
  readonly pick?: (body: Json) => unknown;
  /** Stands for the call, where that has an id or a time. */
  readonly as?: string;
}

export function filters(wanted: Readonly<Record<string, string>>): string {
  const entries = Object.entries(wanted).map(([name, value]) => [name, { [value]: true }]);
  return `filters=${JSON.stringify(Object.fromEntries(entries))}`;
}

export function each(field: string): (list: Json) => unknown {
  return (list) => (list ?? []).map((one: Json) => String(one[field])).sort();
}

export class Player {
  readonly facts: Facts = new Map();
  /** As `GET /path?query`. */
  readonly calls: string[] = [];
  readonly socket: string;

  constructor(socket: string) {
    this.socket = socket;
  }

  /** @param line as `GET /path`. Without a version it gets the one that both engines speak. */
  async call(line: string, send?: object, more: Readonly<Record<string, string>> = {}): Promise<Answer> {
    this.calls.push(line);
    const [, method, path = ''] = /^(\w+) (.*)$/s.exec(line) ?? [];
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      const options = {
        socketPath: this.socket,
        method,
        path: encodeURI(path.startsWith('/v1.') ? path : `/v${VERSION}${path}`),
        headers: {
          'content-type': Buffer.isBuffer(send) ? 'application/x-tar' : 'application/json',
          'x-registry-auth': 'e30=',
          ...more,
        },
        agent: false,
        signal: AbortSignal.timeout(CALL_LIMIT_MS),
      };
      request(options, resolve)
        .on('error', (cause) => reject(new Error(`${line} at ${this.socket}`, { cause })))
        .end(Buffer.isBuffer(send) ? send : JSON.stringify(send));
    });
    const bytes = await buffer(answer).catch(() => Buffer.from('"cut off"'));
    const { statusCode: status = 0, headers } = answer;
    return { status, headers, bytes, body: decode(headers['content-type'] ?? '', bytes) };
  }

  /** For a call that must succeed. */
  async ok(line: string, send?: object): Promise<Json> {
    const { status, body } = await this.call(line, send);
    if (status >= 400) {
      throw new Error(`${line} at ${this.socket}: ${status} ${JSON.stringify(body)}`);
    }
    return body;
  }

  /** Notes the answer. Of a refusal only the status counts, because skein words its messages itself. */
  async see(line: string, { send, pick = (body) => body, as }: Look = {}): Promise<Answer> {
    const answer = await this.call(line, send);
    let label =
      as ?? (send === undefined || Buffer.isBuffer(send) ? line : `${line} ${JSON.stringify(send)}`);
    while (this.facts.has(`${label} status`)) {
      label += ' again';
    }
    this.note(`${label} status`, answer.status);
    if (answer.status < 400 && answer.bytes.length > 0) {
      this.note(`${label} type`, answer.headers['content-type']);
    }
    if (answer.status < 400) {
      this.note(`${label} body`, pick(answer.body));
    }
    return answer;
  }

  /** The call with each of these queries. */
  async vary(line: string, queries: readonly string[], look?: Look): Promise<void> {
    for (const query of queries) {
      await this.see(`${line}?${query}`, look);
    }
  }

  note(label: string, value: unknown): void {
    addFacts(this.facts, label, value);
  }

  async create(name: string, script: string, { HostConfig, ...config }: Json = {}): Promise<void> {
    await this.ok(`POST /containers/create?name=${name}`, {
      Image: IMAGE,
      Cmd: ['sh', '-c', script],
      StopTimeout: 0,
      ...config,
      HostConfig: { NetworkMode: 'none', ...HostConfig },
    });
  }

  async start(name: string, script = 'exec sleep 600', config: Json = {}): Promise<void> {
    await this.create(name, script, config);
    await this.ok(`POST /containers/${name}/start`);
  }

  async exec(name: string, script: string, config: Json = {}): Promise<string> {
    const { Id } = await this.ok(`POST /containers/${name}/exec`, {
      Cmd: ['sh', '-c', `exec 2>&1; ${script}`],
      AttachStdout: true,
      ...config,
    });
    return (await this.ok(`POST /exec/${Id}/start`, {})).stdout ?? '';
  }

  async until(line: string, isThere: (body: Json) => boolean): Promise<void> {
    await expect.poll(async () => isThere(await this.ok(line)), { message: line }).toBe(true);
  }

  async clear(): Promise<void> {
    for (const { Id } of await this.ok('GET /containers/json?all=1')) {
      await this.call(`DELETE /containers/${Id}?force=1&v=1`);
    }
    await this.ok(`POST /volumes/prune?${filters({ all: 'true' })}`);
    await this.ok('POST /networks/prune');
  }
}

function decode(type: string, bytes: Buffer): unknown {
  if (bytes.toString('latin1', 257, 262) === 'ustar') {
    const listed = execFileSync('tar', ['-tv', '--numeric-owner'], { input: bytes, stdio: 'pipe' });
    return String(listed)
      .replace(/ +/g, ' ')
      .replace(/ \d{4}-\S+ \S+/g, '')
      .trim()
      .split('\n')
      .sort();
  }
  if (type === 'application/json' && bytes.length > 0) {
    const values = String(bytes)
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    return values.length === 1 ? values[0] : values;
  }
  if (bytes.length < 8 || bytes.readUInt32LE(0) > 3) {
    return String(bytes);
  }
  const streams = { stdout: '', stderr: '' };
  for (let at = 0; at < bytes.length; at += 8 + bytes.readUInt32BE(at + 4)) {
    streams[bytes[at] === 1 ? 'stdout' : 'stderr'] += bytes.toString(
      'utf8',
      at + 8,
      at + 8 + bytes.readUInt32BE(at + 4),
    );
  }
  return streams;
}
