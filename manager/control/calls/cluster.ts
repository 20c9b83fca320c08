// The calls on the cluster object: settings, join tokens and the unlock key. The key of the root certificate is never
// returned.
import { logDriverMistake } from '../../../shared/logging/log_driver.ts';
import type { Cluster, ClusterSpec } from '../../../shared/model/cluster.ts';
import { upgradeProblem } from '../../../shared/model/features.ts';
import { same } from '../../../shared/model/same.ts';
import type { ControlService } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { keysAfter } from '../../certificates/checks.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { judgeChange } from '../checks/changed_parts.ts';
import type { CallRunner, ControlDependencies } from '../call_runner.ts';
import { invalid, notFound, notSupported, outOfSequence, precondition } from '../errors.ts';
import { checkLabels } from '../checks/names.ts';
import { clusterChecks } from '../checks/service_values.ts';
import { checkHttpsChange } from './certificates.ts';

/** Swarm's limit, ms. With a shorter one, nodes would renew their certificates all the time. */
const MIN_CERT_EXPIRY_MS = 3_600_000;

type UpdateRequest = Parameters<ControlService['updateCluster']>[0];

interface Makers {
  readonly token: (rootDigest: string) => string;
  readonly unlockKey: () => string;
  readonly root: ControlDependencies['prepareRoot'];
}

export class ClusterCalls {
  private readonly calls: CallRunner;
  private readonly make: Makers;

  constructor(calls: CallRunner, make: Makers) {
    this.calls = calls;
    this.make = make;
  }

  get(context: CallContext): Promise<Cluster> {
    return this.calls.read(context, (view) => visible(theCluster(view)));
  }

  async update(request: UpdateRequest, context: CallContext): Promise<Cluster> {
    // A transaction cannot wait for signatures. The version proves that the cluster has not changed meanwhile.
    const present = await this.calls.read(context, (view) => checkedCluster(view, request));
    const prepared = changesRoot(present.spec, request)
      ? await this.make.root(present, request, context.signal)
      : { ...present, spec: request.spec };
    const updated = await this.calls.writeObject(context, 'cluster', (tx) => {
      const { acmeKeys: storedKeys, ...cluster } = checkedCluster(tx, request);
      const acmeKeys = keysAfter(request.spec.labels, storedKeys, request.acmeKeys);
      tx.update('cluster', {
        ...cluster,
        ...(acmeKeys && { acmeKeys }),
        spec: prepared.spec,
        rootCa: this.rotated(prepared, request),
        unlockKey: this.unlockKey(cluster, request),
      });
      return cluster.id;
    });
    return visible(updated);
  }

  async getUnlockKey(context: CallContext): Promise<{ readonly unlockKey: string }> {
    return this.calls.read(context, (view) => ({ unlockKey: theCluster(view).unlockKey }));
  }

  /** Asks the key manager to rotate. A rotation that is not finished yet serves this request too. */
  async rotateNetworkKeys(context: CallContext): Promise<void> {
    await this.calls.write(context, (tx) => {
      const cluster = theCluster(tx);
      const { networkKeys } = cluster;
      if (networkKeys === undefined) {
        throw precondition(
          'there are no keys to rotate: no network is encrypted (network create --opt encrypted)',
        );
      }
      if (networkKeys.rotationAskedAt === undefined) {
        tx.update('cluster', { ...cluster, networkKeys: { ...networkKeys, rotationAskedAt: tx.now } });
      }
    });
  }

  /** A new key when autolock is turned on or the request rotates it; empty when autolock is off. */
  private unlockKey(
    cluster: Cluster,
    request: { readonly spec: ClusterSpec; readonly rotateUnlockKey: boolean },
  ): string {
    if (!request.spec.encryption.autoLockManagers) {
      return '';
    }
    return cluster.unlockKey === '' || request.rotateUnlockKey ? this.make.unlockKey() : cluster.unlockKey;
  }

