// A client's session: a connection on which the client is the gRPC server. It offers files, secrets, logins and SSH agents.
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { createServer } from 'node:net';
import { dirname } from 'node:path';
import { Duplex, finished, type Readable, Transform, type Writable } from 'node:stream';
import { Client, credentials, Metadata, status } from '@grpc/grpc-js';
import { pipe } from '../../../shared/async/pipe.ts';
import { untilAborted } from '../../../shared/async/until_aborted.ts';
import type { Clock } from '../../../shared/clock.ts';
import {
  CLIENT_METHODS,
  type MessageName,
  type Method,
  type Received,
  type Sent,
} from '../../../shared/wire/buildkit.ts';
import type { RegistryAuth } from '../../../worker/image/api.ts';
import { clientFailed } from './errors.ts';
import { SessionStream, SILENCE_MS } from './session_stream.ts';

export type Headers = Readonly<Record<string, readonly string[]>>;

export interface Link {
  readonly connection: Duplex;
  /** Drops what still belongs to the request that opened the connection. */
  readonly input: (chunk: Buffer) => Buffer;
}

const CHANNEL_OPTIONS = {
  'grpc.enable_retries': 0,
  'grpc.enable_channelz': 0,
  'grpc.enable_http_proxy': 0,
  'grpc.use_local_subchannel_pool': 1,
  // There is no second connection, however long a step runs.
  'grpc.client_idle_timeout_ms': 2 ** 31 - 1,
  'grpc-node.flow_control_window': 1024 * 1024,
};
/** The client lacks the thing, or all of its kind. */
const ABSENT = [status.NOT_FOUND, status.UNIMPLEMENTED];

export class Session {
  /** The same for each build of one folder. */
  readonly sharedKey: string;
  private readonly clock: Clock;
  private readonly socketPath: string;
  private readonly client: Client;
  private readonly connected: Promise<void>;

  /** Ends with its connection. */
  constructor(
    { clock, link }: { readonly clock: Clock; readonly link: Link },
    options: { readonly sharedKey: string; readonly socketPath: string },
  ) {
    this.clock = clock;
    this.sharedKey = options.sharedKey;
    this.socketPath = options.socketPath;
    this.client = new Client(`unix:${options.socketPath}`, credentials.createInsecure(), CHANNEL_OPTIONS);
    this.connected = this.connect(link);
    this.connected.catch(() => link.connection.destroy());
  }

  async open<Name extends MessageName>(
    method: Method<Name, Name>,
    headers: Headers,
    signal: AbortSignal,
  ): Promise<SessionStream<Sent<Name>, Received<Name>>> {
    await this.connected;
    signal.throwIfAborted();
    return new SessionStream(this.clock, this.call(method, headers), signal);
  }

  async secret(id: string, signal: AbortSignal): Promise<Uint8Array | undefined> {
    return (await this.ask(CLIENT_METHODS.secret, id, signal))?.data;
  }

  async hasAgent(id: string, signal: AbortSignal): Promise<boolean> {
    return (await this.ask(CLIENT_METHODS.checkAgent, id, signal, [...ABSENT, status.UNKNOWN])) !== undefined;
  }

  /** The step hears of a failure by the end of its connection. */
  joinAgent(id: string, step: Duplex): void {
    try {
      const call = this.call(CLIENT_METHODS.agent, { 'buildkit.ssh.id': [id] });
      const cancel = () => call.cancel();
      pipe(step, bytesIn(call), step).then(cancel, cancel);
    } catch {
      step.destroy();
    }
  }

  async login(registry: string, signal: AbortSignal): Promise<RegistryAuth | undefined> {
    const host = registry === 'docker.io' ? 'registry-1.docker.io' : registry;
    const { user = '', secret = '' } = (await this.ask(CLIENT_METHODS.login, host, signal)) ?? {};
    if (secret === '') {
      return undefined;
    }
    const login = { username: user, password: secret, serverAddress: registry };
    return user === '' ? { ...login, password: '', identityToken: secret } : login;
  }

  /** A client of grpc-js takes no open connection. So it dials a private socket, which leads to this one. */
  private async connect({ connection, input }: Link): Promise<void> {
    await mkdir(dirname(this.socketPath), { recursive: true, mode: 0o700 });
    const server = createServer((own) => {
      server.close();
      const received = new Transform({ transform: (chunk, _encoding, done) => done(null, input(chunk)) });
      const end = () => connection.destroy();
      pipe(own, connection, received, own).then(end, end);
    });
    await once(server.listen(this.socketPath), 'listening');
    server.on('error', () => connection.destroy());
    // At once, because a client waits only ten seconds for the first bytes.
    this.client.getChannel().getConnectivityState(true);
    finished(connection, () => {
      server.close();
      this.client.close();
    });
  }

  private call<Name extends MessageName>(method: Method<Name, Name>, headers: Headers) {
    const metadata = new Metadata();
    for (const [name, values] of Object.entries(headers)) {
      for (const value of values) {
        metadata.add(name, value);
      }
    }
    return this.client.makeBidiStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      metadata,
    );
  }

  private async ask<Answer extends MessageName>(
    { path, requestSerialize, responseDeserialize }: Method<'Name', Answer>,
    name: string,
    signal: AbortSignal,
    absent = ABSENT,
  ): Promise<Received<Answer> | undefined> {
    await this.connected;
    const options = { deadline: this.clock.now() + SILENCE_MS };
    const answer = new Promise<Received<Answer> | undefined>((resolve, reject) =>
      this.client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        { name },
        options,
        (error, value) =>
          error === null || absent.includes(error.code)
            ? resolve(value)
            : reject(clientFailed(error.details)),
      ),
    );
    return untilAborted(answer, signal);
  }
}

/** The connection that a call carries in messages of bytes. */
export function bytesIn(call: Readable & Writable): Duplex {
  const bytes = new Duplex({
    read: () => call.resume(),
    write: (data, _encoding, done) => call.write({ data }, done),
    final: (done) => call.end(done),
  });
  call.on('data', ({ data }: Received<'Bytes'>) => bytes.push(data) || call.pause());
  call.once('end', () => bytes.push(null));
  call.on('error', () => bytes.destroy());
  return bytes.on('error', () => undefined);
}
