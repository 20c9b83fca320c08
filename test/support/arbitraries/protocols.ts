// fast-check arbitraries for the messages of the cluster protocols, beside those of the model's objects.
import * as fc from 'fast-check';
import type {
  AgentMessage,
  AssignmentChange,
  AssignmentItem,
  DispatcherMessage,
} from '../../../shared/protocol/dispatcher.ts';
import type {
  LogMessage,
  LogOptions,
  LogPublish,
  LogSelector,
  LogSubscription,
} from '../../../shared/protocol/logs.ts';
import type { ClusterEvent, Filters, ListedService } from '../../../shared/protocol/control.ts';
import { CLAIM_REFUSALS, isRefusalCode } from '../../../shared/model/networks/address_claim.ts';
import {
  addressClaim,
  config,
  dataMark,
  nodeDescription,
  nodeEncryption,
  nodeProxy,
  secret,
  service,
  task,
  taskStatus,
} from './objects.ts';
import { networkView } from './views.ts';
import { amount, bytes, count, duration, id, key, labels, text, texts, time } from './values.ts';

const plain = { noNullPrototype: true } as const;
const ids = fc.array(id, { maxLength: 3 });

function list<T>(element: fc.Arbitrary<T>): fc.Arbitrary<T[]> {
  return fc.array(element, { maxLength: 2 });
}

function kind<K extends string>(name: K): fc.Arbitrary<K> {
  return fc.constant(name);
}

const nodeVolumes = list(
  fc.record(
    {
      name: id,
      createdAt: time,
      usedAt: time,
      isDatabase: fc.boolean(),
      hasFiles: fc.boolean(),
      optionsDigest: id,
      server: fc.string(),
      unlisted: fc.record({ taskId: id, target: id }, plain),
    },
    { ...plain, requiredKeys: ['name', 'createdAt', 'usedAt'] },
  ),
);

const nodeMarks = list(
  fc.record(
    {
      name: id,
      mark: dataMark,
      state: fc.constantFrom('current', 'left', 'removed', 'missing', 'other'),
      count: fc.nat(),
    },
    { ...plain, requiredKeys: ['name', 'mark', 'state'] },
  ),
);
const markOrders = list(
  fc.record(
    {
      action: fc.constantFrom('stamp', 'leave', 'expect', 'raise'),
      name: id,
      mark: dataMark,
      count: fc.nat(),
      chosen: id,
    },
    { ...plain, requiredKeys: ['action', 'name', 'mark'] },
  ),
);

export const agentMessage: fc.Arbitrary<AgentMessage> = fc.oneof(
  fc.record(
    {
      kind: kind('register'),
      description: nodeDescription,
      vtepAddress: text,
      address: text,
      takesRevisions: fc.boolean(),
      takesRareAnswers: fc.constant(true),
      heldViews: fc.array(fc.record({ networkId: id, digest: text }, plain), { minLength: 1, maxLength: 3 }),
      volumes: nodeVolumes,
    },
    { ...plain, requiredKeys: ['kind', 'description', 'vtepAddress', 'address', 'takesRevisions'] },
  ),
  fc.record({ kind: kind('volumes'), volumes: nodeVolumes, removed: ids }, plain),
  fc.record({ kind: kind('volumes'), volumes: nodeVolumes, removed: ids, marks: nodeMarks }, plain),
  fc.record({ kind: kind('heartbeat') }, plain),
  fc.record(
    {
      kind: kind('path'),
      finding: fc.record(
        { path: text, exists: fc.boolean(), dataId: text, isEmptyFolder: fc.constant(true as const) },
        { ...plain, requiredKeys: ['path', 'exists', 'dataId'] },
      ),
    },
    plain,
  ),
  fc.record({ kind: kind('released'), taskIds: ids }, plain),
  fc.record(
    {
      kind: kind('proxy'),
      proxy: nodeProxy,
      tokens: fc.array(text, { minLength: 1 }),
    },
    { ...plain, requiredKeys: ['kind'] },
  ),
  fc.record({ kind: kind('describe'), description: nodeDescription }, plain),
  fc.record(
    {
      kind: kind('status'),
      sequence: count,
      updates: list(fc.record({ taskId: id, status: taskStatus }, plain)),
    },
    plain,
  ),
  fc.record(
    { kind: kind('views-applied'), views: list(fc.record({ networkId: id, version: count }, plain)) },
    plain,
  ),
  fc.record({ kind: kind('resync') }, plain),
  fc.record({ kind: kind('encryption'), encryption: nodeEncryption }, plain),
  fc.record({ kind: kind('farewell') }, plain),
  fc.record(
    {
      kind: kind('address-claims'),
      complete: fc.boolean(),
      claims: list(addressClaim),
      released: ids,
    },
    plain,
  ),
);

const routeGroup = fc.record(
  {
    names: list(fc.record({ host: text, path: text }, plain)),
    port: fc.nat(),
    replicas: list(fc.record({ taskId: id, address: text, port: fc.nat() }, plain)),
  },
  plain,
);

