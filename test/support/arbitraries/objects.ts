// fast-check arbitraries for the model's objects: any value that the types allow and the wire can carry.
import * as fc from 'fast-check';
import type {
  AcmeAccount,
  AcmeFailure,
  AcmeKeys,
  ChallengeRecord,
  BroughtCertificate,
  Certificate,
  IssuedCertificate,
  Issuers,
  OpenOrder,
} from '../../../shared/model/certificate.ts';
import type { Cluster, ClusterSpec, ExternalCa, RootRotation } from '../../../shared/model/cluster.ts';
import type { AddressClaim } from '../../../shared/model/networks/address_claim.ts';
import type { NetworkAttachment } from '../../../shared/model/networks/endpoint.ts';
import type { Meta } from '../../../shared/model/meta.ts';
import type { Network, NetworkSpec, Subnet } from '../../../shared/model/networks/network.ts';
import type {
  NetworkKey,
  NetworkKeyring,
  NodeEncryption,
} from '../../../shared/model/networks/network_keys.ts';
import type { ClosedPort, Node, NodeDescription, NodeProxy, NodeSpec } from '../../../shared/model/node.ts';
import type { ModelObjects, TableName } from '../../../shared/model/objects.ts';
import type { Config, Secret, SecretSpec } from '../../../shared/model/secret.ts';
import type {
  AutoscaleChange,
  AutoscaleStatus,
  Endpoint,
  Hold,
  Placement,
  Service,
  ServiceSpec,
  TaskSpec,
  UpdateConfig,
} from '../../../shared/model/service.ts';
import { type AddressClaimTask, type ContainerTask, TASK_STATES } from '../../../shared/model/task.ts';
import type { Task, TaskStatus } from '../../../shared/model/task.ts';
import { RELEASE_STATES } from '../../../shared/api/stack_history.ts';
import type {
  PlannedData,
  Release,
  ReleaseOrigin,
  Rollout,
  RolloutFault,
  RolloutPlan,
  RolloutWish,
  Stack,
  WatchedService,
} from '../../../shared/model/stack.ts';
import { ROLES } from '../../../shared/api/access.ts';
import type { Access, Allowance, Grant, GrantSpec } from '../../../shared/model/access.ts';
import type { Alerting } from '../../../shared/model/alert.ts';
import { alertChannel, alertMessage, alertWatch } from './alerts.ts';
import { mirror, mirrorWork } from './mirrors.ts';
import type { Operation } from '../../../shared/model/operation.ts';
import type { DataMove, MoveWork } from '../../../shared/model/volumes/data_move.ts';
import type { DataMark, ExpectedData } from '../../../shared/model/volumes/mark.ts';
import type { Copy, CopyCount, Volume, Writer } from '../../../shared/model/volumes/volume.ts';
import { backupDetails, restoreDetails } from './backup_work.ts';
import {
  attachmentConfig,
  containerSpec,
  endpointSpec,
  logDriver,
  platform,
  port,
  resourceRequirements,
  resourceSet,
} from './containers.ts';
import {
  amount,
  annotations,
  bytes,
  count,
  duration,
  id,
  labels,
  list,
  record,
  text,
  texts,
  time,
} from './values.ts';
import type { Arbitrary } from './values.ts';
import { historyOf, rebalance, runs, schedule, serviceMode, updateStatus } from './jobs.ts';
import type {
  BackupOutcome,
  BackupSettings,
  BackupTarget,
  ClusterBackups,
  ImageVolume,
  LostNode,
  Periods,
  SavedName,
} from '../../../shared/model/volumes/backup.ts';

export const meta: Arbitrary<Meta> = record<Meta>({ version: count, createdAt: time, updatedAt: time });

export const networkSpec: Arbitrary<NetworkSpec> = record<NetworkSpec>(
  {
    ...annotations,
    driver: text,
    driverOptions: labels,
    ipv6: fc.boolean(),
    internal: fc.boolean(),
    attachable: fc.boolean(),
    ingress: fc.boolean(),
    ipam: record<NetworkSpec['ipam']>({
      driver: text,
      options: labels,
      configs: list(
        record<NetworkSpec['ipam']['configs'][number]>(
          { subnet: text, range: text, gateway: text, auxAddresses: labels },
          ['subnet', 'range', 'gateway'],
        ),
      ),
    }),
    configFrom: text,
  },
  ['configFrom'],
);