  private rotated(
    cluster: Cluster,
    request: { readonly rotateWorkerToken: boolean; readonly rotateManagerToken: boolean },
  ): Cluster['rootCa'] {
    const { rootCa } = cluster;
    const { worker, manager } = rootCa.joinTokens;
    return {
      ...rootCa,
      joinTokens: {
        worker: request.rotateWorkerToken ? this.make.token(rootCa.digest) : worker,
        manager: request.rotateManagerToken ? this.make.token(rootCa.digest) : manager,
      },
    };
  }
}

function theCluster(view: ReadView): Cluster {
  const cluster = clusterOf(view);
  if (cluster === undefined) {
    throw notFound('cluster', 'default');
  }
  return cluster;
}

/** The cluster, if it can take this update. */
function checkedCluster(view: ReadView, request: UpdateRequest): Cluster {
  const cluster = theCluster(view);
  if (cluster.meta.version !== request.version) {
    throw outOfSequence('cluster', cluster.id);
  }
  validateClusterSpec(cluster.spec, request.spec);
  checkClusterChange(view, request);
  return cluster;
}

/** Refuses what a node of an earlier release would drop, and parts that cannot work. */
export function checkClusterChange(view: ReadView, request: UpdateRequest): void {
  const stored = [...view.all('cluster')].map(({ spec }) => spec);
  // The API returns no warnings for this call.
  judgeChange(clusterChecks(view), stored, request.spec);
  checkHttpsChange(view, request.spec.labels, request.acmeKeys);
  const problem = stored.some((spec) => changesRoot(spec, request))
    ? upgradeProblem(view.all('node'), 'root-rotation', 'a change of the certificate authority')
    : undefined;
  if (problem !== undefined) {
    throw notSupported(problem);
  }
}

function changesRoot(stored: ClusterSpec, { spec, signingCa }: UpdateRequest): boolean {
  return (
    signingCa !== undefined ||
    spec.ca.forceRotate !== stored.ca.forceRotate ||
    !same(spec.ca.externalCas, stored.ca.externalCas)
  );
}

function visible(cluster: Cluster): Cluster {
  const { networkKeys: _, backups: _passwords, acmeKeys: _keys, ...rest } = cluster;
  const { rotation } = cluster.rootCa;
  const rootCa = {
    ...cluster.rootCa,
    keyPem: '',
    ...(rotation && { rotation: { ...rotation, keyPem: '' } }),
  };
  return { ...rest, rootCa, unlockKey: '' };
}

function validateClusterSpec(stored: ClusterSpec, spec: ClusterSpec): void {
  if (stored.name !== spec.name) {
    throw invalid('modification of cluster name is not allowed');
  }
  checkLabels(spec);
  if (!(spec.ca.nodeCertExpiryMs >= MIN_CERT_EXPIRY_MS)) {
    throw invalid('minimum certificate expiry time is: 1h0m0s');
  }
  if (!(spec.dispatcher.heartbeatPeriodMs > 0)) {
    throw invalid('heartbeat time period cannot be a negative duration');
  }
  if (!Number.isInteger(spec.orchestration.taskHistoryRetentionLimit)) {
    throw invalid('the task history limit must be a whole number');
  }
  validateRaft(spec.raft);
  const { logDriver } = spec.taskDefaults;
  const mistake = logDriver && logDriverMistake(logDriver);
  if (mistake !== undefined && !same(logDriver, stored.taskDefaults.logDriver)) {
    throw invalid(mistake);
  }
}

function validateRaft(raft: ClusterSpec['raft']): void {
  const counts = [
    ['snapshot interval', raft.snapshotInterval, 1],
    ['number of old snapshots to keep', raft.keepOldSnapshots, 0],
    ['number of log entries for slow followers', raft.logEntriesForSlowFollowers, 0],
    ['heartbeat tick', raft.heartbeatTick, 1],
  ] as const;
  for (const [name, value, least] of counts) {
    if (!Number.isInteger(value) || value < least) {
      throw invalid(`the ${name} must be a whole number of at least ${least}`);
    }
  }
  if (!(raft.electionTick > raft.heartbeatTick)) {
    throw invalid('election tick must be greater than heartbeat tick');
  }
}
