import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterEach, expect, it, vi } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import type { ContainerConsole } from '../../../worker/runtime/conmon/console.ts';
import { type ConsoleClient, closeConnection, sendOutput } from './console_client.ts';
import { frame } from './log_stream.ts';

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

it('lets the process go on after a minute, and tells the client that its output is incomplete', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const connection = new PassThrough();
  const output = Buffer.alloc(1_000_000);
  const console = { listen: vi.fn(), ignore: vi.fn(), resume: vi.fn() };
  const client = { connection, wants: { stdout: true }, isFramed: true };
  sendOutput(client as unknown as ConsoleClient, console as unknown as ContainerConsole, silentLogger);
  expect(console.listen.mock.calls[0]?.[0].output('stdout', output)).toBe(false);
  vi.advanceTimersByTime(60_000);
  expect(console.ignore).toHaveBeenCalled();
  const words = Buffer.from('the output is incomplete, because the client read nothing for 60 seconds\n');
  const expected = Buffer.concat([
    frame('stdout', output),
    frame('stderr', words),
    frame('system', Buffer.from('output was dropped')),
  ]);
  expect((await buffer(connection)).equals(expected)).toBe(true);
});