export const attachment: Arbitrary<NetworkAttachment> = record<NetworkAttachment>(
  {
    networkId: id,
    addresses: texts,
    aliases: texts,
    local: networkSpec,
  },
  ['local'],
);

const placement: Arbitrary<Placement> = record<Placement>({
  constraints: texts,
  preferences: list(fc.record({ spreadDescriptor: text }, { noNullPrototype: true })),
  maxReplicas: amount,
  platforms: list(platform),
});

export const taskSpec: Arbitrary<TaskSpec> = record<TaskSpec>(
  {
    container: containerSpec,
    resources: resourceRequirements,
    restart: record<NonNullable<TaskSpec['restart']>>(
      {
        condition: fc.constantFrom('none', 'on-failure', 'any'),
        delayMs: duration,
        maxAttempts: amount,
        windowMs: duration,
      },
      ['windowMs'],
    ),
    placement,
    networks: list(attachmentConfig),
    logDriver,
    forceUpdate: count,
  },
  ['resources', 'restart', 'placement', 'logDriver'],
);

const updateConfig: Arbitrary<UpdateConfig> = record<UpdateConfig>({
  parallelism: amount,
  delayMs: duration,
  failureAction: fc.constantFrom('pause', 'continue', 'rollback'),
  monitorMs: duration,
  maxFailureRatio: fc.double({ noNaN: true }),
  order: fc.constantFrom('stop-first', 'start-first'),
});

export const serviceSpec: Arbitrary<ServiceSpec> = record<ServiceSpec>(
  {
    ...annotations,
    task: taskSpec,
    mode: serviceMode,
    update: updateConfig,
    rollback: updateConfig,
    endpoint: endpointSpec,
  },
  ['update', 'rollback', 'endpoint'],
);

export const endpoint: Arbitrary<Endpoint> = record<Endpoint>({
  spec: endpointSpec,
  ports: list(port),
  virtualIps: list(fc.record({ networkId: id, address: text }, { noNullPrototype: true })),
});

export const service: Arbitrary<Service> = record<Service>(
  {
    id,
    meta,
    spec: serviceSpec,
    specVersion: count,
    previousSpec: serviceSpec,
    previousSpecVersion: count,
    autoscale: record<AutoscaleStatus>(
      { note: text, last: record<AutoscaleChange>({ at: time, from: count, to: count, reason: text }) },
      ['last'],
    ),
    endpoint,
    updateStatus,
    runs,
    hold: record<Hold>({ spec: serviceSpec, specVersion: count, since: time }),
    typedConstraints: fc.array(text, { minLength: 1, maxLength: 2 }),
    promotedVersion: count,
    history: historyOf(taskSpec),
    rebalance,
    schedule,
  },
  [
    'previousSpec',
    'previousSpecVersion',
    'autoscale',
    'endpoint',
    'updateStatus',
    'runs',
    'hold',
    'typedConstraints',
    'promotedVersion',
    'history',
    'rebalance',
    'schedule',
  ],
);

const taskState = fc.constantFrom(...TASK_STATES);

export const taskStatus: Arbitrary<TaskStatus> = record<TaskStatus>(
  {
    state: taskState,
    timestamp: time,
    message: text,
    error: text,
    container: record<NonNullable<TaskStatus['container']>>({
      containerId: text,
      pid: count,
      exitCode: amount,
    }),
    ports: list(port),
    blockedBy: id,
    exposedPort: fc.integer({ min: 1, max: 65_535 }),
    unhealthy: fc.constant(true),
    unready: fc.constant(true),
    errorCode: id,
  },
  ['container', 'blockedBy', 'exposedPort', 'unhealthy', 'unready', 'errorCode'],
);

export const addressClaim: Arbitrary<AddressClaim> = record<AddressClaim>({
  id,
  containerId: id,
  containerName: text,
  target: text,
  aliases: texts,
  addresses: texts,
});

export const dataMark = record<DataMark>({ id, generation: count, origin: text });

const expectedData = record<ExpectedData>(
  {
    name: id,
    mark: dataMark,
    accepts: fc.constantFrom('marked', 'unmarked', 'any'),
    awaitsMirror: fc.constant(true),
  },
  ['awaitsMirror'],
);

