// Every request, answer and stream message of the protocols comes back from its bytes as it went in.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { asideDisk, listedMirror, mirrorFacts } from '../../test/support/arbitraries/mirrors.ts';
import * as model from '../../test/support/arbitraries/objects.ts';
import * as protocol from '../../test/support/arbitraries/protocols.ts';
import { listedTask } from '../../test/support/arbitraries/siblings.ts';
import * as values from '../../test/support/arbitraries/values.ts';
import { caMethods } from './methods/ca.ts';
import { controlMethods } from './methods/control.ts';
import { dispatcherMethods } from './methods/dispatcher.ts';
import { logMethods } from './methods/logs.ts';
import { managerMethods } from './methods/manager.ts';
import { raftMembershipMethods } from './methods/raft_membership.ts';
import { rebalance } from '../../test/support/arbitraries/jobs.ts';

const plain = { noNullPrototype: true } as const;
const some = values.text.filter((value) => value !== '');
const record = <T>(fields: { [K in keyof T]: fc.Arbitrary<T[K]> }) => fc.record(fields, plain);
const list = <T>(element: fc.Arbitrary<T>) => fc.array(element, { maxLength: 3 });
const nothing = fc.constant({});

const reference = record({ ref: values.text });
const update = { ref: values.text, version: values.count };
const listRequest = record({ filters: protocol.filters });
const serviceAnswer = record({ service: model.service, warnings: values.texts });
const verdict = record({
  nodeId: values.id,
  hostname: values.text,
  verdict: fc.constantFrom('chosen', 'possible', 'refused'),
  reasons: values.texts,
});
const progress = record({ bytes: values.count, totalBytes: values.count, elapsedMs: values.count });
const dataMoves = record({
  moves: list(
    record({ id: values.id, move: model.dataMove, progress, starting: values.texts, waitsFor: values.text }),
  ),
  notes: values.texts,
});
const mirrorAnswer = record({ operationId: values.text, notes: values.texts });
const operationView = record({
  ...model.operationFields,
  kind: fc.constantFrom('move'),
  phase: values.text,
  waitsFor: values.text,
  parts: list(
    record({
      name: values.text,
      state: fc.constantFrom('busy', 'done', 'failed', 'blocked'),
      text: values.text,
    }),
  ),
  revision: values.text,
});
const stackView = record({
  name: values.text,
  operationId: values.text,
  isBusy: fc.boolean(),
  isBehind: fc.boolean(),
  releases: list(model.objects.release),
});
const newRelease = record({
  cause: values.text,
  changes: values.text,
  origin: model.releaseOrigin,
  images: values.texts,
  specs: values.bytes,
  foundSpecs: values.bytes,
  after: fc.nat(),
  dropped: values.texts,
});
const submission = {
  stack: values.text,
  author: values.text,
  wish: model.rolloutWish,
  timeoutMs: values.count,
  commits: values.texts,
};
const copyFields = {
  name: values.text,
  nodeId: values.id,
  hostname: values.text,
  state: fc.constantFrom('home', 'planned', 'left', 'shared', 'copy', 'mirror'),
  absence: values.text,
  users: values.texts,
  replicas: values.texts,
  apart: values.texts,
};
const dataCopy = fc.oneof(
  record(copyFields),
  record({ ...copyFields, mirror: mirrorFacts, unmetLabel: values.text }),
  record({ ...copyFields, abandonment: record({ text: values.text, isDatabase: fc.boolean() }) }),
);
const dryRun = record({
  spec: model.serviceSpec,
  warnings: values.texts,
  nodes: list(
    record({
      nodeId: values.id,
      hostname: values.text,
      before: fc.nat(),
      stopped: fc.nat(),
      started: fc.nat(),
    }),
  ),
  waiting: fc.nat(),
  obstacle: values.text,
  refusals: list(verdict),
  omittedRefusals: fc.nat(),
  notes: values.texts,
});
const role = fc.constantFrom('worker', 'manager');

interface Method {
  readonly encodeRequest: (request: never) => Buffer;
  readonly decodeRequest: (bytes: Buffer) => unknown;
  readonly encodeResponse: (response: never) => Buffer;
  readonly decodeResponse: (bytes: Buffer) => unknown;
}

type Case = readonly [request: fc.Arbitrary<unknown>, response: fc.Arbitrary<unknown>];

