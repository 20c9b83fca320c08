// Which entries of UDP senders a real kernel forgets. Needs root.
import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Callee, type DatagramFlow, forgetDatagrams } from './conntrack_udp.ts';
import { createNamespace, removeNamespace } from '../namespace.ts';
import { openSocket } from '../sockets/socket.ts';

const [ONE, OTHER] = ['10.9.0.2', '10.9.0.3'] as const;

let dir = '';
let path = '';

function sh(command: string): string {
  return execFileSync('nsenter', [`--net=${path}`, 'sh', '-c', command], { encoding: 'utf8' });
}

/** One datagram, always from the same port. */
async function send(address: string, port: number): Promise<void> {
  const isV6 = address.includes(':');
  const socket = createSocket(isV6 ? 'udp6' : 'udp4');
  const fd = openSocket(path, 'udp', isV6 ? '::' : '0.0.0.0', 4000);
  await new Promise<void>((bound) => socket.bind({ fd }, bound));
  await new Promise((sent) => socket.send('x', port, address, sent));
  await new Promise<void>((closed) => socket.close(closed));
}

/** The kernel's entries: destination, port, and the zone if it is not the default one. */
async function remembered(callees: readonly Callee[] = [{}]): Promise<string[]> {
  const seen: string[] = [];
  await forgetDatagrams(path, callees, ({ address, port, zone }) => {
    seen.push(`${address} ${port}${zone === undefined ? '' : ` zone ${zone.readUInt16BE()}`}`);
    return false;
  });
  return seen.toSorted();
}

describe.runIf(process.getuid?.() === 0)('senders of datagrams', { timeout: 30_000 }, () => {
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    path = join(dir, 'netns');
    createNamespace(path);
    sh(`for a in ${ONE} ${OTHER} fd00:9::2; do ip addr add $a dev lo; done; ip link set lo up`);
    sh("nft 'add table inet t; add chain inet t c { type filter hook output priority raw; }'");
    sh("nft 'add rule inet t c ct state new counter'");
  });

  afterEach(() => {
    removeNamespace(path);
    rmSync(dir, { recursive: true, force: true });
  });

  it('are found by address, by port, or by both', async () => {
    await send(ONE, 514);
    await send(ONE, 53);
    await send(OTHER, 514);
    await send('fd00:9::2', 514);
    expect(await remembered([{ port: 514 }])).toEqual([`${ONE} 514`, `${OTHER} 514`, 'fd00:9::2 514']);
    expect(await remembered([{ address: ONE }])).toEqual([`${ONE} 514`, `${ONE} 53`]);
    expect(await remembered([{ address: 'fd00:9::2', port: 514 }])).toEqual(['fd00:9::2 514']);
    expect(await remembered()).toHaveLength(4);
  });

  it('are forgotten in one zone only', async () => {
    await send(ONE, 514);
    sh("nft 'insert rule inet t c ct zone set 7'");
    await send(ONE, 514);
    expect(await remembered()).toEqual([`${ONE} 514`, `${ONE} 514 zone 7`]);
    const isZoned = ({ zone }: DatagramFlow): boolean => zone !== undefined;
    expect(await forgetDatagrams(path, [{ port: 514 }], isZoned)).toBe(1);
    expect(await remembered()).toEqual([`${ONE} 514`]);
  });
});