const containerTask: Arbitrary<ContainerTask> = record<ContainerTask>(
  {
    work: fc.constant('container'),
    id,
    meta,
    name: text,
    labels,
    serviceId: id,
    serviceName: text,
    slot: count,
    nodeId: fc.oneof(id, fc.constant('')),
    spec: taskSpec,
    specVersion: count,
    desiredState: taskState,
    status: taskStatus,
    networks: list(attachment),
    endpoint,
    logDriver,
    jobIteration: count,
    namedResources: fc.constant([{ kind: 'gpu', value: 'GPU-a' }]),
    replaces: id,
    data: fc.array(expectedData, { minLength: 1, maxLength: 2 }),
  },
  ['endpoint', 'logDriver', 'jobIteration', 'replaces', 'namedResources', 'data'],
);

const addressClaimTask: Arbitrary<AddressClaimTask> = fc
  .tuple(containerTask, addressClaim, list(attachmentConfig))
  .map(([fields, claim, networks]) => ({ ...fields, work: 'address-claim', claim, spec: { networks } }));

export const task: Arbitrary<Task> = fc.oneof(containerTask, addressClaimTask);

const externalCas = fc.array(record<ExternalCa>({ url: text, caCertPem: text }), { minLength: 1 });

export const clusterSpec: Arbitrary<ClusterSpec> = record<ClusterSpec>({
  ...annotations,
  orchestration: record<ClusterSpec['orchestration']>({ taskHistoryRetentionLimit: amount }),
  raft: record<ClusterSpec['raft']>({
    snapshotInterval: amount,
    keepOldSnapshots: amount,
    logEntriesForSlowFollowers: amount,
    heartbeatTick: amount,
    electionTick: amount,
  }),
  dispatcher: record<ClusterSpec['dispatcher']>({ heartbeatPeriodMs: duration }),
  ca: record<ClusterSpec['ca']>({ nodeCertExpiryMs: duration, forceRotate: amount, externalCas }, [
    'externalCas',
  ]),
  encryption: record<ClusterSpec['encryption']>({ autoLockManagers: fc.boolean() }),
  taskDefaults: record<ClusterSpec['taskDefaults']>({ logDriver }, ['logDriver']),
});

export const networkKeys = list(record<NetworkKey>({ epoch: count, secret: bytes }));

const keyring: Arbitrary<NetworkKeyring> = record<NetworkKeyring>(
  { keys: networkKeys, sending: count, rotatedAt: time, rotationAskedAt: time },
  ['rotationAskedAt'],
);

export const nodeEncryption: Arbitrary<NodeEncryption> = record<NodeEncryption>({
  incarnation: id,
  epoch: count,
});

const holds = fc.constantFrom('files', 'dump');
const backupOutcome = record<BackupOutcome>({ goodAt: time, oldAt: time, error: text, holds }, ['holds']);

const backups = record<ClusterBackups>(
  {
    settings: record<BackupSettings>(
      {
        target: record<BackupTarget>({
          repository: text,
          environment: annotations.labels,
          sshKey: text,
          knownHosts: text,
          caCert: text,
        }),
        passphrase: text,
        schedule: text,
        keep: amount,
        periods: record<Periods>({ hourly: amount, daily: amount, weekly: amount, monthly: amount }),
        isAppendOnly: fc.constant(true),
        maxPauseMs: fc.nat(),
      },
      ['periods', 'isAppendOnly'],
    ),
    series: id,
    isPaused: fc.boolean(),
    dueAt: time,
    outcome: backupOutcome,
    pruneError: text,
    repositoryId: id,
    imageVolumes: fc.array(record<ImageVolume>({ serviceId: id, target: text }), { minLength: 1 }),
    saved: fc.array(record<SavedName>({ name: text, time, mark: id, holds }, ['mark', 'holds']), {
      minLength: 1,
    }),
    seriesAt: time,
    restoredFrom: record<NonNullable<ClusterBackups['restoredFrom']>>({ id, time }),
    check: record<NonNullable<ClusterBackups['check']>>({
      checkedAt: time,
      damage: text,
      corruptFiles: texts,
      damagedBackups: texts,
    }),
    failedRestore: record<NonNullable<ClusterBackups['failedRestore']>>({
      names: texts,
      backup: text,
      error: text,
    }),
  },
  ['repositoryId', 'saved', 'imageVolumes', 'seriesAt', 'restoredFrom', 'check', 'failedRestore'],
);

