// Puts the TCP connections between the two nodes of a disk under ESP. DRBD itself neither encrypts nor checks what it gets.
// Each link has a key of its own, so this needs no record of used keys.
import { hkdfSync } from 'node:crypto';
import { FIRST_MIRROR_PORT } from '../../../shared/model/volumes/mirror.ts';
import type { DiskOrder } from '../../../shared/protocol/mirrors.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { NETLINK_XFRM, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import {
  addState,
  deletePolicy,
  deleteState,
  putPolicy,
  type XfrmPolicy,
  type XfrmState,
} from '../../kernel/netlink/xfrm.ts';
import { readStates } from '../../kernel/netlink/xfrm_read.ts';

/** AES-GCM of RFC 4106: a key of 128 bits, and 32 bits of salt. */
const CIPHER = { algorithm: 'rfc4106(gcm(aes))', tagBits: 128, replayWindow: 1024 };
const KEY_BYTES = 20;
/** "sm", then the number of the disk. It is the SPI, and marks the associations and policies of that disk. */
const FIRST_ID = 0x736d_0000;
const GONE = ['ENOENT', 'ESRCH'];

type Link = Pick<DiskOrder, 'number' | 'selfAddress' | 'peerAddress' | 'linkKey'>;

export function secureLink(namespace: NamespaceRef, link: Link): void {
  const { number, selfAddress: self, peerAddress: peer } = link;
  withSocket(namespace, (socket) => {
    forget(socket, number);
    socket.execute([addState(stateOf(link, peer, self)), addState(stateOf(link, self, peer))]);
    socket.execute(policiesOf(number, self, peer).map(putPolicy));
  });
}

/** Only after DRBD has let go of the port. */
export function releaseLink(namespace: NamespaceRef, number: number): void {
  withSocket(namespace, (socket) => forget(socket, number));
}

function forget(socket: NetlinkSocket, number: number): void {
  const states = readStates(socket).filter(({ reqid }) => reqid === FIRST_ID + number);
  socket.execute(states.flatMap(({ src, dst }) => policiesOf(number, src, dst)).map(deletePolicy), GONE);
  socket.execute(states.map(deleteState), GONE);
}

function stateOf({ number, linkKey }: Link, src: string, dst: string): XfrmState {
  const key = hkdfSync('sha256', Buffer.from(linkKey, 'hex'), 'skein mirror 1', `${src} ${dst}`, KEY_BYTES);
  const id = FIRST_ID + number;
  return {
    ...CIPHER,
    src,
    dst,
    spi: id,
    reqid: id,
    key: Buffer.from(key).toString('hex'),
    port: 0,
    isTcp: true,
  };
}

/** Both nodes listen on the port, and both dial it. Nobody else reaches it, because no other host has a key. */
function policiesOf(number: number, self: string, peer: string): readonly XfrmPolicy[] {
  const [port, id] = [FIRST_MIRROR_PORT + number, FIRST_ID + number];
  const [bits, anywhere] = self.includes(':') ? [128, '::/0'] : [32, '0.0.0.0/0'];
  const [here, there] = [`${self}/${bits}`, `${peer}/${bits}`];
  const outwards = {
    dir: 'out',
    priority: id,
    template: { src: self, dst: peer, spi: id, reqid: id },
  } as const;
  const inwards = {
    dir: 'in',
    priority: id,
    template: { src: peer, dst: self, spi: id, reqid: id },
  } as const;
  return [
    { ...outwards, selector: { isTcp: true, src: here, dst: there, port } },
    { ...outwards, selector: { isTcp: true, src: here, dst: there, port: 0, sourcePort: port } },
    { ...inwards, selector: { isTcp: true, src: anywhere, dst: here, port } },
    { ...inwards, selector: { isTcp: true, src: there, dst: here, port: 0, sourcePort: port } },
  ];
}

function withSocket(namespace: NamespaceRef, work: (socket: NetlinkSocket) => void): void {
  const socket = new NetlinkSocket(namespace, NETLINK_XFRM);
  try {
    work(socket);
  } finally {
    socket.close();
  }
}
