// Real system calls for namespaces, sockets and mounts. Needs root.
import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import {
  closeSync,
  mkdtempSync,
  openSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { errnoName, hasErrno } from '../../shared/system_calls/errors.ts';
import { syncFileSystem } from '../../shared/system_calls/files.ts';
import { MNT, mount, umount2, unmountAside } from './mounts/mount.ts';
import { createNamespace, homeNamespace, inNamespace, isNamespace, removeNamespace } from './namespace.ts';
import { addressBytes, openSocket } from './sockets/socket.ts';

const root = process.getuid?.() === 0;
let dir = '';

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
});

afterEach(() => {
  for (const name of ['a', 'b']) {
    removeNamespace(join(dir, 'netns', name));
  }
  rmSync(dir, { recursive: true, force: true });
});

/** Differs for two namespaces. */
function identityOf(path: string): string {
  const { dev, ino } = statSync(path, { bigint: true });
  return `${dev}:${ino}`;
}

function hereIs(): string {
  return identityOf('/proc/thread-self/ns/net');
}

describe.runIf(root)('network namespaces', () => {
  it('can be created, entered, left and removed', () => {
    const path = join(dir, 'netns', 'a');
    const home = hereIs();
    expect(isNamespace(path)).toBe(false);
    createNamespace(path);
    expect(hereIs()).toBe(home);
    expect(isNamespace(path)).toBe(true);
    expect(inNamespace(path, hereIs)).toBe(identityOf(path));
    expect(hereIs()).toBe(home);
    expect(identityOf(`/proc/self/fd/${homeNamespace()}`)).toBe(home);
    removeNamespace(path);
    expect(isNamespace(path)).toBe(false);
    removeNamespace(path);
  });

  it('are left for the outer one, also after an error', () => {
    const [a, b] = [join(dir, 'netns', 'a'), join(dir, 'netns', 'b')];
    const home = hereIs();
    createNamespace(a);
    inNamespace(a, () => {
      createNamespace(b);
      expect(hereIs()).toBe(identityOf(a));
      expect(() =>
        inNamespace(b, () => {
          throw new Error('inside');
        }),
      ).toThrow('inside');
      expect(hereIs()).toBe(identityOf(a));
    });
    expect(hereIs()).toBe(home);
  });

  it('cannot be entered for an asynchronous function', () => {
    const path = join(dir, 'netns', 'a');
    createNamespace(path);
    expect(() => inNamespace(path, () => Promise.resolve())).toThrow('synchronous');
  });

  it('can have sockets that this process uses from outside', async () => {
    const path = join(dir, 'netns', 'a');
    createNamespace(path);
    const udp = openSocket(path, 'udp', '127.0.0.11', 53);
    expect(() => openSocket(path, 'udp', '127.0.0.11', 53)).toThrow('EADDRINUSE');
    const socket = createSocket('udp4');
    socket.bind({ fd: udp });
    expect(socket.address()).toMatchObject({ address: '127.0.0.11', port: 53 });
    const server = createServer();
    server.listen({ fd: openSocket(path, 'tcp', '127.0.0.11', 53) });
    await new Promise((resolve) => server.once('listening', resolve));
    const address: AddressInfo | string | null = server.address();
    expect(address).toMatchObject({ address: '127.0.0.11', port: 53 });
    expect(inNamespace(path, () => readFileSync('/proc/thread-self/net/udp', 'utf8'))).toContain(':0035');
    socket.close();
    server.close();
  });
});

describe.runIf(root)('mounts', () => {
  it('a busy tmpfs can only be detached', () => {
    mount('tmpfs', dir, 'tmpfs', 0, 'size=64k,mode=700');
    writeFileSync(join(dir, 'file'), 'x');
    mount(join(dir, 'file'), join(dir, 'file'), '', 0x1000);
    let failure: unknown;
    try {
      umount2(dir);
    } catch (error) {
      failure = error;
    }
    expect(hasErrno(failure, 'EBUSY')).toBe(true);
    expect(String(failure)).toContain(dir);
    umount2(dir, MNT.DETACH);
    expect(() => umount2(dir)).toThrow('EINVAL');
  });

  it('a slow unmount blocks nothing else, and reports its own error', async () => {
    const device = openSync('/dev/fuse', 'r+');
    mount('fuse', dir, 'fuse', 0, `fd=${device},rootmode=40000,user_id=0,group_id=0`);
    // The kernel asks what is below, and nobody answers until this child has ended.
    const child = spawn('sleep', ['5'], { stdio: [device, 'ignore', 'ignore'] });
    closeSync(device);
    try {
      const unmounting = unmountAside(join(dir, 'below'));
      expect(readlinkSync(`/proc/${child.pid}/fd/0`)).toBe('/dev/fuse');
      child.kill('SIGKILL');
      await expect(unmounting).rejects.toThrow('ENOTCONN');
    } finally {
      child.kill('SIGKILL');
      umount2(dir, MNT.DETACH);
    }
  });
});

describe('syncing a file system', () => {
  it('says why it failed', async () => {
    await expect(syncFileSystem(-1)).rejects.toMatchObject({ code: 'EBADF' });
  });
});

describe('names and addresses', () => {
  it.each([
    ['10.0.0.1', [10, 0, 0, 1]],
    ['::1', [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]],
    ['fd00:1::2:3', [0xfd, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 3]],
    ['::ffff:10.0.0.1', [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 10, 0, 0, 1]],
  ])('%s', (address, bytes) => {
    expect([...addressBytes(address)]).toEqual(bytes);
  });

  it('knows errno names', () => {
    expect([errnoName(16), errnoName(2)]).toEqual(['EBUSY', 'ENOENT']);
  });
});