export const cluster: Arbitrary<Cluster> = record<Cluster>(
  {
    id,
    meta,
    spec: clusterSpec,
    rootCa: record<Cluster['rootCa']>(
      {
        certPem: text,
        keyPem: text,
        digest: text,
        joinTokens: record<Cluster['rootCa']['joinTokens']>({ worker: text, manager: text }),
        rotation: record<RootRotation>({ certPem: text, keyPem: text, crossSignedPem: text }),
      },
      ['rotation'],
    ),
    revoked: list(fc.record({ nodeId: id, expiresAt: time }, { noNullPrototype: true })),
    defaultAddressPool: texts,
    subnetSize: amount,
    dataPathPort: amount,
    unlockKey: fc.string(),
    networkKeys: keyring,
    hasCompactLog: fc.constant(true),
    backups,
    acmeKeys: record<AcmeKeys>({ dns: text, binding: text }, ['dns', 'binding']),
    lostNodes: fc.array(record<LostNode>({ nodeId: id, hostname: text, labels: annotations.labels }), {
      minLength: 1,
    }),
  },
  ['networkKeys', 'hasCompactLog', 'backups', 'acmeKeys', 'lostNodes'],
);

const nodeRole = fc.constantFrom('worker' as const, 'manager' as const);

export const nodeSpec: Arbitrary<NodeSpec> = record<NodeSpec>({
  ...annotations,
  desiredRole: nodeRole,
  membership: fc.constantFrom('pending', 'accepted'),
  availability: fc.constantFrom('active', 'pause', 'drain'),
});

export const nodeDescription: Arbitrary<NodeDescription> = record<NodeDescription>({
  hostname: text,
  platform,
  resources: resourceSet,
  engine: record<NodeDescription['engine']>({
    version: text,
    labels,
    plugins: list(fc.record({ type: text, name: text }, { noNullPrototype: true })),
  }),
  trustRootPem: text,
  networks: texts,
});

const closedPort = record<ClosedPort>({ taskId: id, port: fc.nat(), isLasting: fc.boolean() });

export const nodeProxy = record<NodeProxy>(
  { problem: text, thumbprint: text, closedPorts: fc.array(closedPort, { minLength: 1, maxLength: 2 }) },
  ['closedPorts'],
);

export const node: Arbitrary<Node> = record<Node>(
  {
    id,
    meta,
    spec: nodeSpec,
    proxy: nodeProxy,
    twins: record<NonNullable<Node['twins']>>({ hosts: texts, seenAt: time }),
    drainDeadline: time,
    role: nodeRole,
    description: nodeDescription,
    status: record<Node['status']>(
      {
        state: fc.constantFrom('unknown', 'down', 'ready', 'disconnected'),
        message: text,
        address: text,
        hasLeft: fc.constant(true),
      },
      ['hasLeft'],
    ),
    managerStatus: record<NonNullable<Node['managerStatus']>>(
      {
        raftId: count,
        address: text,
        leader: fc.boolean(),
        reachability: fc.constantFrom('unknown', 'unreachable', 'reachable'),
        unreachableSince: time,
      },
      ['unreachableSince'],
    ),
    overlayIndex: fc.nat(65279),
    vtepAddress: text,
    certificate: record<Node['certificate']>({
      role: nodeRole,
      issuedAt: time,
      expiresAt: time,
      serial: text,
    }),
    encryption: nodeEncryption,
  },
  [
    'description',
    'managerStatus',
    'drainDeadline',
    'proxy',
    'twins',
    'overlayIndex',
    'vtepAddress',
    'encryption',
  ],
);

export const subnet: Arbitrary<Subnet> = record<Subnet>({ subnet: text, gateway: text, range: text }, [
  'range',
]);

export const vni = fc.integer({ min: 4096, max: 2 ** 24 - 1 });

export const network: Arbitrary<Network> = record<Network>(
  { id, meta, spec: networkSpec, vni, subnets: list(subnet), allocationError: text },
  ['vni', 'allocationError'],
);

/** Serves ConfigSpec too. */
export const secretSpec: Arbitrary<SecretSpec> = record<SecretSpec>(
  { ...annotations, data: bytes, templating: record<{ name: string }>({ name: text }) },
  ['templating'],
);

const versionOf = record<{ id: string; number: number }>({ id, number: fc.integer({ min: 2 }) });
export const secret: Arbitrary<Secret> = record<Secret>({ id, meta, spec: secretSpec, versionOf }, [
  'versionOf',
]);
export const config: Arbitrary<Config> = record<Config>({ id, meta, spec: secretSpec, versionOf }, [
  'versionOf',
]);