/** One case for every method: an entry of the table without one does not compile. */
type Cases<Table> = { readonly [Name in keyof Table]: Case };

const ca: Cases<typeof caMethods> = {
  getRootCertificate: [nothing, record({ certPem: some })],
  issueCertificate: [
    record({
      csrPem: some,
      token: values.text,
      availability: fc.constantFrom('active', 'pause', 'drain'),
    }),
    record({ nodeId: values.id, role, certificateChainPem: some, rootCertPem: some }),
  ],
};

const done = fc.constant(undefined);

const control: Cases<typeof controlMethods> = {
  getCluster: [nothing, model.cluster],
  updateCluster: [
    record({
      version: values.count,
      spec: model.clusterSpec,
      rotateWorkerToken: fc.boolean(),
      rotateManagerToken: fc.boolean(),
      rotateUnlockKey: fc.boolean(),
      signingCa: record({ certPem: values.text, keyPem: values.text }),
      acmeKeys: record({ dns: values.text, binding: values.text }),
    }),
    model.cluster,
  ],
  rotateNetworkKeys: [nothing, done],
  getLocalRoot: [nothing, record({ certPem: values.text })],
  renewCertificate: [reference, done],
  getUnlockKey: [nothing, record({ unlockKey: values.text })],
  listNodes: [record({ filters: protocol.filters, after: values.text, limit: fc.nat() }), list(model.node)],
  countNodes: [nothing, record({ nodes: fc.nat(), managers: fc.nat(), reachableManagers: fc.nat() })],
  getNode: [reference, model.node],
  updateNode: [record({ ...update, spec: model.nodeSpec }), model.node],
  removeNode: [record({ ref: values.text, force: fc.boolean() }), done],
  listServices: [record({ filters: protocol.filters, status: fc.boolean() }), list(protocol.listedService)],
  getService: [record({ ref: values.text, insertDefaults: fc.boolean() }), model.service],
  createService: [record({ spec: model.serviceSpec }), serviceAnswer],
  updateService: [
    record({ ...update, spec: model.serviceSpec, rollback: fc.constantFrom('none', 'previous') }),
    serviceAnswer,
  ],
  drainNode: [record({ ref: values.text, withinMs: values.duration }), model.node],
  rebalanceService: [record({ ref: values.text, dryRun: fc.boolean() }), rebalance],
  promoteService: [reference, done],
  cancelRebalance: [reference, done],
  removeService: [reference, done],
  listData: [
    record({ node: values.text }),
    fc.oneof(
      record({ copies: list(dataCopy), omitted: fc.nat() }),
      record({ copies: list(dataCopy), omitted: fc.nat(), setAside: asideDisk.map((one) => [one]) }),
    ),
  ],
  moveData: [
    fc.record(
      { name: values.text, from: values.text, to: values.text, drainMs: fc.nat(), author: values.text },
      { ...plain, requiredKeys: ['name', 'from', 'to'] },
    ),
    dataMoves,
  ],
  listDataMoves: [nothing, dataMoves],
  cancelDataMove: [record({ ref: values.text, author: values.text }), done],
  listMirrors: [nothing, list(listedMirror)],
  changeMirror: [
    record({
      name: values.text,
      from: values.text,
      sizeBytes: fc.maxSafeNat(),
      node: values.text,
      isEnd: fc.boolean(),
      isForced: fc.boolean(),
      author: values.text,
    }),
    mirrorAnswer,
  ],
  promoteMirror: [record({ name: values.text, node: values.text, dryRun: fc.boolean() }), mirrorAnswer],
  listOperations: [nothing, list(operationView)],
  getOperation: [record({ ref: values.text, after: values.text }), operationView],
  cancelOperation: [record({ ref: values.text, author: values.text }), done],
  listStacks: [nothing, list(stackView)],
  getStack: [
    record({
      name: values.text,
      isAwaited: fc.boolean(),
      place: values.text,
      waitedMs: fc.nat(),
      isLeaving: fc.boolean(),
    }),
    stackView,
  ],
  submitRollout: [
    fc.oneof(record(submission), record({ ...submission, release: newRelease })),
    record({ operationId: values.id, release: fc.nat() }),
  ],
  getRollout: [reference, model.rollout],
  removeStack: [record({ name: values.text, author: values.text, isUnderWay: fc.boolean() }), done],
  useData: [
    record({ names: values.texts, node: values.text, dryRun: fc.boolean() }),
    record({ notes: values.texts }),
  ],
  releaseData: [
    record({ names: values.texts, node: values.text, dryRun: fc.boolean() }),
    record({ notes: values.texts }),
  ],
  listTasks: [record({ filters: protocol.filters, most: fc.integer({ min: 1 }) }), list(model.task)],
  streamTasks: [
    fc.oneof(listRequest, record({ filters: protocol.filters, takesFamilies: fc.constant(true) })),
    list(listedTask),
  ],
  tryCreateService: [record({ spec: model.serviceSpec }), dryRun],
  tryUpdateService: [record({ ...update, spec: model.serviceSpec, rollback: fc.constant('none') }), dryRun],
  getTask: [reference, model.task],
  explainTask: [
    reference,
    record({
      taskId: values.id,
      state: fc.constantFrom('waiting', 'placed', 'ended'),
      summary: values.text,
      nodes: list(verdict),
      omittedNodes: fc.nat(),
    }),
  ],
  listNetworks: [listRequest, list(model.network)],
  getNetwork: [reference, model.network],
  createNetwork: [record({ spec: model.networkSpec }), model.network],
  removeNetwork: [reference, done],
  listSecrets: [listRequest, list(model.secret)],
  getSecret: [reference, model.secret],
  createSecret: [record({ spec: model.secretSpec }), model.secret],
  updateSecret: [record({ ...update, spec: model.secretSpec }), model.secret],
  removeSecret: [reference, done],
  listConfigs: [listRequest, list(model.config)],
  getConfig: [reference, model.config],
  createConfig: [record({ spec: model.secretSpec }), model.config],
  updateConfig: [record({ ...update, spec: model.secretSpec }), model.config],
  removeConfig: [reference, done],
  watchEvents: [nothing, protocol.clusterEvent],
};

