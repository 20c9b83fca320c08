// Remembers the objects of a network's other nodes. So a node that comes or goes costs its own objects, and a change of
// endpoints costs nothing here. Pure, with a memory.
import { type Sliced, visited } from '../../../shared/async/slices.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ViewNode } from '../../../shared/model/networks/view.ts';
import { nodeMark, vtepMac } from './addressing.ts';
import type { DesiredBalance } from './balance.ts';
import type { KernelObject } from './kernel_state.ts';
import { type NetworkInput, subnets6Of } from './network_state.ts';
import { peerObjects, shortcutRules } from './peer_state.ts';
import { reachablePeers } from './underlay.ts';

type Objects = readonly KernelObject[];

interface PeerChanges {
  /** Peers that came, went, or have another address or index. */
  readonly nodeIds: ReadonlySet<Id>;
  readonly old: readonly Objects[];
  readonly fresh: readonly Objects[];
}

interface Peer {
  readonly node: ViewNode;
  readonly objects: Objects;
  readonly origin: DesiredBalance['peers'][number];
}

/** Serves one kind of network and one identity of this node. */
export class PeerCache {
  /** Where connections of the mesh may come from. The list is replaced only when a peer changes. */
  origins: DesiredBalance['peers'] = [];
  private told: readonly ViewNode[] | undefined;
  private peers = new Map<Id, Peer>();
  private shortcuts: Objects = [];

  get(nodeId: Id): ViewNode | undefined {
    return this.peers.get(nodeId)?.node;
  }

  all(): Objects[] {
    return [...Array.from(this.peers.values(), ({ objects }) => objects), this.shortcuts];
  }

  *next({ view, identity }: NetworkInput): Sliced<PeerChanges> {
    const changes = { nodeIds: new Set<Id>(), old: [] as Objects[], fresh: [] as Objects[] };
    if (view.nodes === this.told || identity === undefined) {
      return changes;
    }
    const kind = { isIngress: view.ingress, hasV6: subnets6Of(view).length > 0 };
    const nodes = reachablePeers(view, identity);
    const peers = new Map<Id, Peer>();
    yield* visited(nodes, (node) => {
      const known = this.peers.get(node.nodeId);
      if (known?.node.overlayIndex === node.overlayIndex && known.node.vtepAddress === node.vtepAddress) {
        peers.set(node.nodeId, known);
        return;
      }
      const objects = peerObjects(node, kind);
      const origin = { mac: vtepMac(node.overlayIndex), mark: nodeMark(node.overlayIndex) };
      peers.set(node.nodeId, { node, objects, origin });
      changes.nodeIds.add(node.nodeId);
      changes.fresh.push(objects);
    });
    for (const [nodeId, peer] of this.peers) {
      if (peers.get(nodeId) !== peer) {
        changes.nodeIds.add(nodeId);
        changes.old.push(peer.objects);
      }
    }
    this.told = view.nodes;
    this.peers = peers;
    if (changes.nodeIds.size > 0) {
      changes.old.push(this.shortcuts);
      this.shortcuts = shortcutRules(nodes, kind);
      changes.fresh.push(this.shortcuts);
      this.origins = view.ingress ? Array.from(peers.values(), ({ origin }) => origin) : [];
    }
    return changes;
  }
}