const moveEnd = record<DataMove['to']>({ nodeId: id, hostname: text });
export const dataMove: Arbitrary<DataMove> = record<DataMove>({
  names: fc.array(text),
  from: moveEnd,
  to: moveEnd,
  phase: fc.constantFrom('copying', 'stopping', 'syncing', 'switching', 'done', 'failed'),
  round: fc.nat(),
  since: fc.maxSafeNat(),
  error: text,
  setAside: fc.array(text),
  untidy: fc.array(id),
});

const moveWork = record<MoveWork>({
  names: fc.array(text),
  from: moveEnd,
  to: moveEnd,
  phase: fc.constantFrom('copying', 'stopping', 'syncing', 'switching'),
  since: fc.maxSafeNat(),
  sealedRound: fc.nat(),
  setAside: fc.array(text),
});

const lastUse = record<NonNullable<Writer['lastUse']>>(
  {
    path: text,
    stack: text,
    image: text,
    imagePaths: fc.array(text),
    settings: text,
    since: time,
    endedAt: time,
  },
  ['endedAt'],
);

export const volume: Arbitrary<Volume> = record<Volume>(
  {
    id,
    meta,
    spec: record<Volume['spec']>({ ...annotations, driver: text }),
    move: dataMove,
    counts: fc.array(record<CopyCount>({ name: id, mark: dataMark, count }), { minLength: 1, maxLength: 2 }),
    copy: record<Copy>(
      {
        nodeId: id,
        hostname: text,
        state: fc.constantFrom('planned', 'home', 'left'),
        storage: fc.constantFrom('local', 'shared', 'none'),
        writers: fc.array(
          record<Writer>({ service: text, slot: fc.nat(), constraints: fc.array(text), lastUse }, [
            'lastUse',
          ]),
        ),
        apart: fc.array(text),
        backup: backupOutcome,
        isDatabase: fc.constant(true),
        mark: dataMark,
        nextMark: dataMark,
        lineage: fc.array(dataMark, { minLength: 1, maxLength: 2 }),
        trouble: fc.constantFrom('missing', 'older', 'other'),
        chosen: text,
        restoredAt: time,
        beganAt: time,
      },
      ['backup', 'mark', 'nextMark', 'chosen', 'lineage', 'trouble', 'restoredAt', 'beganAt', 'isDatabase'],
    ),
  },
  ['copy', 'move', 'counts'],
);

const acmeFailure = record<AcmeFailure>(
  {
    reason: text,
    count: amount,
    retryAt: time,
    isImposed: fc.boolean(),
    settings: text,
    isDnsRefused: fc.boolean(),
  },
  ['isDnsRefused'],
);

const certificate = record<Certificate>(
  {
    id,
    meta,
    brought: record<BroughtCertificate>({
      secretId: id,
      pem: text,
      issuer: text,
      notBefore: amount,
      notAfter: amount,
    }),
    issued: record<IssuedCertificate>(
      {
        directory: text,
        pem: text,
        issuer: text,
        notBefore: amount,
        notAfter: amount,
        renewAt: amount,
      },
      ['renewAt'],
    ),
    order: record<OpenOrder>({ thumbprint: text, url: text, keyPem: text, token: text, dnsProblem: text }, [
      'token',
      'dnsProblem',
    ]),
    failure: acmeFailure,
    isRenewalAsked: fc.boolean(),
    unusedSince: time,
  },
  ['brought', 'issued', 'order', 'failure', 'unusedSince'],
);

const issuers = record<Issuers>(
  {
    id,
    meta,
    localRoot: record<Issuers['localRoot']>({ certPem: text, keyPem: text }),
    account: record<AcmeAccount>(
      {
        directory: text,
        email: text,
        url: text,
        keyPem: text,
        thumbprint: text,
        restedAt: time,
        bindingId: text,
      },
      ['bindingId'],
    ),
    records: fc.array(record<ChallengeRecord>({ host: text, name: text, value: text }), { minLength: 1 }),
    failure: acmeFailure,
  },
  ['account', 'failure', 'records'],
);

