// Nodes that have plain containers on attachable networks: their agents and the leader's loops over one store, on a
// virtual clock.
import { isAddressClaimTask } from '../../shared/model/task.ts';
import { expect } from 'vitest';
import { Allocator } from '../../manager/allocator/allocator.ts';
import { Dispatcher } from '../../manager/dispatcher/dispatcher.ts';
import { Orchestrator } from '../../manager/orchestrator/orchestrator.ts';
import type { WriteTransaction } from '../../manager/store/api.ts';
import { VolumePlaces } from '../../manager/store/volume_places.ts';
import { silentLogger } from '../../shared/log.ts';
import type { AddressClaim } from '../../shared/model/networks/address_claim.ts';
import type { Network } from '../../shared/model/networks/network.ts';
import type { AgentMessage } from '../../shared/protocol/dispatcher.ts';
import type { Peer } from '../../shared/protocol/peer.ts';
import { seededRandom } from '../../shared/random.ts';
import { NO_VOLUMES } from '../../worker/agent/test/no_volumes.ts';
import { Agent } from '../../worker/agent/agent.ts';
import { NodeClaims } from '../../worker/address_claim/node_claims.ts';
import type { ContainerNetwork, LostAddress } from '../../worker/address_claim/api.ts';
import { lookupName } from '../../worker/network/dns/zone.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import { description } from '../support/dispatcher_agent.ts';
import { memoryStore } from '../support/memory_store.ts';
import { cluster, network, node } from '../support/objects.ts';
import { settle, VirtualClock } from '../support/virtual_clock.ts';
import { ClaimsOnMachine } from '../sim/machine/claim_file.ts';

const MANAGER = { nodeId: 'm1', address: '10.99.0.7:2377' };

/** One node: its daemon can restart, its file stays. */
class Machine {
  readonly file = new ClaimsOnMachine();
  readonly views = new Map<string, NetworkView>();
  readonly lost: LostAddress[] = [];
  claims!: NodeClaims;
  agent!: Agent;
  private readonly scene: Scene;
  readonly nodeId: string;
  private lives = 0;

  constructor(scene: Scene, nodeId: string) {
    this.scene = scene;
    this.nodeId = nodeId;
  }

  async start(): Promise<void> {
    const { clock } = this.scene;
    this.lives += 1;
    const random = seededRandom(this.lives * 100 + Number(this.nodeId.slice(1)));
    this.claims = new NodeClaims({ clock, random, log: silentLogger, file: this.file });
    this.claims.onLost((lost) => this.lost.push(lost));
    this.agent = new Agent(
      {
        clock,
        random,
        log: silentLogger,
        dialer: {
          dispatcher: () => ({
            session: (messages, { signal }) =>
              this.scene.dispatcher.session(messages, { peer: this.peer, signal }),
          }),
          logs: () => ({ subscribe: none, listen: none, publish: async () => undefined }),
        },
        logs: { serve: () => new Promise(() => undefined) },
        channels: { join: () => undefined, stop: () => undefined },
        volumes: NO_VOLUMES,
        tasks: {
          apply: (delta) => expect(delta.updatedTasks).toEqual([]),
          drained: () => undefined,
          statuses: () => [],
          onStatus: () => () => undefined,
        },
        network: {
          setIdentity: () => undefined,
          setView: (view) => this.views.set(view.networkId, view),
          removeView: (id) => this.views.delete(id),
          retainViews: async () => undefined,
          onEncryption: () => () => undefined,
          onApplied: () => () => undefined,
        },
        claims: this.claims,
      },
      {
        nodeId: this.nodeId,
        managers: [MANAGER],
        description,
        address: '',
        vtepAddress: `10.99.0.${this.nodeId.slice(1)}`,
      },
    );
    await this.claims.start();
    await this.agent.start();
    await clock.advance(200);
  }

  async stop(): Promise<void> {
    await this.agent.stop();
    await this.claims.stop();
    this.views.clear();
  }

  /** Addresses without prefix length; the error's message when it is refused. */
  async attach(
    letter: string,
    networks: readonly (string | Partial<ContainerNetwork>)[],
    name = `c${letter}`,
  ) {
    const wanted = networks.map((one) => ({
      target: 'att',
      aliases: [],
      ...(typeof one === 'string' ? { target: one } : one),
    }));
    const request = { containerId: id(letter), containerName: name, networks: wanted };
    const answer = this.claims.attach(request, new AbortController().signal).then(
      (given) => given.flatMap(({ addresses }) => addresses.map((address) => address.split('/')[0])),
      (error: Error) => error.message,
    );
    await this.scene.clock.advance(200);
    return answer;
  }

