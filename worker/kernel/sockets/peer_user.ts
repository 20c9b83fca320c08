// Asks the kernel who is at the other end of a unix socket.
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { raw } from '../../../shared/system_calls/libc.ts';
import { descriptorOf } from './socket_descriptor.ts';

const SOL_SOCKET = 1;
const SO_PEERCRED = 17;
/** /proc has this for a process that no login started. */
const NO_LOGIN = 0xffff_ffff;

export interface PeerUser {
  readonly uid: number;
  /** The user who logged in, before any `sudo`. */
  readonly loginUid: number | undefined;
}

/** Undefined if the connection has closed. */
export function peerUser(socket: Socket): PeerUser | undefined {
  // struct ucred: pid, uid and gid.
  const credentials = new Uint32Array(3);
  const length = Uint32Array.of(credentials.byteLength);
  const [value, size] = [new Uint8Array(credentials.buffer), new Uint8Array(length.buffer)];
  if (raw.getsockopt(descriptorOf(socket), SOL_SOCKET, SO_PEERCRED, value, size) < 0) {
    return undefined;
  }
  const [pid = 0, uid = 0] = credentials;
  return { uid, loginUid: loginUidOf(pid) };
}

function loginUidOf(pid: number): number | undefined {
  try {
    const uid = Number(readFileSync(`/proc/${pid}/loginuid`, 'utf8'));
    return uid === NO_LOGIN ? undefined : uid;
  } catch {
    // The process has ended, or the kernel has no audit.
    return undefined;
  }
}