export const operationFields = {
  id,
  meta,
  subject: text,
  claims: fc.array(text),
  author: text,
  state: fc.constantFrom('waiting', 'running', 'done', 'failed', 'cancelled'),
  round: fc.nat(),
  cancelledBy: text,
  error: text,
  notes: fc.array(text),
} as const;
const planned = fc.record(
  { action: fc.constantFrom('create', 'update', 'replace'), id: text, spec: serviceSpec },
  { noNullPrototype: true },
);
const few = <T>(item: Arbitrary<T>) => fc.array(item, { maxLength: 1 });
const watched = few(record<WatchedService>({ name: text, isChanged: fc.boolean() }));
const wishFields = {
  removedFirst: texts,
  displacedNetworks: texts,
  networks: few(networkSpec),
  handovers: few(planned),
  services: few(planned),
  watched,
  data: few(record<PlannedData>({ kind: fc.constantFrom('secret', 'config'), id, sourceId: id, labels })),
  removedLast: texts,
  prunedNetworks: texts,
  rollsBackOnFailure: fc.boolean(),
  isRollback: fc.boolean(),
};
export const rolloutWish = record<RolloutWish>(wishFields);
const plan = record<RolloutPlan>({
  ...wishFields,
  servicesBefore: few(serviceSpec),
  networksBefore: few(networkSpec),
});
const stack = record<Stack>({ id, meta, operationId: text, plan, removingAt: time }, ['plan']);
export const releaseOrigin = record<ReleaseOrigin>({
  folder: text,
  repository: text,
  commit: text,
  isModified: fc.boolean(),
});
const release = record<Release>(
  {
    id,
    meta,
    stack: text,
    number: fc.nat(),
    state: fc.constantFrom(...RELEASE_STATES),
    cause: text,
    changes: text,
    author: text,
    origin: releaseOrigin,
    images: texts,
    commits: fc.array(text, { minLength: 1 }),
    operationId: text,
  },
  ['commits'],
);
export const rollout = record<Rollout>({
  stack: text,
  releaseId: text,
  phase: fc.constantFrom('sending', 'watching', 'canary', 'finishing'),
  isUndoing: fc.boolean(),
  cursor: fc.nat(),
  since: time,
  timeoutMs: fc.maxSafeNat(),
  watchedSince: time,
  watched,
  faults: few(
    record<RolloutFault>({
      kind: fc.constantFrom('refused', 'failed', 'late'),
      subject: text,
      text,
      taskId: text,
    }),
  ),
  isUndone: fc.boolean(),
});

const storedOperation = {
  ...operationFields,
  turn: fc.maxSafeNat(),
  failures: fc.nat(),
  untidy: fc.array(id),
};
const operation = fc.oneof(
  record<Operation>({ ...storedOperation, kind: fc.constant('rollout'), rollout }),
  record<Operation>({ ...storedOperation, kind: fc.constant('move'), move: moveWork }),
  record<Operation>({ ...storedOperation, kind: fc.constant('backup'), backup: backupDetails }),
  record<Operation>({ ...storedOperation, kind: fc.constant('restore'), restore: restoreDetails }),
  record<Operation>({ ...storedOperation, kind: fc.constant('mirror'), mirror: mirrorWork }),
);

const alerting = fc.oneof(
  record<Alerting & { kind: 'channel' }>({ id, meta, kind: fc.constant('channel'), channel: alertChannel }),
  record<Alerting & { kind: 'message' }>({ id, meta, kind: fc.constant('message'), message: alertMessage }),
  record<Alerting & { kind: 'watch' }>({ id, meta, kind: fc.constant('watch'), watch: alertWatch }),
);

const access = fc.oneof(
  record<Grant>({
    id,
    meta,
    kind: fc.constant('grant'),
    spec: record<GrantSpec>({
      name: fc.string(),
      role: fc.constantFrom(...ROLES),
      stacks: fc.array(fc.string()),
      sshKeys: fc.array(fc.string()),
      endsAt: fc.nat(),
      createdBy: fc.string(),
    }),
  }),
  record<Access & { kind: 'allowance' }>({
    id,
    meta,
    kind: fc.constant('allowance'),
    allowance: record<Allowance>({ stack: fc.string(), kind: fc.string(), value: fc.string() }),
  }),
);

/** The arbitrary of each table's objects. */
export const objects: { readonly [Table in TableName]: Arbitrary<ModelObjects[Table]> } = {
  cluster,
  node,
  service,
  task,
  network,
  secret,
  config,
  volume,
  certificate,
  issuers,
  alerting,
  operation,
  stack,
  release,
  access,
  mirror,
};
