// Sends a round's questions through the tunnels, as ARP requests. The other node's kernel answers for each task that it has a
// route to. So its skeind may be stopped or of any release, and no container sees a packet.
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { NETLINK_ROUTE, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { findLink } from '../../kernel/netlink/rtnetlink_read.ts';
import { ArpSocket } from '../../kernel/sockets/arp.ts';
import { innerAddress, VXLAN_LINK, vtepMac } from '../desired/addressing.ts';
import type { Outcome, Question } from './roll_call.ts';

/** The time for an answer, and so the length of a round. */
const ROUND_MS = 1_000;

export interface ProberDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** The path of a network's namespace. */
  readonly pathOf: (networkId: Id) => string;
}

export class Prober {
  private readonly dependencies: ProberDependencies;
  private readonly overlayIndex: number;
  private readonly sockets = new Map<Id, ArpSocket>();
  /** Networks whose failure is in the log. */
  private readonly failed = new Set<Id>();

  constructor(dependencies: ProberDependencies, { overlayIndex }: { readonly overlayIndex: number }) {
    this.dependencies = dependencies;
    this.overlayIndex = overlayIndex;
  }

  /** Takes a whole round, also without questions. Rejects when it is aborted. */
  async ask(questions: readonly Question[], signal: AbortSignal): Promise<readonly Outcome[]> {
    signal.throwIfAborted();
    const networkIds = new Set(questions.map(({ networkId }) => networkId));
    for (const networkId of networkIds) {
      this.open(networkId);
    }
    const sent = questions.filter((question) => this.sockets.get(question.networkId)?.ask(question));
    await this.dependencies.clock.sleep(ROUND_MS, signal);
    const answered = new Set<string>();
    for (const networkId of networkIds) {
      for (const answer of this.sockets.get(networkId)?.takeAnswers() ?? []) {
        answered.add(keyOf({ networkId, ...answer }));
      }
    }
    // A socket that takes no request may have lost its link. The next round opens a new one.
    for (const { networkId } of sent) {
      networkIds.delete(networkId);
    }
    await this.close(networkIds);
    const asked = new Set(sent);
    return questions.map((question) => {
      if (!asked.has(question)) {
        return 'unasked';
      }
      return answered.has(keyOf(question)) ? 'answered' : 'silent';
    });
  }

  /** Closes one socket at a time, because each blocks a thread of Node's small pool. */
  async close(networkIds: Iterable<Id> = this.sockets.keys()): Promise<void> {
    for (const networkId of networkIds) {
      const socket = this.sockets.get(networkId);
      this.sockets.delete(networkId);
      await socket?.close();
    }
  }

  private open(networkId: Id): void {
    const { log, pathOf } = this.dependencies;
    if (this.sockets.has(networkId)) {
      return;
    }
    try {
      const path = pathOf(networkId);
      const own = { mac: vtepMac(this.overlayIndex), address: innerAddress(this.overlayIndex) };
      const link = tunnelOf(path);
      if (link !== undefined) {
        this.sockets.set(networkId, new ArpSocket(path, link, own));
      }
    } catch (error) {
      if (!this.failed.has(networkId)) {
        this.failed.add(networkId);
        log.warn({ networkId, reason: errorMessage(error) }, 'cannot probe the replicas on other nodes');
      }
    }
  }
}

/** The index of the namespace's VXLAN device. */
function tunnelOf(path: string): number | undefined {
  const socket = new NetlinkSocket(path, NETLINK_ROUTE);
  try {
    return findLink(socket, VXLAN_LINK)?.index;
  } finally {
    socket.close();
  }
}

function keyOf({ networkId, mac, address }: Question): string {
  return `${networkId} ${mac} ${address}`;
}