const entry = fc.oneof(
  fc.record({ kind: kind('certificate'), id, host: text, pem: text }, plain),
  fc.record(
    { kind: kind('account'), id, thumbprint: text, tokens: fc.array(text) },
    { ...plain, requiredKeys: ['kind', 'id', 'thumbprint'] },
  ),
  fc.record(
    {
      kind: kind('service'),
      id,
      name: text,
      groups: list(routeGroup),
      networkIds: ids,
      leaving: list(fc.record({ taskId: id, waitMs: fc.nat() }, plain)),
    },
    plain,
  ),
);

const item: fc.Arbitrary<AssignmentItem> = fc.oneof(
  fc.record(
    { kind: kind('task'), task, isUrgent: fc.constant(true), isRouted: fc.constant(true) },
    { ...plain, requiredKeys: ['kind', 'task'] },
  ),
  fc.record({ kind: kind('secret'), secret }, plain),
  fc.record({ kind: kind('config'), config }, plain),
  fc.record({ kind: kind('entry'), entry }, plain),
  fc.record({ kind: kind('view'), view: networkView }, plain),
);

const change: fc.Arbitrary<AssignmentChange> = fc.oneof(
  fc.record({ action: kind('update'), item }, plain),
  fc.record(
    {
      action: kind('revise'),
      revision: fc.record(
        { base: count, view: networkView, goneNodes: ids, goneServices: ids, goneEndpoints: ids },
        plain,
      ),
    },
    plain,
  ),
  fc.record(
    { action: kind('remove'), kind: fc.constantFrom('task', 'secret', 'config', 'view', 'entry'), id },
    plain,
  ),
);

export const dispatcherMessage: fc.Arbitrary<DispatcherMessage> = fc.oneof(
  fc.record(
    {
      kind: kind('registered'),
      sessionId: id,
      heartbeatPeriodMs: duration,
      takesVolumes: fc.boolean(),
    },
    plain,
  ),
  fc.record(
    { kind: kind('heartbeat'), heartbeatPeriodMs: duration, unanswered: fc.integer({ min: 1, max: 9 }) },
    { ...plain, requiredKeys: ['kind', 'heartbeatPeriodMs'] },
  ),
  fc.record(
    {
      kind: kind('session'),
      managers: list(fc.record({ nodeId: id, address: text }, plain)),
      desiredRole: fc.constantFrom('worker', 'manager'),
      availability: fc.constantFrom('active', 'pause', 'drain'),
      overlayIndex: fc.nat(65279),
      dataPathPort: fc.nat(65535),
      rootCertPem: text,
      logRetention: fc.record({ maxAgeMs: count, maxBytes: count }, plain),
    },
    plain,
  ),
  fc.record(
    {
      kind: kind('assignments'),
      mode: fc.constantFrom('full', 'increment'),
      base: count,
      sequence: count,
      changes: list(change),
      more: fc.boolean(),
    },
    plain,
  ),
  fc.record({ kind: kind('drained'), taskIds: ids }, plain),
  fc.record({ kind: kind('mark-data'), orders: markOrders }, plain),
  fc.record({ kind: kind('find-path'), path: text }, plain),
  fc.record({ kind: kind('status-ack'), sequence: count }, plain),
  fc.record(
    {
      kind: kind('claims-refused'),
      refusals: list(
        fc.record(
          {
            claimId: id,
            code: fc.constantFrom(...Object.keys(CLAIM_REFUSALS).filter(isRefusalCode)),
            message: text,
          },
          plain,
        ),
      ),
    },
    plain,
  ),
);

const selector: fc.Arbitrary<LogSelector> = fc.record({ serviceIds: ids, taskIds: ids, nodeIds: ids }, plain);

const options: fc.Arbitrary<LogOptions> = fc.record(
  {
    follow: fc.boolean(),
    stdout: fc.boolean(),
    stderr: fc.boolean(),
    tail: amount,
    since: time,
    until: time,
  },
  plain,
);

export const subscribeRequest = fc.record({ selector, options }, plain);

export const logMessage: fc.Arbitrary<LogMessage> = fc.record(
  {
    nodeId: id,
    serviceId: id,
    taskId: id,
    timestamp: count,
    nanos: fc.nat(999_999),
    stream: fc.constantFrom('stdout', 'stderr'),
    data: bytes,
  },
  plain,
);

export const logSubscription: fc.Arbitrary<LogSubscription> = fc.oneof(
  fc.record({ action: kind('open'), id, selector, options }, plain),
  fc.record({ action: kind('close'), id }, plain),
);

export const logPublish: fc.Arbitrary<LogPublish> = fc.oneof(
  fc.record({ kind: kind('open'), subscriptionId: id }, plain),
  fc.record({ kind: kind('messages'), messages: list(logMessage) }, plain),
  fc.record({ kind: kind('done'), error: text }, plain),
);

export const filters: fc.Arbitrary<Filters> = fc.dictionary(key, texts, { maxKeys: 3, ...plain });

export const listedService = fc.record(
  {
    service,
    status: fc.record({ runningTasks: count, desiredTasks: count, completedTasks: count }, plain),
  },
  { requiredKeys: ['service'], ...plain },
) as fc.Arbitrary<ListedService>;

export const clusterEvent: fc.Arbitrary<ClusterEvent> = fc.record(
  {
    type: fc.constantFrom('node', 'service', 'network', 'secret', 'config'),
    action: fc.constantFrom('create', 'update', 'remove'),
    actor: fc.record({ id, attributes: labels }, plain),
    time,
    index: count,
  },
  plain,
);
