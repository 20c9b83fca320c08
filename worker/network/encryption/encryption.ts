// Keeps the IPsec associations and policies of the host as the views of encrypted networks require: at each change,
// after a restart, and at each comparison. All calls are synchronous netlink. It owns no links. A network calls
// `require` before it makes its VXLAN device, so that no packet leaves in clear text.
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isEncrypted } from '../../../shared/model/networks/network.ts';
import type { NodeEncryption } from '../../../shared/model/networks/network_keys.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { Random } from '../../../shared/random.ts';
import { addressText } from '../../kernel/netlink/rtnetlink_read.ts';
import { addressBytes } from '../../kernel/sockets/socket.ts';
import type { XfrmStateReport } from '../../kernel/netlink/xfrm_read.ts';
import type { OverlayIdentity } from '../api.ts';
import { encryptionKeysMissing, encryptionUnavailable } from '../errors.ts';
import { encryptedPort } from '../desired/encrypted.ts';
import { KeyRecords } from './key_records.ts';
import {
  describeChanges,
  diffEncryption,
  NOTHING_ENCRYPTED,
  type EncryptionInput,
  type DesiredXfrm,
  isGuarded,
  isOurState,
  XfrmPlanner,
} from './desired_xfrm.ts';
import type { EncryptionKernel } from './xfrm_kernel.ts';

const RETRY_MS = 1_000;

export interface EncryptionDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly random: Random;
  /** Opens the kernel where the VXLAN sockets are, or tells what it lacks. */
  readonly open: () => EncryptionKernel | { readonly missing: string };
}

export interface EncryptionOptions {
  /** File that records which keys were installed. */
  readonly recordPath: string;
}

type Listener = (state: NodeEncryption) => void;

export class Encryption {
  private readonly dependencies: EncryptionDependencies;
  private readonly log: Logger;
  private readonly options: EncryptionOptions;
  private readonly views = new Map<Id, NetworkView>();
  private readonly listeners = new Set<Listener>();
  private kernel: EncryptionKernel | undefined;
  private records: KeyRecords | undefined;
  /** Why this kernel cannot encrypt; undefined if it can, or before `start`. */
  private missing: string | undefined;
  private identity: OverlayIdentity | undefined;
  /** The input that the kernel last matched; '' forces a new comparison. */
  private appliedTo = '';
  private readonly planner = new XfrmPlanner();
  private epoch = 0;
  private told = '';
  /** Views of all networks are known, so what none of them needs can be removed. */
  private isComplete = false;
  private retry: Timer | undefined;
  private closed = false;

  constructor(dependencies: EncryptionDependencies, options: EncryptionOptions) {
    this.dependencies = dependencies;
    this.log = dependencies.log;
    this.options = options;
  }

  /** Checks whether the kernel has all that encryption needs. This loads its modules. */
  start(): void {
    const kernel = this.dependencies.open();
    if ('missing' in kernel) {
      this.missing = kernel.missing;
      this.log.info({ reason: this.missing }, 'encrypted networks will be refused on this node');
      return;
    }
    this.kernel = kernel;
    this.records = new KeyRecords(this.dependencies, { path: this.options.recordPath });
    this.tell();
  }

  /** Why encrypted networks cannot work here, in a few words; undefined if they can. */
  get unavailable(): string | undefined {
    return this.missing;
  }

  /** Calls the listener at once and at every change. Never calls it if the kernel cannot encrypt. */
  onState(listener: Listener): () => void {
    this.listeners.add(listener);
    const { records } = this;
    if (records !== undefined) {
      listener({ incarnation: records.incarnation, epoch: this.epoch });
    }
    return () => this.listeners.delete(listener);
  }

  setIdentity(identity: OverlayIdentity): void {
    this.identity = identity;
    this.update();
  }

  setView(view: NetworkView): void {
    const before = this.views.get(view.networkId);
    if (view.encryption === undefined) {
      this.removeView(view.networkId);
      return;
    }
    this.views.set(view.networkId, view);
    if (this.missing !== undefined && before === undefined) {
      this.log.warn({ network: view.name, reason: this.missing }, 'an encrypted network does not work here');
    }
    // Most new views change endpoints only, which do not matter here.
    if (before?.encryption !== view.encryption || before.nodes !== view.nodes) {
      this.update();
    }
  }

  removeView(networkId: Id): void {
    if (this.views.delete(networkId)) {
      this.update();
    }
  }

  /** The managers have sent all views. */
  complete(): void {
    this.isComplete = true;
    this.update();
  }

  /** @throws SkeinError `encryption-unavailable` for a network that this node could only carry in clear text */
  refuseClearText(view: NetworkView | undefined): void {
    if (this.missing !== undefined && isEncrypted(view?.driverOptions ?? {})) {
      throw encryptionUnavailable(this.missing);
    }
  }

  /** @throws SkeinError unless the kernel holds the policies that keep packets from leaving in clear text */
  require(view: NetworkView): void {
    this.refuseClearText(view);
    // A view from a file has no keys. The kernel may still have all that the last daemon installed.
    if (view.encryption?.keys.length === 0 && this.isGuarded()) {
      return;
    }
    if (this.appliedTo === '') {
      this.apply();
    }
    if (this.appliedTo === '' || !this.views.has(view.networkId)) {
      throw encryptionKeysMissing(view.name);
    }
  }

  /** Compares with the kernel, repairs, and returns what differed, one line each. */
  check(): string[] {
    const { records, kernel } = this;
    const desired = this.desired();
    if (records === undefined || kernel === undefined || !this.isComplete) {
      return [];
    }
    const differences = describeChanges(this.difference(desired ?? NOTHING_ENCRYPTED));
    this.appliedTo = '';
    this.update();
    return differences;
  }

