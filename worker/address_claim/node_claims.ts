// The address claims of this node's plain containers. The agent carries them to the leader and brings back the
// answers. An address is on disk before its container gets it, so it outlives the daemon. Each new leader gets all
// claims, so none is lost and none leaks.
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, type SkeinError } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import {
  type AddressClaim,
  type ClaimRefusal,
  claimProblem,
  MAX_CLAIMS_PER_NODE,
} from '../../shared/model/networks/address_claim.ts';
import { hostOf } from '../../shared/model/networks/cidr.ts';
import type { NetworkAttachment } from '../../shared/model/networks/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';
import { type AddressClaimTask, isTerminal } from '../../shared/model/task.ts';
import type { StatusUpdate } from '../../shared/protocol/dispatcher.ts';
import type { Random } from '../../shared/random.ts';
import type {
  AddressClaims,
  ClaimsMessage,
  ContainerAddresses,
  ContainerAttachRequest,
  ContainerNetwork,
  LostAddress,
} from './api.ts';
import type { ClaimStorage } from './claim_file.ts';
import { claimReleased, claimTimeout, notInASwarm, refused } from './errors.ts';

/** Docker waits as long. An election and the allocation of a subnet take much less. */
export const ATTACH_TIMEOUT_MS = 30_000;

interface Entry {
  claim: AddressClaim;
  /** The network as the user named it. */
  readonly target: string;
  /** The addresses that the managers gave; undefined until they answer. */
  attachment: NetworkAttachment | undefined;
  /** The last daemon held the claim, and it is not known yet whether its container still runs. */
  inherited: boolean;
  /** The task that stands for the claim; undefined until the leader assigns it. */
  taskId: Id | undefined;
  readonly answer: PromiseWithResolvers<void>;
}

export class NodeClaims implements ContainerAddresses, AddressClaims, Startable {
  private readonly clock: Clock;
  private readonly random: Random;
  private readonly log: Logger;
  private readonly file: ClaimStorage;
  private readonly entries = new Map<Id, Entry>();
  private readonly lostListeners = new Set<(lost: LostAddress) => void>();
  private send: ((message: ClaimsMessage) => void) | undefined;
  /** Undefined while the daemon starts and the node is not back in its cluster. */
  private inCluster: boolean | undefined;

  constructor(dependencies: {
    readonly clock: Clock;
    readonly random: Random;
    readonly log: Logger;
    readonly file: ClaimStorage;
  }) {
    this.clock = dependencies.clock;
    this.random = dependencies.random;
    this.log = dependencies.log;
    this.file = dependencies.file;
  }

  /** Call it before the agent starts, because the first session sends what the file has. */
  async start(): Promise<void> {
    for (const { target, claim, attachment } of await this.file.load()) {
      this.entries.set(claim.id, {
        claim,
        target,
        attachment,
        inherited: true,
        taskId: undefined,
        answer: deferred(),
      });
    }
  }

  async stop(): Promise<void> {
    await this.file.flush();
  }

  async attach(request: ContainerAttachRequest, signal: AbortSignal): Promise<readonly NetworkAttachment[]> {
    signal.throwIfAborted();
    const known = request.networks.map((network) => this.find(request.containerId, network.target));
    for (const entry of known) {
      if (entry !== undefined) {
        entry.inherited = false;
      }
    }
    const missing = request.networks.filter((_, position) => known[position] === undefined);
    const made = this.claim(request, missing);
    const all = known.map((entry) => entry ?? made.shift()).filter((entry) => entry !== undefined);
    const news = all.filter((entry) => !known.includes(entry));
    try {
      this.tell(
        news.map(({ claim }) => claim),
        [],
      );
      await this.answers(all, signal);
      await this.save();
    } catch (error) {
      this.drop(news, error);
      throw error;
    }
    return all.flatMap(({ attachment }) => attachment ?? []);
  }

