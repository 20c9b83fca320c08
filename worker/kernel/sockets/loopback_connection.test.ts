// Needs root: the ports are in a network namespace of the test's own.
import { createServer, type Server } from 'node:net';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { connectLoopback } from './loopback_connection.ts';
import { createNamespace, inNamespace, removeNamespace } from '../namespace.ts';
import { spawnProcess } from '../process/spawn.ts';

describe.runIf(process.getuid?.() === 0)('a port of another namespace', () => {
  let directory: string;
  let namespace: string;
  let server: Server | undefined;
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'skt-loopback-'));
    namespace = join(directory, 'netns');
    createNamespace(namespace);
    const up = { file: 'ip', args: ['link', 'set', 'lo', 'up'], env: { PATH: process.env['PATH'] ?? '' } };
    await inNamespace(namespace, () => spawnProcess(up)).exited;
  });
  afterEach(() => {
    server?.close();
    removeNamespace(namespace);
    rmSync(directory, { recursive: true, force: true });
  });

  it('is refused when nobody listens there', async () => {
    await expect(connectLoopback({ clock: systemClock }, namespace, 80)).rejects.toMatchObject({
      code: 'ECONNREFUSED',
    });
  });

  it('carries bytes both ways', async () => {
    server = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket));
    // Without a host, Node makes the socket within this call.
    inNamespace(namespace, () => server?.listen(8080));
    await expect.poll(() => server?.listening).toBe(true);
    const socket = await connectLoopback({ clock: systemClock }, namespace, 8080);
    socket.end('hello');
    expect(await text(socket)).toBe('hello');
  });
});