  async release(letter: string, networkId?: string): Promise<void> {
    await this.claims.release(id(letter), networkId);
    await this.scene.clock.advance(500);
  }

  names(name: string): readonly string[] {
    const answer = lookupName([...this.views.values()], name);
    return answer.known ? answer.addresses : ['unknown'];
  }

  private get peer(): Peer {
    return { kind: 'node', nodeId: this.nodeId, role: 'worker', clusterId: 'cluster', address: '192.0.2.1' };
  }
}

export class Scene {
  readonly clock = new VirtualClock();
  readonly store = memoryStore({ clock: this.clock });
  readonly machines: Machine[] = [];
  dispatcher!: Dispatcher;
  private loops: readonly { start(): Promise<void>; stop(): Promise<void> }[] = [];

  async start(nodes: number, ...networks: readonly Network[]): Promise<this> {
    await this.store.update((tx) => {
      tx.create('cluster', cluster());
      for (const one of networks) {
        tx.create('network', one);
      }
      for (let index = 1; index <= nodes; index += 1) {
        tx.create('node', node({ id: `n${index}`, overlayIndex: index }));
      }
    });
    await this.lead();
    for (let index = 1; index <= nodes; index += 1) {
      const machine = new Machine(this, `n${index}`);
      this.machines.push(machine);
      await machine.start();
    }
    return this;
  }

  /** A new leader's loops in the place of the last one's. */
  async lead(): Promise<void> {
    await this.stopLoops();
    const { store, clock } = this;
    const random = seededRandom(7);
    this.dispatcher = new Dispatcher({
      store,
      clock,
      random,
      log: silentLogger,
      leaderAddress: () => '',
      managerAddresses: () => [],
      hostLives: async () => false,
      volumes: new VolumePlaces(),
    });
    this.loops = [
      new Allocator({ store, clock, log: silentLogger }),
      new Orchestrator({ store, clock, random, log: silentLogger }),
      this.dispatcher,
    ];
    for (const loop of this.loops) {
      await loop.start();
    }
    await this.clock.advance(1_000);
  }

  async write(change: (tx: WriteTransaction) => void): Promise<void> {
    await this.store.update(change);
    await this.clock.advance(500);
  }

  /** A session of its own in the node's name; answers the codes of refusals, and its end. */
  say(nodeId: string, messages: () => AsyncIterable<AgentMessage>): readonly string[] {
    const said: string[] = [];
    const peer = {
      kind: 'node',
      nodeId,
      role: 'worker',
      clusterId: 'cluster',
      address: '192.0.2.1',
    } as const;
    const register: AgentMessage = {
      kind: 'register',
      description,
      vtepAddress: '10.99.0.9',
      address: '',
      takesRevisions: true,
    };
    const session = this.dispatcher.session(
      (async function* () {
        yield register;
        yield* messages();
        await new Promise(() => undefined);
      })(),
      { peer, signal: new AbortController().signal },
    );
    const read = async () => {
      for await (const message of session) {
        if (message.kind === 'claims-refused') {
          said.push(...message.refusals.map(({ code }) => code));
        }
      }
    };
    read().catch((error: Error) => said.push(error.message));
    return said;
  }

  /** `name address state`, sorted. */
  held(): readonly string[] {
    return [...this.store.view.all('task')]
      .filter(isAddressClaimTask)
      .map(({ name, networks, status }) => `${name} ${networks[0]?.addresses.join()} ${status.state}`)
      .sort();
  }

  async stop(): Promise<void> {
    for (const machine of this.machines) {
      await machine.stop();
    }
    await this.stopLoops();
  }

  private async stopLoops(): Promise<void> {
    for (const loop of this.loops) {
      await loop.stop();
    }
    await settle();
  }
}

/** A container's whole id. */
export const id = (letter: string) => letter.repeat(64);
async function* none(): AsyncGenerator<never, void, undefined> {}

export function attachable(
  name: string,
  over: Partial<Network['spec']> = {},
  subnet = '10.0.5.0/29',
): Network {
  const plain = network({
    id: name,
    vni: 4097,
    subnets: [{ subnet, gateway: subnet.replace(/0\/.*/, '1') }],
  });
  return { ...plain, spec: { ...plain.spec, attachable: true, ...over } };
}

/** Of as many containers. */
export function claimsOf(count: number): AddressClaim[] {
  return Array.from({ length: count }, (_, index) => ({
    id: `z${String(index).padStart(24, '0')}`,
    containerId: index.toString(16).padStart(64, '0'),
    containerName: `b${index}`,
    target: 'att',
    aliases: [],
    addresses: [],
  }));
}
