import { createHash, randomBytes } from 'node:crypto';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import { connect } from 'node:net';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { parseReference } from '../../../shared/image_reference.ts';
import type { Registries } from './registries.ts';
import { Bed } from './test/bed.ts';
import { authority, certificateOf } from './test/certificates.ts';
import { type ScriptedServer, serve } from './test/scripted_server.ts';

const { signal } = new AbortController();
const answer = () => ({ body: '{}' });

let bed: Bed;
beforeAll(async () => {
  bed = await Bed.make();
});
afterEach(() => bed.clear());
afterAll(() => bed.close());

async function ask(registries: Registries, image = 'reg.example/web:1'): Promise<number> {
  const client = await registries.client(parseReference(image), undefined);
  return (await client.manifest('1', signal)).bytes.length;
}

function put(name: string, content: string | Uint8Array, host = 'reg.example'): void {
  mkdirSync(join(bed.certificates, host), { recursive: true });
  writeFileSync(join(bed.certificates, host, name), content);
}

describe('a registry with a certificate of its own authority', () => {
  it('is accepted when the authority is in certs.d, without a restart', async () => {
    const own = await authority();
    bed.add('reg.example:443', await serve(answer, await certificateOf(own, 'reg.example')));
    const registries = bed.registries();
    await expect(ask(registries)).rejects.toMatchObject({
      code: 'registry-unreachable',
      message: expect.stringContaining('/etc/docker/certs.d/reg.example/ca.crt'),
    });
    put('ca.crt', own.certPem);
    expect(await ask(registries)).toBe(2);
    rmSync(join(bed.certificates, 'reg.example'), { recursive: true });
    await expect(ask(registries)).rejects.toThrow();
  });

  it('is trusted with a file in binary form or with a byte-order mark', async () => {
    const own = await authority();
    bed.add('reg.example:443', await serve(answer, await certificateOf(own, 'reg.example')));
    const der = Buffer.from(own.certPem.replace(/-----[^-]+-----|\s/g, ''), 'base64');
    for (const content of [der, `\ufeff${own.certPem.replaceAll('\n', '\r\n')}`]) {
      put('ca.crt', content);
      expect(await ask(bed.registries())).toBe(2);
    }
  });

  it('gets the client certificate in certs.d, which needs its key', async () => {
    const { cert, key } = await certificateOf(bed.root, 'reg.example');
    const client = await certificateOf(bed.root, 'client');
    const strict = { cert, key, ca: bed.root.certPem, requestCert: true };
    bed.add('reg.example:443', await serve(answer, strict));
    await expect(ask(bed.registries())).rejects.toThrow();
    put('client.cert', client.cert);
    await expect(ask(bed.registries())).rejects.toThrow(/client\.key is missing/);
    put('client.key', client.key);
    expect(await ask(bed.registries())).toBe(2);
  });
});

describe('an insecure registry', () => {
  it.each([
    ['by name', 'reg.example', ['reg.example']],
    ['by range', '10.1.2.3', ['10.1.0.0/16']],
  ])('may have any certificate, or speak plain HTTP: %s', async (_name, host, insecure) => {
    const own = await authority();
    const secure = await serve(answer, await certificateOf(own, 'other.example'));
    bed.add(`${host}:443`, secure);
    const open = await bed.host(`${host}:80`, answer);
    await expect(ask(bed.registries(), `${host}/web`)).rejects.toThrow();
    expect(await ask(bed.registries({ insecure }), `${host}/web`)).toBe(2);
    expect(open.asked).toEqual([]);
    await secure.close();
    expect(await ask(bed.registries({ insecure }), `${host}/web`)).toBe(2);
  });
});

describe('a proxy', () => {
  const credentials = `Basic ${Buffer.from('me:p@ss').toString('base64')}`;
  const proxied = (url: string, none = '') =>
    bed.registries({ proxy: { http: url, https: url, none }, insecure: ['open.example'] });
  let proxy: Server;
  let asked: string[];

  /** Starts a proxy with a password, which forwards requests and opens tunnels to the server. */
  async function start(target: ScriptedServer, tls?: ServerOptions): Promise<void> {
    asked = [];
    const isKnown = (request: IncomingMessage) => {
      asked.push(`${request.method} ${request.url}`);
      return request.headers['proxy-authorization'] === credentials;
    };
    proxy = tls === undefined ? createServer() : createSecureServer(tls);
    proxy.on('request', (request, response) => {
      response.writeHead(isKnown(request) ? 200 : 407).end('{}');
    });
    proxy.on('connect', (request, socket) => {
      if (!isKnown(request)) {
        socket.end('HTTP/1.1 407 Who are you\r\n\r\n');
        return;
      }
      const onwards = connect(target.port, '127.0.0.1', () => {
        socket.write('HTTP/1.1 200 OK\r\n\r\n');
        socket.pipe(onwards).pipe(socket);
      });
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    const address = proxy.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    bed.add('proxy.example:3128', { port, asked: [], close: async () => void proxy.close() });
  }

  it('opens a tunnel for TLS to the registry', async () => {
    await start(await serve(answer, await certificateOf(bed.root, 'reg.example')));
    expect(await ask(proxied('http://me:p%40ss@proxy.example:3128'))).toBe(2);
    expect(asked).toEqual(['CONNECT reg.example:443']);
    expect(bed.network.dialed).toEqual(['proxy.example:3128']);
  });

  it.each(['http', 'https'])(
    'by %s gives a slow reader the whole layer, although it closes first',
    async (scheme) => {
      const body = randomBytes(1_000_000);
      const digest = `sha256:${createHash('sha256').update(body).digest('hex')}`;
      const target = await serve(() => ({ body }), await certificateOf(bed.root, 'reg.example'));
      await start(target, scheme === 'https' ? await certificateOf(bed.root, 'proxy.example') : undefined);
      const registries = proxied(`${scheme}://me:p%40ss@proxy.example:3128`);
      const client = await registries.client(parseReference('reg.example/web:1'), undefined);
      let size = 0;
      for await (const chunk of client.blob({ digest, size: body.length }, signal)) {
        size += chunk.length;
        await delay(10);
      }
      expect(size).toBe(body.length);
      expect(target.asked.filter(({ path }) => path.includes('/blobs/'))).toHaveLength(1);
    },
  );

  it('forwards requests without TLS', async () => {
    await start(await serve(() => undefined));
    expect(await ask(proxied('me:p%40ss@proxy.example:3128'), 'open.example/web')).toBe(2);
    expect(asked.at(-1)).toBe('GET http://open.example/v2/web/manifests/1');
  });

  it('that refuses a password is named in the error, but the password is not', async () => {
    await start(await serve(() => undefined));
    await expect(ask(proxied('http://me:wrong@proxy.example:3128'))).rejects.toThrow(
      /^(?!.*wrong).*the proxy proxy\.example:3128 refuses .* 407/,
    );
  });

  it('is not used for the hosts of NO_PROXY', async () => {
    await start(await serve(() => undefined));
    await bed.host('reg.example:443', answer);
    expect(await ask(proxied('http://proxy.example:3128', '.example'))).toBe(2);
    expect(bed.network.dialed).toEqual(['reg.example:443']);
  });
});
