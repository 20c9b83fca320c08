// The API's socket from one daemon to the next, on paths of a temporary folder. Each "daemon" is an ApiSocket and a server.
import { execFile } from 'node:child_process';
import {
  closeSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createConnection, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { canTakeDescriptors } from '../../worker/kernel/process/descriptor.ts';
import { listenUnix } from '../../worker/kernel/sockets/unix_socket.ts';
import { ApiSocket, type ApiSocketOptions } from './api_socket.ts';

/** Much shorter than a test, and long enough to start the next one in. */
const SOON_S = 0.2;

let directory: string;
let stops: (() => Promise<void>)[];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'skt-'));
  mkdirSync(join(directory, 'run'));
  stops = [];
});
afterEach(async () => {
  await Promise.all(stops.map((stop) => stop()));
  // The last holder sees that its folder is gone, and ends.
  rmSync(directory, { recursive: true, force: true });
});

const at = (name: string): string => join(directory, name);

async function startDaemon(answer: string, options: Partial<ApiSocketOptions> = {}) {
  const socket = new ApiSocket(
    { clock: systemClock, log: silentLogger },
    {
      execRoot: at('run'),
      paths: [at('run/skein.sock')],
      dockerPath: at('docker.sock'),
      groupId: undefined,
      restartLimitS: SOON_S,
      ...options,
    },
  );
  await socket.start();
  const servers = await Promise.all(socket.descriptors.map((fd) => serve(fd, answer)));
  let isStopped = false;
  const stop = async (): Promise<void> => {
    if (!isStopped) {
      isStopped = true;
      await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
      await socket.stop();
    }
  };
  stops.push(stop);
  return { socket, stop };
}

function serve(fd: number, answer: string): Promise<Server> {
  return new Promise((resolve) => {
    const server = createServer((connection) => connection.end(answer));
    server.listen({ fd }, () => resolve(server));
  });
}

function ask(path: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    createConnection(path)
      .on('data', (data) => {
        text += data.toString();
      })
      .on('end', () => resolve(text))
      .on('error', reject);
  });
}

/** What was at the path before the daemon came, alive until the test ends. */
async function listenFirst(path: string): Promise<void> {
  const server = createServer((connection) => connection.end('another'));
  await new Promise<void>((resolve) => server.listen(path, resolve));
  stops.push(() => new Promise((resolve) => server.close(() => resolve())));
}

describe.runIf(canTakeDescriptors())('a socket that outlives its daemon', () => {
  it('answers the connections that came while no daemon ran, under the same inode', async () => {
    const first = await startDaemon('one');
    const inode = statSync(at('docker.sock')).ino;
    expect(await ask(at('docker.sock'))).toBe('one');
    await first.stop();
    const waiting = [ask(at('docker.sock')), ask(at('run/skein.sock'))];
    await startDaemon('two');
    expect(await Promise.all(waiting)).toEqual(['two', 'two']);
    expect(statSync(at('docker.sock')).ino).toBe(inode);
  });

  it('loses the paths that the next daemon is not to have', async () => {
    const { stop } = await startDaemon('one');
    await stop();
    await startDaemon('two', { dockerPath: undefined });
    expect(existsSync(at('docker.sock'))).toBe(false);
    expect(await ask(at('run/skein.sock'))).toBe('two');
  });

  it('leaves nothing behind when no daemon comes back', async () => {
    const { stop } = await startDaemon('one');
    await stop();
    await expect.poll(() => existsSync(at('docker.sock'))).toBe(false);
    await expect.poll(() => existsSync(at('run/api.holder'))).toBe(false);
    expect(existsSync(at('run/skein.sock')) || existsSync(at('run/api.sock'))).toBe(false);
  });

  it('stays alive for a container that may have mounted it, and gets its names back', async () => {
    const { stop } = await startDaemon('one');
    const inode = statSync(at('run/api.sock')).ino;
    // What the holder takes for a container's monitor is a process of that name.
    copyFileSync('/bin/sleep', at('conmon'));
    const monitor = execFile(at('conmon'), ['600']);
    stops.push(async () => void monitor.kill());
    mkdirSync(at('run/containers/a'), { recursive: true });
    // conmon itself writes no line end.
    writeFileSync(at('run/containers/a/conmon.pid'), `${monitor.pid}`);
    await stop();
    await expect.poll(() => existsSync(at('docker.sock'))).toBe(false);
    await startDaemon('two');
    expect(await ask(at('docker.sock'))).toBe('two');
    expect(statSync(at('docker.sock')).ino).toBe(inode);
  });
});

describe('the path of Docker', () => {
  it('stays with the daemon that listens there', async () => {
    await listenFirst(at('docker.sock'));
    const { stop } = await startDaemon('skein');
    expect(await ask(at('docker.sock'))).toBe('another');
    expect(await ask(at('run/skein.sock'))).toBe('skein');
    await stop();
    expect(await ask(at('docker.sock'))).toBe('another');
  });

  it('stays a folder if it is one', async () => {
    mkdirSync(at('docker.sock'));
    await startDaemon('skein');
    expect(statSync(at('docker.sock')).isDirectory()).toBe(true);
  });

  it('is taken over where a daemon died', async () => {
    closeSync(listenUnix(at('docker.sock')));
    await startDaemon('skein');
    expect(await ask(at('docker.sock'))).toBe('skein');
  });
});

it('refuses a path of -H where another daemon listens', async () => {
  await listenFirst(at('other.sock'));
  await expect(startDaemon('skein', { paths: [at('other.sock')] })).rejects.toThrow(
    /cannot listen on unix:.*another daemon listens there\. Free the path, or choose another -H/,
  );
});
