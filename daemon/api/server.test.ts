// The API on a `tcp://` host takes new certificates without a restart.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { apiBed } from '../../test/support/api/api_bed.ts';
import { selfSigned } from '../../test/support/self_signed.ts';
import { ApiServer } from './server.ts';
import { freePort } from '../../test/support/free_port.ts';

type Pair = Awaited<ReturnType<typeof selfSigned>>;

it('a reload replaces the certificates, and unusable files change nothing', async () => {
  const [bed, folder, port] = [
    await apiBed(),
    await mkdtemp(join(tmpdir(), 'skt-reload-')),
    await freePort(),
  ];
  const [cert, key] = [join(folder, 'cert.pem'), join(folder, 'key.pem')];
  const install = (pair: Pair) => Promise.all([writeFile(cert, pair.cert), writeFile(key, pair.key)]);
  const server = new ApiServer(
    { clock: systemClock, log: silentLogger, backend: bed.backend },
    { sockets: [], hosts: [`tcp://127.0.0.1:${port}`], tls: { caCert: cert, cert, key } },
  );
  onTestFinished(async () => {
    await server.stop();
    await bed.close();
    await rm(folder, { recursive: true });
  });
  const admits = (pair: Pair) =>
    new Promise((resolve) => {
      const options = { ...pair, agent: false, rejectUnauthorized: false };
      get(`https://127.0.0.1:${port}/_ping`, options, (answer) =>
        resolve(answer.resume().statusCode === 200),
      ).on('error', () => resolve(false));
    });
  const [first, second] = [await selfSigned('first'), await selfSigned('second')];
  await install(first);
  await server.start();

  await install({ cert: second.cert, key: first.key });
  await expect(server.reloadTls()).rejects.toThrow(/mismatch/);
  expect([await admits(first), await admits(second)]).toEqual([true, false]);
  await install(second);
  await server.reloadTls();
  expect([await admits(first), await admits(second)]).toEqual([false, true]);
});