  async release(containerId: Id, networkId?: Id): Promise<void> {
    const over = [...this.entries.values()].filter(
      ({ claim, attachment }) =>
        claim.containerId === containerId && (networkId === undefined || attachment?.networkId === networkId),
    );
    if (over.length > 0) {
      this.drop(over, claimReleased(containerId));
      await this.save();
    }
  }

  async retain(containerIds: ReadonlySet<Id>): Promise<void> {
    const inherited = [...this.entries.values()].filter((entry) => entry.inherited);
    const over = inherited.filter(({ claim }) => !containerIds.has(claim.containerId));
    for (const entry of inherited) {
      entry.inherited = false;
    }
    if (over.length > 0) {
      this.drop(over, claimReleased('that ended'));
      await this.save();
    }
  }

  attached(containerId: Id): readonly NetworkAttachment[] {
    return [...this.entries.values()].flatMap(({ claim, attachment }) =>
      claim.containerId === containerId && attachment !== undefined ? [attachment] : [],
    );
  }

  onLost(listener: (lost: LostAddress) => void): () => void {
    this.lostListeners.add(listener);
    return () => this.lostListeners.delete(listener);
  }

  /** The daemon has started. If the node is in no cluster, waiting containers get an error. */
  settle(): void {
    this.inCluster ??= false;
    const waiting = [...this.entries.values()].filter(({ attachment }) => attachment === undefined);
    for (const entry of this.inCluster ? [] : waiting) {
      this.lose(entry, notInASwarm(entry.target), 'this node is in no swarm');
    }
  }

  enter(): void {
    this.inCluster = true;
  }

  exit(): void {
    this.inCluster = false;
    this.send = undefined;
  }

  leave(): void {
    this.send?.({ kind: 'address-claims', complete: true, claims: [], released: [] });
    for (const entry of [...this.entries.values()]) {
      this.lose(entry, notInASwarm(entry.target), 'this node has left the swarm');
    }
    this.exit();
  }

  opened(send: (message: ClaimsMessage) => void): void {
    this.send = send;
    const claims = [...this.entries.values()].map(({ claim }) => claim);
    send({ kind: 'address-claims', complete: true, claims, released: [] });
  }

  closed(): void {
    this.send = undefined;
  }

  assigned(tasks: readonly AddressClaimTask[]): readonly StatusUpdate[] {
    return tasks.flatMap((task) => this.take(task));
  }

  unassigned(isGone: (taskId: Id) => boolean): void {
    const again: AddressClaim[] = [];
    for (const entry of this.entries.values()) {
      if (entry.taskId !== undefined && isGone(entry.taskId)) {
        entry.taskId = undefined;
        again.push(entry.claim);
      }
    }
    this.tell(again, []);
  }

  refused(refusals: readonly ClaimRefusal[]): void {
    const ended: Id[] = [];
    for (const { claimId, code, message } of refusals) {
      const entry = this.entries.get(claimId);
      if (entry !== undefined) {
        this.lose(entry, refused(entry.target, { code, message }), message);
        ended.push(claimId);
      }
    }
    // A claim that was sent twice may be refused first and served later. Its address would stay taken.
    this.tell([], ended);
  }

  /** The claim that the container already has for the network. */
  private find(containerId: Id, target: string): Entry | undefined {
    return [...this.entries.values()].find(
      (entry) =>
        entry.claim.containerId === containerId &&
        (entry.target === target || entry.attachment?.networkId === target),
    );
  }