const dispatcher: Cases<typeof dispatcherMethods> = {
  session: [protocol.agentMessage, protocol.dispatcherMessage],
};

const logs: Cases<typeof logMethods> = {
  subscribe: [protocol.subscribeRequest, protocol.logMessage],
  listen: [nothing, protocol.logSubscription],
  publish: [protocol.logPublish, done],
};

const manager: Cases<typeof managerMethods> = {
  getState: [
    nothing,
    record({
      nodeId: values.id,
      leader: fc.boolean(),
      leaderNodeId: values.text,
      leaderAddress: values.text,
      managers: values.count,
      hasQuorum: fc.boolean(),
      joinAttempt: values.text,
    }),
  ],
};

const membership: Cases<typeof raftMembershipMethods> = {
  join: [
    record({
      address: some,
      attempt: values.text,
      readsCompactLog: fc.boolean(),
      keepsHomes: fc.boolean(),
      keepsMarks: fc.boolean(),
    }),
    record({
      raftId: values.count,
      members: list(
        record({ raftId: values.count, nodeId: values.id, address: values.text, learner: fc.boolean() }),
      ),
    }),
  ],
  leave: [record({ nodeId: values.id }), done],
};

function checkRoundTrips(
  table: Readonly<Record<string, Method>>,
  cases: Readonly<Record<string, Case>>,
): void {
  it.each(Object.entries(cases))('%s', async (name, [request, response]) => {
    const method = table[name];
    await fc.assert(
      fc.property(request, response, (asked, answered) => {
        expect(method?.decodeRequest(method.encodeRequest(asked as never))).toStrictEqual(asked);
        expect(method?.decodeResponse(method.encodeResponse(answered as never))).toStrictEqual(answered);
      }),
      { seed: 1, numRuns: 40 },
    );
  });
}

const untyped = (table: object) => table as Readonly<Record<string, Method>>;

describe('ca', () => checkRoundTrips(untyped(caMethods), ca));
describe('control', () => checkRoundTrips(untyped(controlMethods), control));
describe('dispatcher', () => checkRoundTrips(untyped(dispatcherMethods), dispatcher));
describe('logs', () => checkRoundTrips(untyped(logMethods), logs));
describe('manager', () => checkRoundTrips(untyped(managerMethods), manager));
describe('raft membership', () => checkRoundTrips(untyped(raftMembershipMethods), membership));
