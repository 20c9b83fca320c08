// Makes and rotates the keys of encrypted networks. Runs on the leader. The keys are in the cluster object, and
// each node object has the newest key of that node. No log line contains a key.
import type { Clock, Timer } from '../../shared/clock.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import { isEncrypted, type Network } from '../../shared/model/networks/network.ts';
import { isTerminal } from '../../shared/model/task.ts';
import type { Random } from '../../shared/random.ts';
import type { ReadView, Store, StoreChange } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { WatchLoop } from '../store/loops/watch_loop.ts';
import { createKeyring, decideKeys, type KeyDecision, type KeyHolder, rotateKeyring } from './rotation.ts';

/** Keys are not urgent, so changes of this time share a pass. */
const GAP_MS = 100;
const RETRY_MS = 1_000;
/** The longest timer. So the loop soon notices when the clock is corrected. */
const LOOK_MS = 60_000;
/** Ids in one line of the log. */
const MAX_NAMED_NODES = 10;

export interface KeyManagerDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export class KeyManager implements Startable {
  private readonly dependencies: KeyManagerDependencies;
  private readonly loop: WatchLoop;
  /** True when something relevant for keys has changed since the last pass. */
  private changed = false;
  private timer: Timer | undefined;

  constructor(dependencies: KeyManagerDependencies) {
    this.dependencies = dependencies;
    this.loop = new WatchLoop(
      dependencies,
      {
        noteAll: () => {
          this.changed = true;
        },
        noteChange: (change) => {
          this.changed ||= isOfKeys(change);
        },
        hasWork: () => this.changed,
        pass: () => this.pass(),
      },
      { gapMs: GAP_MS, retryMs: RETRY_MS },
    );
  }

  async start(): Promise<void> {
    await this.loop.start();
  }

  async stop(): Promise<void> {
    await this.loop.stop();
    this.timer?.cancel();
  }

  private async pass(): Promise<void> {
    const { store, clock, random, log } = this.dependencies;
    this.changed = false;
    this.timer?.cancel();
    const now = store.now();
    const isDue = decide(store.view, [], now).action === 'rotate';
    // A node that gets its first task after this also gets the next key with its first view.
    const nodeIds = isDue ? nodesWithKeys(store) : [];
    const decision = decide(store.view, nodeIds, now);
    if (decision.action === 'create' || decision.action === 'rotate') {
      const epoch = await store.update((tx) => {
        const cluster = clusterOf(tx);
        // Decide again on the newest state, because another leader may have been first.
        const again = decide(tx, nodeIds, tx.now);
        if (cluster === undefined || again.action !== decision.action) {
          return undefined;
        }
        const networkKeys =
          cluster.networkKeys === undefined
            ? createKeyring(tx.now, random)
            : rotateKeyring(cluster.networkKeys, tx.now, random);
        tx.update('cluster', { ...cluster, networkKeys });
        return networkKeys.sending;
      });
      log.info({ epoch }, 'keys of encrypted networks were made or rotated');
      this.loop.wake();
      return;
    }
    if (decision.action === 'await-nodes') {
      log.info(
        { count: decision.nodeIds.length, nodes: decision.nodeIds.slice(0, MAX_NAMED_NODES) },
        'the rotation of keys waits for nodes that do not have the next key',
      );
    }
    if (Number.isFinite(decision.dueAt)) {
      const delayMs = Math.min(LOOK_MS, Math.max(RETRY_MS, decision.dueAt - store.now()));
      this.timer = clock.after(delayMs, () => this.loop.wake());
    }
  }
}

function decide(view: ReadView, nodeIds: readonly Id[], now: number): KeyDecision {
  const cluster = clusterOf(view);
  if (cluster === undefined) {
    return { action: 'wait', dueAt: Number.POSITIVE_INFINITY };
  }
  const holders = () => holdersOf(view, nodeIds);
  return decideKeys(cluster.networkKeys, encryptedNetworks(view).length > 0, holders, now);
}

function encryptedNetworks(view: ReadView): readonly Network[] {
  return [...view.all('network')].filter(({ spec }) => isEncrypted(spec.driverOptions));
}

/** Nodes with a live task on an encrypted network, or all nodes for the ingress network. */
function nodesWithKeys(store: Store): readonly Id[] {
  const nodeIds = new Set<Id>();
  for (const { id, spec } of encryptedNetworks(store.view)) {
    const { view } = store;
    for (const node of spec.ingress ? view.all('node') : []) {
      nodeIds.add(node.id);
    }
    for (const { nodeId, status } of view.tasksByNetwork(id)) {
      if (nodeId !== '' && !isTerminal(status.state)) {
        nodeIds.add(nodeId);
      }
    }
  }
  return [...nodeIds].sort();
}

/** Leaves out nodes that are down or cannot encrypt. */
function holdersOf(view: ReadView, nodeIds: readonly Id[]): readonly KeyHolder[] {
  return nodeIds.flatMap((nodeId) => {
    const node = view.get('node', nodeId);
    return node?.encryption === undefined || node.status.state === 'down'
      ? []
      : [{ nodeId, epoch: node.encryption.epoch }];
  });
}

function isOfKeys(change: StoreChange): boolean {
  switch (change.table) {
    case 'network':
      return isEncrypted(change.object.spec.driverOptions);
    case 'cluster':
      return change.action !== 'update' || change.previous.networkKeys !== change.object.networkKeys;
    case 'node':
      return change.action === 'update' && change.previous.encryption !== change.object.encryption;
    default:
      return false;
  }
}
