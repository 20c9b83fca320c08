// Creates a new cluster for `swarm init`: the Cluster object with a new root and tokens, and its first manager. The
// caller commits both as the cluster's first transaction.
import type { Clock } from '../../shared/clock.ts';
import { newId } from '../../shared/ids.ts';
import type { Identity } from '../../shared/identity/identity.ts';
import { createKey, createRequest } from '../../shared/identity/keys.ts';
import { makeJoinTokens, rootDigest } from '../../shared/identity/token.ts';
import { makeUnlockKey } from '../../shared/identity/unlock_key.ts';
import type { Cluster, ClusterSpec } from '../../shared/model/cluster.ts';
import type { Node, NodeAvailability, NodeDescription } from '../../shared/model/node.ts';
import type { ClusterSettings } from '../../shared/protocol/manager_process.ts';
import type { Random } from '../../shared/random.ts';
import { checkHttpsSettings } from '../certificates/checks.ts';
import { certExpiryTooShort } from './errors.ts';
import { type IssueDependencies, MIN_CERTIFICATE_LIFE_MS, issueNodeCertificate } from './issue.ts';
import { joinedNode } from './joined_node.ts';
import { firstRoot } from './prepare_root.ts';

/** Swarm's defaults. */
const DEFAULT_CLUSTER_SPEC: ClusterSpec = {
  name: 'default',
  labels: {},
  orchestration: { taskHistoryRetentionLimit: 5 },
  raft: {
    snapshotInterval: 10_000,
    keepOldSnapshots: 0,
    logEntriesForSlowFollowers: 500,
    heartbeatTick: 1,
    electionTick: 10,
  },
  dispatcher: { heartbeatPeriodMs: 5_000 },
  ca: { nodeCertExpiryMs: 90 * 24 * 60 * 60_000, forceRotate: 0 },
  encryption: { autoLockManagers: false },
  taskDefaults: {},
};
const DEFAULT_ADDRESS_POOL: readonly string[] = ['10.0.0.0/8'];
const DEFAULT_SUBNET_SIZE = 24;
/** The port of VXLAN. */
const DEFAULT_DATA_PATH_PORT = 4789;

export interface CreateClusterOptions {
  /** Settings that differ from Swarm's defaults. */
  readonly settings?: ClusterSettings;
  readonly defaultAddressPool?: readonly string[];
  readonly subnetSize?: number;
  readonly dataPathPort?: number;
  /** The availability of the first manager. */
  readonly availability?: NodeAvailability;
  /** The advertised host of the first manager, without a port. */
  readonly address: string;
  /** The description of the first manager. Absent: its agent sends it when it registers. */
  readonly description?: NodeDescription;
}

export interface NewCluster {
  readonly cluster: Cluster;
  readonly node: Node;
  readonly identity: Identity;
}

/** Throws `bad-spec`, `cert-expiry-too-short`, `root-refused` and `signer-failed`. */
export async function createCluster(
  dependencies: { readonly clock: Clock; readonly random: Random },
  options: CreateClusterOptions,
): Promise<NewCluster> {
  const { random } = dependencies;
  const asked = clusterSpec(options.settings ?? {});
  checkHttpsSettings(asked.labels);
  if (asked.ca.nodeCertExpiryMs < MIN_CERTIFICATE_LIFE_MS) {
    throw certExpiryTooShort(MIN_CERTIFICATE_LIFE_MS);
  }
  const { root, spec } = await firstRoot(dependencies, {
    spec: asked,
    signingCa: options.settings?.signingCa,
  });
  const digest = rootDigest(root.certPem);
  const cluster: Cluster = {
    id: newId(random),
    meta: { version: 0, createdAt: 0, updatedAt: 0 },
    spec,
    rootCa: { ...root, digest, joinTokens: makeJoinTokens(digest, random) },
    revoked: [],
    defaultAddressPool: options.defaultAddressPool ?? DEFAULT_ADDRESS_POOL,
    subnetSize: options.subnetSize ?? DEFAULT_SUBNET_SIZE,
    dataPathPort: options.dataPathPort ?? DEFAULT_DATA_PATH_PORT,
    unlockKey: spec.encryption.autoLockManagers ? makeUnlockKey(random) : '',
  };
  const first = await firstManager(cluster, options, dependencies);
  const description = options.description && { ...options.description, trustRootPem: root.certPem };
  return { cluster, ...first, node: { ...first.node, ...(description && { description }) } };
}

/** Swarm's defaults with these settings. */
export function clusterSpec(settings: ClusterSettings): ClusterSpec {
  const base = DEFAULT_CLUSTER_SPEC;
  return {
    ...base,
    labels: settings.labels ?? base.labels,
    orchestration: {
      taskHistoryRetentionLimit:
        settings.taskHistoryRetentionLimit ?? base.orchestration.taskHistoryRetentionLimit,
    },
    raft: {
      snapshotInterval: settings.snapshotInterval ?? base.raft.snapshotInterval,
      keepOldSnapshots: settings.keepOldSnapshots ?? base.raft.keepOldSnapshots,
      logEntriesForSlowFollowers: settings.logEntriesForSlowFollowers ?? base.raft.logEntriesForSlowFollowers,
      heartbeatTick: settings.heartbeatTick ?? base.raft.heartbeatTick,
      electionTick: settings.electionTick ?? base.raft.electionTick,
    },
    dispatcher: { heartbeatPeriodMs: settings.heartbeatPeriodMs ?? base.dispatcher.heartbeatPeriodMs },
    ca: {
      nodeCertExpiryMs: settings.nodeCertExpiryMs ?? base.ca.nodeCertExpiryMs,
      forceRotate: settings.forceRotate ?? base.ca.forceRotate,
      ...(settings.externalCas && { externalCas: settings.externalCas }),
    },
    encryption: { autoLockManagers: settings.autoLockManagers ?? base.encryption.autoLockManagers },
    taskDefaults: settings.logDriver === undefined ? base.taskDefaults : { logDriver: settings.logDriver },
  };
}

/** Makes the node and the certificate of the only manager, for a new or a restored cluster. */
export async function firstManager(
  cluster: Cluster,
  options: Pick<CreateClusterOptions, 'availability' | 'address'>,
  dependencies: IssueDependencies,
): Promise<{ readonly node: Node; readonly identity: Identity }> {
  const role = 'manager';
  const nodeId = newId(dependencies.random);
  const keyPem = await createKey();
  const csrPem = await createRequest(keyPem);
  const issued = await issueNodeCertificate(
    cluster,
    { csrPem, nodeId, role, now: dependencies.clock.now() },
    dependencies,
  );
  const identity = {
    nodeId,
    clusterId: cluster.id,
    role,
    certificateChainPem: issued.chainPem,
    keyPem,
    rootPem: issued.rootPem,
  } as const;
  const availability = options.availability ?? 'active';
  return { node: joinedNode(nodeId, role, availability, options.address, issued), identity };
}
