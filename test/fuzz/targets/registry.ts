// A hostile registry. Each request gets the next answer from a list.
import { createServer, type Server, validateHeaderName, validateHeaderValue } from 'node:http';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { parseReference } from '../../../shared/image_reference.ts';
import { Registries } from '../../../worker/image/registry/registries.ts';
import { LoopbackNetwork } from '../../../worker/image/registry/test/loopback_network.ts';
import type { FuzzTarget } from '../target.ts';

const MANIFEST = { schemaVersion: 2, config: {}, layers: [] };
const DIGEST = `sha256:${'0'.repeat(64)}`;
const LAYER_BYTES = 5 * 1024 * 1024;
const AUTH = { username: 'u', password: 'p', serverAddress: '' };
/** Longer than the client waits for an answer, so only a call that never ends reaches this limit. */
const CALL_MS = 20_000;

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** Announces more bytes than it sends. */
  readonly isCut?: boolean;
}

const OK: Answer = {
  status: 200,
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(MANIFEST),
};

function challenge(port: string): Answer {
  const realm = `Bearer realm="http://127.0.0.1:${port}/token",service="s",scope="repository:a:pull"`;
  return { status: 401, headers: { 'www-authenticate': realm }, body: '' };
}

const SEEDS: readonly (readonly Answer[])[] = [
  [OK],
  [challenge('PORT'), { ...OK, body: '{"token":"t"}' }, OK],
  [{ status: 401, headers: { 'www-authenticate': 'Basic realm="x"' }, body: '' }, OK],
  [{ status: 307, headers: { location: '/v2/elsewhere' }, body: '' }, OK],
  [{ ...OK, isCut: true }, OK],
];

const SESSION: Answer = { status: 202, headers: { location: '/v2/a/b/blobs/uploads/1' }, body: '' };
const UPLOAD_SEEDS: readonly (readonly Answer[])[] = [
  [SESSION, SESSION, OK],
  [SESSION, { ...SESSION, headers: { ...SESSION.headers, range: '0-99' } }, SESSION, SESSION, OK],
  [SESSION, { ...OK, status: 413 }, { ...SESSION, headers: { range: '0-1048575' } }, SESSION, OK],
  [{ ...OK, status: 201 }],
];

function answersIn(input: Buffer, port: number): readonly Answer[] {
  let value: unknown;
  try {
    value = JSON.parse(input.toString().replaceAll('PORT', String(port)));
  } catch {
    return [];
  }
  return (Array.isArray(value) ? value : []).map((each: unknown) => {
    const part = (name: string): unknown =>
      typeof each === 'object' && each !== null ? Reflect.get(each, name) : '';
    const headers = Object.entries(Object(part('headers')) as object).filter(([name, text]) => {
      try {
        validateHeaderName(name);
        validateHeaderValue(name, String(text));
        return true;
      } catch {
        return false;
      }
    });
    const status = Number(part('status'));
    return {
      status: Number.isInteger(status) && status >= 200 && status <= 999 ? status : 200,
      headers: Object.fromEntries(headers.map(([name, text]) => [name, String(text)])),
      body: String(part('body')),
      isCut: part('isCut') === true,
    };
  });
}

async function listening(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

/**
 * Hostile answers may name any host, but only the server in this file can be reached. There is no pause between
 * attempts.
 */
function registriesAt(port: number): Registries {
  return new Registries(
    {
      clock: {
        now: () => systemClock.now(),
        slices: systemClock.slices,
        monotonic: () => systemClock.monotonic(),
        after: (delayMs, callback) => systemClock.after(delayMs, callback),
        sleep: () => Promise.resolve(),
      },
      log: silentLogger,
      network: new LoopbackNetwork({ registry: port }),
    },
    { insecure: [], defaultRegistry: '', dockerHub: '127.0.0.1:1' },
  );
}

/** Reads an image. */
async function pull(registries: Registries, image: string, signal: AbortSignal): Promise<void> {
  const registry = await registries.client(parseReference(image), AUTH);
  await registry.manifest('1', signal);
  for await (const chunk of registry.blob({ digest: DIGEST, size: OK.body.length }, signal)) {
    if (chunk.length === 0) {
      break;
    }
  }
}

/** Sends a layer that is too large for one request. */
async function push(registries: Registries, image: string, signal: AbortSignal): Promise<void> {
  const registry = await registries.pushClient(parseReference(image), AUTH);
  const blob = {
    digest: DIGEST,
    size: LAYER_BYTES,
    read: async function* (from: number, to: number) {
      yield Buffer.alloc(to - from);
    },
  };
  await registry.upload(blob, 'base', { onProgress: () => undefined, onWait: () => undefined }, signal);
}

export function registryTarget(): FuzzTarget {
  return target('registry answers', SEEDS, pull);
}

export function uploadTarget(): FuzzTarget {
  return target('registry answers to uploads', UPLOAD_SEEDS, push);
}

function target(name: string, seeds: readonly (readonly Answer[])[], use: typeof pull): FuzzTarget {
  let waiting: Answer[] = [];
  let port = 0;
  const server = createServer((request, response) => {
    request.resume();
    const answer = waiting.shift() ?? OK;
    const length = answer.isCut === true ? { 'content-length': String(answer.body.length + 100) } : {};
    response.writeHead(answer.status, { ...answer.headers, ...length });
    if (answer.isCut === true) {
      response.write(answer.body, () => response.destroy());
    } else {
      response.end(answer.body);
    }
  });
  return {
    name,
    form: 'json',
    seeds: async () => {
      port = await listening(server);
      return seeds.map((answers) => Buffer.from(`\n${JSON.stringify(answers)}`));
    },
    run: async (input) => {
      waiting = [...answersIn(input, port)];
      await use(registriesAt(port), `127.0.0.1:${port}/a/b:1`, AbortSignal.timeout(CALL_MS));
    },
    close: () =>
      new Promise((resolve) => {
        server.closeAllConnections();
        server.close(() => resolve());
      }),
  };
}
