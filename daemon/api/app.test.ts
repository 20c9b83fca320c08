// What the daemon's log says of a request that fails without an error of skein's own.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { apiBed } from '../../test/support/api/api_bed.ts';
import { buildApi } from './app.ts';

/** An API whose prune of images fails, once `fail` is called. */
async function failingCall() {
  const bed = await apiBed();
  const directory = mkdtempSync(join(tmpdir(), 'skt-app-'));
  const log = { ...silentLogger, info: vi.fn(), error: vi.fn() };
  const app = await buildApi({ backend: bed.backend, log });
  const pruning = Promise.withResolvers<never>();
  vi.spyOn(bed.images, 'prune').mockReturnValue(pruning.promise);
  await app.listen({ path: join(directory, 's') });
  const client = connect(join(directory, 's'));
  onTestFinished(async () => {
    client.destroy();
    await app.close();
    await bed.close();
    rmSync(directory, { recursive: true, force: true });
  });
  client.write('POST /images/prune HTTP/1.1\r\nHost: d\r\n\r\n');
  const [, response] = await once(app.server, 'request');
  await expect.poll(() => bed.images.prune).toHaveBeenCalled();
  return { log, client, response, fail: () => pruning.reject(new Error('broken')) };
}

it('logs a defect with its stack', async () => {
  const { log, client, fail } = await failingCall();
  fail();
  expect(String(await once(client, 'data'))).toMatch(/^HTTP\/1\.1 500 /);
  expect(log.error).toHaveBeenCalledWith(
    expect.objectContaining({ error: expect.stringMatching(/broken\n +at /) }),
    'a request failed',
  );
});

it('logs no error if the client has left', async () => {
  const { log, client, response, fail } = await failingCall();
  client.destroy();
  await once(response, 'close');
  fail();
  await expect
    .poll(() => log.info)
    .toHaveBeenCalledWith(expect.objectContaining({ error: 'broken' }), 'a client left before its answer');
  expect(log.error).not.toHaveBeenCalled();
});