  private claim(
    { containerId, containerName }: ContainerAttachRequest,
    networks: readonly ContainerNetwork[],
  ) {
    if (this.inCluster === false && networks.length > 0) {
      throw notInASwarm(networks[0]?.target ?? '');
    }
    const claims = networks.map(({ target, aliases, address, address6 }) => ({
      id: newId(this.random),
      containerId,
      containerName,
      target,
      aliases,
      addresses: [address, address6].filter((one) => one !== undefined),
    }));
    for (const claim of claims) {
      const problem = claimProblem(claim);
      if (problem !== undefined) {
        throw refused(claim.target, { code: 'bad-attachment', message: problem });
      }
      if (this.entries.size + claims.length > MAX_CLAIMS_PER_NODE) {
        const message = `this node's containers are on ${this.entries.size} networks together already: stop some`;
        throw refused(claim.target, { code: 'too-many-attachments', message });
      }
    }
    return claims.map((claim) => {
      const { target } = claim;
      const entry: Entry = {
        claim,
        target,
        attachment: undefined,
        inherited: false,
        taskId: undefined,
        answer: deferred(),
      };
      this.entries.set(claim.id, entry);
      return entry;
    });
  }

  private async answers(entries: readonly Entry[], signal: AbortSignal): Promise<void> {
    const waiting = entries.filter(({ attachment }) => attachment === undefined);
    const [first] = waiting;
    if (first === undefined) {
      return;
    }
    const answered = Promise.all(waiting.map(({ answer }) => answer.promise));
    const late = () => claimTimeout(first.target, ATTACH_TIMEOUT_MS / 1_000);
    await withTimeLimit({ clock: this.clock, limitMs: ATTACH_TIMEOUT_MS, signal, late }, (limited) =>
      untilAborted(answered, limited),
    );
    signal.throwIfAborted();
  }

  private take(task: AddressClaimTask): readonly StatusUpdate[] {
    const entry = this.entries.get(task.claim.id);
    const [given] = task.networks;
    // The container has left meanwhile. The leader knows, or learns it from the claims of the next session.
    if (entry === undefined || given === undefined || isTerminal(task.desiredState)) {
      return [];
    }
    entry.taskId = task.id;
    if (entry.attachment === undefined) {
      entry.attachment = given;
      // Later claims must get this very network and these addresses. Another network may have the name by then.
      entry.claim = { ...entry.claim, target: given.networkId, addresses: given.addresses.map(hostOf) };
      entry.answer.resolve();
    }
    return task.status.state === 'running' ? [] : [{ taskId: task.id, status: this.running() }];
  }

  private running(): StatusUpdate['status'] {
    return { state: 'running', timestamp: this.clock.now(), message: 'attached', error: '', ports: [] };
  }

  /** Ends a claim. A container that waits for it gets the error. One that has the address learns that it is lost. */
  private lose(entry: Entry, error: SkeinError, reason: string): void {
    this.entries.delete(entry.claim.id);
    entry.answer.reject(error);
    if (entry.attachment === undefined) {
      return;
    }
    const { containerId, containerName } = entry.claim;
    const { networkId } = entry.attachment;
    this.log.warn({ container: containerName, network: networkId, reason }, 'a container lost its network');
    this.save().catch((failure: unknown) => {
      this.log.error({ error: errorMessage(failure) }, 'cannot save the addresses of plain containers');
    });
    for (const listener of this.lostListeners) {
      listener({ containerId, networkId, reason });
    }
  }

  /** Ends claims here and at the managers. */
  private drop(entries: readonly Entry[], error: unknown): void {
    const held = entries.filter(({ claim }) => this.entries.delete(claim.id));
    for (const { answer } of held) {
      answer.reject(error);
    }
    this.tell(
      [],
      held.map(({ claim }) => claim.id),
    );
  }

  private tell(claims: readonly AddressClaim[], released: readonly Id[]): void {
    if (claims.length + released.length > 0) {
      this.send?.({ kind: 'address-claims', complete: false, claims, released });
    }
  }

  private save(): Promise<void> {
    const held = [...this.entries.values()].flatMap(({ target, claim, attachment }) =>
      attachment === undefined ? [] : [{ target, claim, attachment }],
    );
    return this.file.save(held);
  }
}

function deferred(): PromiseWithResolvers<void> {
  const answer = Promise.withResolvers<void>();
  // It may be rejected when nobody waits for it.
  answer.promise.catch(() => undefined);
  return answer;
}
