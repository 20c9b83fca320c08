// The metadata with which a forwarding manager tells the leader who the original caller is, and a daemon names its
// client's grant.
import { Metadata } from '@grpc/grpc-js';
import { isId } from '../ids.ts';
import type { Peer } from '../protocol/peer.ts';
import { forwardUntrusted } from './errors.ts';
import { membersOf } from './untrusted_json.ts';

const FORWARDED_PEER = 'skein-forwarded-peer-bin';
const GRANT = 'skein-grant';

export function forwardingMetadata(peer: Peer): Metadata {
  const metadata = new Metadata();
  metadata.set(FORWARDED_PEER, Buffer.from(JSON.stringify(peer)));
  return metadata;
}

export function grantMetadata(peer: Peer): Metadata {
  const metadata = new Metadata();
  if (peer.kind === 'local' && peer.grantId !== undefined) {
    metadata.set(GRANT, peer.grantId);
  }
  return metadata;
}

/** A grant only takes rights away, and only a manager's own daemon names one. */
export function withGrant(metadata: Metadata, connectionPeer: Peer): Peer {
  const [grantId] = connectionPeer.kind === 'local' ? metadata.get(GRANT) : [];
  return grantId === undefined ? connectionPeer : { kind: 'local', grantId: String(grantId) };
}

/**
 * Returns the original caller; undefined when the call was not forwarded. Throws `forward-untrusted` unless a
 * manager forwarded it.
 */
export function forwardedPeer(metadata: Metadata, connectionPeer: Peer): Peer | undefined {
  const [value] = metadata.get(FORWARDED_PEER);
  if (value === undefined) {
    return undefined;
  }
  if (connectionPeer.kind !== 'node' || connectionPeer.role !== 'manager' || typeof value === 'string') {
    throw forwardUntrusted();
  }
  const peer = parsePeer(value);
  if (peer === undefined || (peer.kind === 'node' && peer.clusterId !== connectionPeer.clusterId)) {
    throw forwardUntrusted();
  }
  return peer;
}

function parsePeer(bytes: Buffer): Peer | undefined {
  const members = membersOf(bytes);
  if (members === undefined) {
    return undefined;
  }
  const { kind, nodeId, role, clusterId, address, grantId } = members;
  if (kind === 'local') {
    return grantId === undefined ? { kind } : { kind, grantId: typeof grantId === 'string' ? grantId : '' };
  }
  if (typeof address !== 'string') {
    return undefined;
  }
  if (kind === 'stranger') {
    return { kind, address };
  }
  const isNode =
    kind === 'node' &&
    typeof nodeId === 'string' &&
    isId(nodeId) &&
    typeof clusterId === 'string' &&
    (role === 'worker' || role === 'manager');
  return isNode ? { kind, nodeId, role, clusterId, address } : undefined;
}
