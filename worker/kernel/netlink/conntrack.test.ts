// Which entries a real kernel forgets. Needs root.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { type Server, Socket, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { forgetConnections, forgetConnectionsWhere, forgetUnanswered } from './conntrack.ts';
import { createNamespace, removeNamespace } from '../namespace.ts';
import { connectSocket, openSocket } from '../sockets/socket.ts';

const VIP = '10.9.0.1';
const [OLD, NEW] = ['10.9.0.2', '10.9.0.3'] as const;
const [VIP6, OLD6] = ['fd00:9::1', 'fd00:9::2'] as const;

let dir = '';
let path = '';
let servers: Server[] = [];
let sockets: Socket[] = [];

function sh(command: string): void {
  execFileSync('nsenter', [`--net=${path}`, 'sh', '-c', command]);
}

/** Translates new connections to the VIP to this address. */
function lead(address: string): void {
  sh(`nft 'flush chain ip t c; add rule ip t c ip daddr ${VIP} dnat to ${address}'`);
}

/** Sends its address, then echoes. Closes first, at `bye`, so that the client's port is free at once. */
function serve(address: string): void {
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.write(address);
    socket.on('data', (data: Buffer) => {
      if (data.toString() === 'bye') {
        socket.end();
      } else {
        socket.write(data);
      }
    });
  });
  server.listen({ fd: openSocket(path, 'tcp', address, 80) });
  servers.push(server);
}

function serveByIpv6(): void {
  sh(`for a in ${VIP6} ${OLD6}; do ip addr add $a/128 dev lo; done`);
  sh("nft 'add table ip6 t; add chain ip6 t c { type nat hook output priority -100; }'");
  sh(`nft 'add rule ip6 t c ip6 daddr ${VIP6} dnat to ${OLD6}'`);
  serve(OLD6);
}

/** A connection to the VIP, always from the same port. */
function open(vip = VIP): Socket {
  const socket = new Socket({ fd: connectSocket(path, vip, 80) });
  sockets.push(socket);
  return socket;
}

/** The next data, or the code of an error. */
function next(socket: Socket): Promise<string> {
  return new Promise((resolve) => {
    socket.once('data', (data: Buffer) => resolve(data.toString()));
    socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    socket.once('end', () => resolve('end'));
  });
}

/** The targets of all entries. */
async function targets(): Promise<readonly string[]> {
  const found: string[] = [];
  await forgetConnectionsWhere(path, (target) => {
    found.push(target);
    return false;
  });
  return found;
}

async function close(socket: Socket): Promise<void> {
  const closed = new Promise((resolve) => socket.once('close', resolve));
  socket.resume().write('bye');
  await closed;
}

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
  path = join(dir, 'netns');
});

afterEach(() => {
  for (const socket of sockets) {
    socket.destroy();
  }
  for (const server of servers) {
    server.close();
  }
  [servers, sockets] = [[], []];
  removeNamespace(path);
  rmSync(dir, { recursive: true, force: true });
});

describe.runIf(process.getuid?.() === 0)('translated connections', () => {
  beforeEach(() => {
    createNamespace(path);
    sh(`for a in ${VIP} ${OLD} ${NEW}; do ip addr add $a/32 dev lo; done; ip link set lo up`);
    sh('echo 40000 40000 >/proc/sys/net/ipv4/ip_local_port_range');
    sh("nft 'add table ip t; add chain ip t c { type nat hook output priority -100; }'");
    serve(OLD);
    serve(NEW);
  });

  it('are forgotten by their target only', async () => {
    lead(OLD);
    expect(await next(open())).toBe(OLD);
    expect(await targets()).toEqual([OLD]);
    expect(await forgetConnections(path, [NEW])).toBe(0);
    expect(await forgetConnectionsWhere(path, (target) => target === NEW)).toBe(0);
    expect(await forgetConnections(path, [OLD])).toBe(1);
    expect(await targets()).toEqual([]);
    expect(await forgetConnections(path, [OLD])).toBe(0);
  });

  it('are forgotten by an IPv6 target too', async () => {
    serveByIpv6();
    expect(await next(open(VIP6))).toBe(OLD6);
    expect(await forgetConnections(path, [OLD6])).toBe(1);
    expect(await targets()).toEqual([]);
  });

  it('of both families are forgotten by one call', async () => {
    serveByIpv6();
    lead(OLD);
    expect([await next(open()), await next(open(VIP6))]).toEqual([OLD, OLD6]);
    expect(await forgetConnections(path, [NEW, OLD, OLD6])).toBe(2);
  });

  it('without an answer are forgotten by their target, and the retry goes elsewhere', async () => {
    lead(OLD);
    sh('echo 40000 40009 >/proc/sys/net/ipv4/ip_local_port_range');
    const answered = open();
    expect(await next(answered)).toBe(OLD);
    sh("nft 'add chain ip t d { type filter hook input priority 0; }'");
    sh(`nft 'add rule ip t d ip daddr ${OLD} ct state new drop'`);
    const waiting = open();
    sh(`bash -c 'echo x >/dev/udp/${VIP}/80'`);
    lead(NEW);
    expect(await forgetUnanswered(path, new Set([NEW]))).toBe(0);
    expect(await forgetUnanswered(path, new Set([OLD]))).toBe(1);
    // The answered connection and the datagram.
    expect((await targets()).filter((target) => target === OLD)).toHaveLength(2);
    expect(await next(waiting)).toBe(NEW);
  });

  it('survive if a client reuses the port of a connection that is being forgotten', async () => {
    lead(OLD);
    const before = open();
    expect(await next(before)).toBe(OLD);
    await close(before);
    const taken: Socket[] = [];
    await forgetConnectionsWhere(path, (target) => {
      if (target === OLD && taken.length === 0) {
        lead(NEW);
        taken.push(open());
      }
      return target === OLD;
    });
    const [again = expect.fail('no entry was found')] = taken;
    expect(await next(again)).toBe(NEW);

    // Without its entry, the connection would now lead to the other server.
    lead(OLD);
    again.write('still there?');
    expect(await next(again)).toBe('still there?');
  });
});