  /** skein's associations in the kernel, with their counters. */
  states(): readonly XfrmStateReport[] {
    return this.kernel?.read().states.filter(isOurState) ?? [];
  }

  /** This node, its peers and the keys, as of the last change. Undefined while one of them is unknown. */
  input(): EncryptionInput | undefined {
    const { identity, records } = this;
    const views = [...this.views.values()];
    const [keys] = views
      .flatMap(({ encryption }) => encryption ?? [])
      .sort((one, other) => other.sending - one.sending);
    const own = views.flatMap(({ nodes }) => nodes).find(({ nodeId }) => nodeId === identity?.nodeId);
    if (identity === undefined || records === undefined || keys === undefined) {
      return undefined;
    }
    const { nodeId, dataPathPort } = identity;
    const address = plainAddress(identity.vtepAddress);
    const overlayIndex = own?.overlayIndex ?? identity.overlayIndex;
    const nodes = views.flatMap((view) => view.nodes).filter((node) => node.nodeId !== nodeId);
    const peers = new Map(
      nodes.flatMap((node) =>
        node.incarnation === undefined
          ? []
          : [
              [
                node.nodeId,
                { ...node, address: plainAddress(node.vtepAddress), incarnation: node.incarnation },
              ] as const,
            ],
      ),
    );
    return {
      self: { nodeId, overlayIndex, address, incarnation: records.incarnation },
      peers: Array.from(peers.values(), ({ nodeId: id, overlayIndex: index, address: to, incarnation }) => ({
        nodeId: id,
        overlayIndex: index,
        address: to,
        incarnation,
      })).sort((one, other) => (one.nodeId < other.nodeId ? -1 : 1)),
      keys: keys.keys,
      sending: keys.sending,
      port: encryptedPort(dataPathPort),
    };
  }

  /** Leaves the kernel as it is. */
  close(): void {
    this.closed = true;
    this.retry?.cancel();
    this.kernel?.close();
    this.kernel = undefined;
  }

  /** Removes all of skein's associations and policies from the kernel. */
  destroy(): void {
    this.views.clear();
    this.isComplete = true;
    if (this.records !== undefined) {
      this.apply();
    }
  }

  private isGuarded(): boolean {
    const { identity, kernel } = this;
    if (identity === undefined || kernel === undefined) {
      return false;
    }
    const port = encryptedPort(identity.dataPathPort);
    return isGuarded(kernel.read().policies, plainAddress(identity.vtepAddress), port);
  }

  private desired(): DesiredXfrm | undefined {
    const input = this.input();
    return input && this.planner.plan(input);
  }

  private update(): void {
    if (this.closed || this.records === undefined) {
      return;
    }
    try {
      this.apply();
    } catch (error) {
      this.log.error({ reason: errorMessage(error) }, 'IPsec associations could not be set up; trying again');
      this.retry?.cancel();
      this.retry = this.dependencies.clock.after(RETRY_MS, () => this.update());
    }
  }

  private apply(): void {
    const { records, kernel } = this;
    const input = this.input();
    if (records === undefined || kernel === undefined || (input === undefined && !this.isComplete)) {
      return;
    }
    const signature = JSON.stringify([input, this.isComplete]);
    if (signature === this.appliedTo) {
      return;
    }
    this.appliedTo = '';
    this.install(records, kernel, input);
    this.appliedTo = JSON.stringify([this.input(), this.isComplete]);
    this.epoch = Math.max(0, ...(input?.keys ?? []).map(({ epoch }) => epoch));
    this.tell();
  }

  private install(records: KeyRecords, kernel: EncryptionKernel, input: EncryptionInput | undefined): void {
    if (input === undefined && !records.isFresh) {
      // No network is encrypted any more, so nobody notices new keys. Later networks start with a new incarnation.
      records.renew();
    }
    let changes = this.difference(this.desired() ?? NOTHING_ENCRYPTED);
    if (changes.addedStates.some((wanted) => records.isUsed(wanted))) {
      records.renew();
      this.log.info(
        { incarnation: records.incarnation },
        'IPsec associations were lost: all start again with new keys',
      );
      changes = this.difference(this.desired() ?? NOTHING_ENCRYPTED);
    }
    if (changes.addedStates.length > 0) {
      records.note(changes.addedStates, Math.min(...(input?.keys ?? []).map(({ epoch }) => epoch)));
    }
    // Until all views are known, something that seems unused may still be needed.
    kernel.apply(this.isComplete ? changes : { ...changes, removedPolicies: [], removedStates: [] });
  }

  private difference(desired: DesiredXfrm): ReturnType<typeof diffEncryption> {
    const { records, kernel } = this;
    if (kernel === undefined) {
      throw new SkeinError('internal', 'encryption-closed', 'the encryption of networks was stopped');
    }
    const input = this.input();
    const live = new Set(input?.keys.map(({ epoch }) => epoch));
    const peers = new Map(input?.peers.map(({ nodeId, incarnation }) => [nodeId, incarnation]));
    return diffEncryption(kernel.read(), desired, (state) => {
      // A node that left a network may come back while its keys live. Its associations can then continue.
      const use = records?.useOf(state);
      return (
        use !== undefined &&
        live.has(use.epoch) &&
        (peers.get(use.peerId) ?? use.peerIncarnation) === use.peerIncarnation
      );
    });
  }

  private tell(): void {
    const { records } = this;
    if (records === undefined) {
      return;
    }
    const state = { incarnation: records.incarnation, epoch: this.epoch };
    const text = JSON.stringify(state);
    if (text !== this.told) {
      this.told = text;
      for (const listener of this.listeners) {
        listener(state);
      }
    }
  }
}

/** One text for each address, as in the kernel's tables. */
function plainAddress(address: string): string {
  return addressText(addressBytes(address));
}
