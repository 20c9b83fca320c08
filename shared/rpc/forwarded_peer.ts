// The metadata with which a forwarding manager tells the leader who the original caller is.
import { Metadata } from '@grpc/grpc-js';
import { isId } from '../ids.ts';
import type { Peer } from '../protocol/peer.ts';
import { forwardUntrusted } from './errors.ts';
import { membersOf } from './untrusted_json.ts';

const FORWARDED_PEER = 'skein-forwarded-peer-bin';

export function forwardingMetadata(peer: Peer): Metadata {
  const metadata = new Metadata();
  metadata.set(FORWARDED_PEER, Buffer.from(JSON.stringify(peer)));
  return metadata;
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
  const { kind, nodeId, role, clusterId, address } = members;
  if (kind === 'local') {
    return { kind };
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
