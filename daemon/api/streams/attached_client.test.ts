import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import { type AttachedClient, serveClient } from './attached_client.ts';

it('closes the log when its client leaves during the replay', async () => {
  const connection = new PassThrough();
  let isClosed = false;
  async function* log() {
    try {
      for (;;) {
        yield { stream: 'stdout', time: '', data: Buffer.from('line') };
        connection.destroy();
        await nextTurn();
      }
    } finally {
      isClosed = true;
    }
  }
  const container = { log, view: () => ({ status: 'exited' }), logDetails: {} };
  const client = { container, connection, wants: { logs: true, stdout: true }, isFramed: false };
  const { signal } = new AbortController();
  await serveClient(client as unknown as AttachedClient, undefined, { log: silentLogger, signal });
  expect(isClosed).toBe(true);
});
