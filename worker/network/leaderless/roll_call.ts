// Decides which hosts and replicas are asked in each round, and which count as dead. A larger cluster makes the turns longer
// and the traffic no heavier. Pure, with a memory; knows nothing of sockets.
import type { Id } from '../../../shared/model/meta.ts';
import type { NetworkView, ViewEndpoint, ViewService } from '../../../shared/model/networks/view.ts';
import { ipv4Of, vtepMac } from '../desired/addressing.ts';
import { subnetsOf } from '../desired/network_state.ts';

/** So many hosts are asked in a round, and so many replicas. */
export const QUESTIONS_PER_ROUND = 128;
/** In a row, because a link may lose a packet or two. One answer ends the count. */
export const MISSES_OF_THE_DEAD = 3;

/** Asks the node with this MAC whether it leads to the address. Its own gateway address stands for the host. */
export interface Question {
  readonly networkId: Id;
  readonly mac: string;
  readonly address: string;
}

/** `unasked`: this node could not send the question. */
export type Outcome = 'answered' | 'silent' | 'unasked';

interface Member extends Question {
  misses: number;
  /** Absent if this is a host. */
  readonly host?: Member;
}

export class RollCall {
  private readonly nodeId: Id;
  /** Of hosts and of replicas. The first ones are asked next. */
  private readonly queues: readonly [Member[], Member[]];
  /** By network and task. */
  private readonly replicas = new Map<Id, Map<Id, Member>>();

  /** @param self its index spreads the nodes' questions, so that they do not all ask the same host at once */
  constructor(views: readonly NetworkView[], self: { readonly nodeId: Id; readonly overlayIndex: number }) {
    this.nodeId = self.nodeId;
    const hosts = views.flatMap((view) => this.enrol(view));
    const replicas = [...this.replicas.values()].flatMap((ofNetwork) => [...ofNetwork.values()]);
    const first = self.overlayIndex * QUESTIONS_PER_ROUND;
    this.queues = [rotated(hosts, first), rotated(replicas, first)];
  }

  /** @param ask gives one outcome for each question, in their order */
  async round(ask: (questions: readonly Question[]) => Promise<readonly Outcome[]>): Promise<void> {
    const turns = this.queues.map((queue) => ({ queue, due: queue.splice(0, QUESTIONS_PER_ROUND) }));
    // A silent host says nothing about its replicas.
    const asked = turns.flatMap(({ due }) => due).filter(({ host }) => !host?.misses);
    const outcomes = await ask(asked);
    const doubted = new Set<Member>();
    for (const [at, member] of asked.entries()) {
      if (outcomes[at] === 'answered') {
        member.misses = 0;
      } else if (outcomes[at] === 'silent') {
        member.misses += 1;
        if (member.misses < MISSES_OF_THE_DEAD) {
          doubted.add(member);
        }
      }
    }
    for (const { queue, due } of turns) {
      for (const member of due) {
        if (doubted.has(member)) {
          queue.unshift(member);
        } else {
          queue.push(member);
        }
      }
    }
  }

  /**
   * The tasks that should get no new connections. A service keeps all its replicas if all look dead, because the fault may
   * be in the questions.
   * @param isHere whether a task of this node still has its interface
   */
  skipped(view: NetworkView, isHere: (taskId: Id) => boolean): Id[] {
    const members = this.replicas.get(view.networkId);
    const isDead = ({ taskId, nodeId }: ViewEndpoint): boolean => {
      const member = members?.get(taskId);
      const misses = Math.max(member?.misses ?? 0, member?.host?.misses ?? 0);
      return nodeId === this.nodeId ? !isHere(taskId) : misses >= MISSES_OF_THE_DEAD;
    };
    return view.services.flatMap((service) => {
      const choices = choicesOf(service, view);
      const dead = choices.filter(isDead);
      return dead.length === choices.length ? [] : dead.map(({ taskId }) => taskId);
    });
  }

  /** Notes the view's replicas on other nodes. @returns their hosts */
  private enrol(view: NetworkView): Member[] {
    const { networkId } = view;
    const gateway = subnetsOf(view)[0]?.gateway;
    const indexes = new Map(view.nodes.map(({ nodeId, overlayIndex }) => [nodeId, overlayIndex]));
    const hosts = new Map<Id, Member>();
    const replicas = new Map<Id, Member>();
    for (const { taskId, nodeId, addresses } of view.services.flatMap((one) => choicesOf(one, view))) {
      const index = indexes.get(nodeId);
      const [address] = ipv4Of(addresses);
      if (nodeId !== this.nodeId && index !== undefined && address !== undefined && gateway !== undefined) {
        const mac = vtepMac(index);
        const host = hosts.get(nodeId) ?? { networkId, mac, address: gateway, misses: 0 };
        hosts.set(nodeId, host);
        replicas.set(taskId, { networkId, mac, address, misses: 0, host });
      }
    }
    this.replicas.set(networkId, replicas);
    return [...hosts.values()];
  }
}

/** The view in which these tasks keep their connections and get no new ones. */
export function withDraining(view: NetworkView, taskIds: readonly Id[]): NetworkView {
  const skipped = new Set(taskIds);
  const drain = (endpoint: ViewEndpoint): ViewEndpoint =>
    skipped.has(endpoint.taskId) ? { ...endpoint, state: 'draining' } : endpoint;
  return {
    ...view,
    services: view.services.map((service) => ({ ...service, endpoints: service.endpoints.map(drain) })),
  };
}

/** The serving replicas among which this node chooses. None if there is no choice, or if only the proxy makes it. */
function choicesOf({ endpoints, ports }: ViewService, { ingress }: NetworkView): ViewEndpoint[] {
  const serving = endpoints.filter(({ state }) => state === 'serving');
  return serving.length < 2 || (ingress && ports.length === 0) ? [] : serving;
}

function rotated(members: readonly Member[], by: number): Member[] {
  const first = by % Math.max(1, members.length);
  return members.slice(first).concat(members.slice(0, first));
}
