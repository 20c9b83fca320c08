// Ends a rotation of the root when every node has a certificate from the new one. Runs on the leader. All its state
// is in the store, so the next leader continues. The nodes renew by themselves when their sessions name other roots.
import type { Clock } from '../../shared/clock.ts';
import { makeJoinTokens, rootDigest } from '../../shared/identity/token.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import { withExternalCas } from '../../shared/model/cluster.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Random } from '../../shared/random.ts';
import type { ReadView, Store } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { WatchLoop } from '../store/loops/watch_loop.ts';
import { decideRotation, type RotationStep } from './rotation.ts';

/** A pass reads all nodes, so the reports of this time share one. */
const GAP_MS = 250;
const RETRY_MS = 1_000;
/** Names in one line of the log. */
const MAX_NAMED_NODES = 10;

export interface RootRotatorDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export class RootRotator implements Startable {
  private readonly dependencies: RootRotatorDependencies;
  private readonly loop: WatchLoop;
  private changed = false;
  /** The nodes that the log named last. */
  private named = '';

  constructor(dependencies: RootRotatorDependencies) {
    this.dependencies = dependencies;
    this.loop = new WatchLoop(
      dependencies,
      {
        noteAll: () => {
          this.changed = true;
        },
        noteChange: ({ table }) => {
          this.changed ||= (table === 'cluster' || table === 'node') && isRotating(dependencies.store.view);
        },
        hasWork: () => this.changed,
        pass: () => this.pass(),
      },
      { gapMs: GAP_MS, retryMs: RETRY_MS },
    );
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  stop(): Promise<void> {
    return this.loop.stop();
  }

  private async pass(): Promise<void> {
    this.changed = false;
    const step = decide(this.dependencies.store.view);
    this.nameAbsent(step.action === 'wait' ? step.nodes : []);
    if (step.action === 'finish') {
      await this.finish();
    }
  }

  private nameAbsent(awaited: readonly Node[]): void {
    const nodes = awaited
      .filter(({ status }) => status.state === 'down')
      .slice(0, MAX_NAMED_NODES)
      .map(({ id, description }) => description?.hostname ?? id);
    if (nodes.length > 0 && nodes.join() !== this.named) {
      this.dependencies.log.warn(
        { nodes },
        'the rotation of the root waits for nodes that are down: start or remove them',
      );
    }
    this.named = nodes.join();
  }

  private async finish(): Promise<void> {
    const { store, random, log } = this.dependencies;
    const finished = await store.update((tx) => {
      // Decide again, because a node may have joined, or another rotation may have replaced this one.
      const step = decide(tx);
      const cluster = clusterOf(tx);
      if (cluster === undefined || step.action !== 'finish') {
        return undefined;
      }
      const { certPem, keyPem } = step.next;
      const digest = rootDigest(certPem);
      const rootCa = { certPem, keyPem, digest, joinTokens: makeJoinTokens(digest, random) };
      const signers = (cluster.spec.ca.externalCas ?? []).filter(({ caCertPem }) => caCertPem === certPem);
      tx.update('cluster', { ...cluster, rootCa, spec: withExternalCas(cluster.spec, signers) });
      return digest;
    });
    if (finished !== undefined) {
      log.info({ digest: finished }, 'the root certificate was rotated, and the join tokens are new');
    }
  }
}

function isRotating(view: ReadView): boolean {
  const cluster = clusterOf(view);
  return cluster?.rootCa.rotation !== undefined;
}

function decide(view: ReadView): RotationStep {
  const cluster = clusterOf(view);
  return cluster === undefined ? { action: 'none' } : decideRotation(cluster.rootCa, view.all('node'));
}
