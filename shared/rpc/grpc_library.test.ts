// skein's client and server each speak with the gRPC library that earlier releases use.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as grpc from '@grpc/grpc-js';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { systemClock as clock } from '../clock.ts';
import { silentLogger } from '../log.ts';
import { client } from './client.ts';
import { RpcConnection } from './connection.ts';
import type { RpcListener } from './listener.ts';
import { UnixListener } from './listener_unix.ts';
import { RpcServer } from './server.ts';
import { callContext, echoMethods, echoService } from './test/echo.ts';

const LONG = 'x'.repeat(1_000_000);
const { say, chat } = echoMethods;
let path = '';
beforeEach(async () => {
  const directory = await mkdtemp(join(tmpdir(), 'skt-rpc-'));
  path = join(directory, 'rpc.sock');
  return () => rm(directory, { recursive: true, force: true });
});

function definition(methodPath: string, isStream: boolean) {
  const encode = (value: unknown) => Buffer.from(JSON.stringify(value));
  const decode = (bytes: Buffer): unknown => JSON.parse(bytes.toString());
  return {
    ...{ path: methodPath, requestStream: isStream, responseStream: isStream },
    ...{ requestSerialize: encode, responseSerialize: encode },
    ...{ requestDeserialize: decode, responseDeserialize: decode },
  };
}

async function* words(): AsyncGenerator<string> {
  yield* ['a', LONG];
}

it("skein's client gets answers and errors of the library's server", async () => {
  const server = new grpc.Server();
  onTestFinished(() => server.forceShutdown());
  server.addService(
    { say: definition(say.path, false), chat: definition(chat.path, true) },
    {
      say: (
        { request }: grpc.ServerUnaryCall<{ text: string }, unknown>,
        answer: grpc.sendUnaryData<unknown>,
      ) =>
        request.text === ''
          ? answer({ code: grpc.status.ABORTED, details: 'näh 100%' })
          : answer(null, request),
      chat: (call: grpc.ServerDuplexStream<string, string>) => call.pipe(call),
    },
  );
  await new Promise((resolve) =>
    server.bindAsync(`unix:${path}`, grpc.ServerCredentials.createInsecure(), resolve),
  );
  const connection = new RpcConnection({ clock }, { target: { kind: 'unix', path } });
  onTestFinished(() => connection.close());
  const echo = client(echoMethods, connection);

  expect(await echo.say({ text: LONG }, callContext())).toEqual({ text: LONG });
  const heard: string[] = [];
  for await (const word of echo.chat(words(), callContext())) {
    heard.push(word);
  }
  expect(heard).toEqual(['a', LONG]);
  await expect(echo.say({ text: '' }, callContext())).rejects.toThrow(`${path}: näh 100%`);
  await expect(echo.whoAmI(callContext())).rejects.toMatchObject({ code: 'method-not-served' });
});

it.each([
  ['the network', false],
  ['the unix socket', true],
])("the library's client gets answers and errors of skein's server for %s", async (_server, isLocal) => {
  // `isLocal` chooses the HTTP/2 server. Both run on a unix socket here, so the test needs no certificates.
  const listener = Object.assign<RpcListener, object>(new UnixListener({}, { path }), { isLocal });
  const server = new RpcServer({ listener, clock, log: silentLogger });
  server.serve(echoMethods, echoService());
  await server.start();
  onTestFinished(() => server.stop());
  const library = new grpc.Client(`unix:${path}`, grpc.credentials.createInsecure());
  onTestFinished(() => library.close());
  const ask = (methodPath: string) =>
    new Promise((resolve) =>
      library.makeUnaryRequest(
        methodPath,
        say.encodeRequest,
        say.decodeResponse,
        { text: LONG },
        (error, answer) => resolve(error?.code ?? answer),
      ),
    );

  expect(await ask(say.path)).toEqual({ text: LONG });
  expect(await ask(echoMethods.forManagers.path)).toBe(grpc.status.PERMISSION_DENIED);
  const stream = library.makeBidiStreamRequest(chat.path, chat.encodeRequest, chat.decodeResponse);
  stream.end('a');
  expect(await stream.toArray()).toEqual(['you said a']);
});
