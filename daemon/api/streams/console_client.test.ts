import { PassThrough } from 'node:stream';
import { afterEach, expect, it, vi } from 'vitest';
import { closeConnection } from './console_client.ts';

afterEach(() => vi.useRealTimers());

it('gives a slow reader an hour for the last output', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  // Nothing that is written here arrives.
  const connection = new PassThrough({ transform: () => undefined });
  connection.write('the last output');
  closeConnection(connection);
  vi.advanceTimersByTime(3_599_000);
  expect(connection.destroyed).toBe(false);
  vi.advanceTimersByTime(1_000);
  expect(connection.destroyed).toBe(true);
});
