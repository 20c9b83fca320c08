// Calls every method on the cluster's port as every kind of caller, on a manager that the test started. The test finds the
// methods itself, so a new method without a line here fails it.
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MAX_CALLS_PER_STRANGER } from '../../shared/rpc/limits.ts';
import { methodsOfAllTables } from '../support/method_tables.ts';
import { GRPC_UNIMPLEMENTED, RawClient } from './support/raw_client.ts';
import {
  type Presented,
  presented,
  refusedCertificates,
  type RunningManager,
  runManager,
} from './support/running_manager.ts';

type Member = 'stranger' | 'worker' | 'manager';

/** The intended door of each service: who is let in to which of its calls. `nobody` is not on this port at all. */
const EVERYBODY: readonly Member[] = ['stranger', 'worker', 'manager'];
const NODES: readonly Member[] = ['worker', 'manager'];
const MANAGERS: readonly Member[] = ['manager'];
const NOBODY: readonly Member[] = [];

const DOORS: Readonly<Record<string, Readonly<Record<string, readonly Member[]>>>> = {
  AccessControl: {
    List: MANAGERS,
    AddGrant: MANAGERS,
    RemoveGrant: MANAGERS,
    Allow: MANAGERS,
    Disallow: MANAGERS,
    Judge: MANAGERS,
  },
  AccessFeed: { Watch: NOBODY },
  Alerts: {
    GetStatus: MANAGERS,
    AddChannel: MANAGERS,
    RemoveChannel: MANAGERS,
    TestChannel: MANAGERS,
    Mute: MANAGERS,
    EndOutage: MANAGERS,
  },
  Ca: { GetRootCertificate: EVERYBODY, IssueCertificate: EVERYBODY },
  Backup: {
    Create: NOBODY,
    GetSettings: NOBODY,
    GetStatus: NOBODY,
    Change: NOBODY,
    Plan: NOBODY,
    DescribeData: NOBODY,
    PrepareRestore: NOBODY,
    Begin: NOBODY,
    GetWork: NOBODY,
    Advance: NOBODY,
    Show: NOBODY,
  },
  ChannelAnnouncer: { Announce: MANAGERS },
  Channels: { Open: MANAGERS, Join: NODES },
  Control: Object.fromEntries(
    [
      'GetCluster',
      'UpdateCluster',
      'GetUnlockKey',
      'GetLocalRoot',
      'RenewCertificate',
      'WatchEvents',
      'ListNodes',
      'CountNodes',
      'GetNode',
      'UpdateNode',
      'RemoveNode',
      'DrainNode',
      'RebalanceService',
      'CancelRebalance',
      'PromoteService',
      'ListData',
      'ReleaseData',
      'UseData',
      'MoveData',
      'ListDataMoves',
      'ListMirrors',
      'ChangeMirror',
      'PromoteMirror',
      'CancelDataMove',
      'ListOperations',
      'GetOperation',
      'CancelOperation',
      'ListStacks',
      'GetStack',
      'SubmitRollout',
      'GetRollout',
      'RemoveStack',
      'ListServices',
      'GetService',
      'CreateService',
      'UpdateService',
      'RemoveService',
      'ListTasks',
      'StreamTasks',
      'GetTask',
      'ExplainTask',
      'TryCreateService',
      'TryUpdateService',
      'ListNetworks',
      'GetNetwork',
      'CreateNetwork',
      'RemoveNetwork',
      'RotateNetworkKeys',
      'ListSecrets',
      'GetSecret',
      'CreateSecret',
      'UpdateSecret',
      'RemoveSecret',
      'ListConfigs',
      'GetConfig',
      'CreateConfig',
      'UpdateConfig',
      'RemoveConfig',
    ].map((name) => [name, MANAGERS]),
  ),
  DataCatalog: { LocateData: NODES },
  Dispatcher: { Session: NODES },
  Elections: { Watch: NODES },
  FigureReports: { Report: NODES },
  Figures: { Read: MANAGERS },
  Findings: { List: MANAGERS, Examine: MANAGERS },
  History: { List: MANAGERS, Read: MANAGERS },
  ImageCatalog: { Report: NODES, Review: NODES, Locate: NODES, Find: MANAGERS, ListLone: MANAGERS },
  ImageRelay: { Fetch: NODES },
  Logs: { Subscribe: MANAGERS, Listen: NODES, Publish: NODES },
  Manager: { GetState: MANAGERS },
  Overview: { Watch: NOBODY, ListDomains: NOBODY, ReadHistory: NOBODY },
  ManagerMetrics: { Read: NOBODY },
  RaftMembership: { Join: MANAGERS, Leave: MANAGERS },
  RaftTransport: { Messages: MANAGERS, Snapshot: MANAGERS },
};

/** A call that is let in may stay open for good: that it was not refused within this says enough. */
const PATIENCE_MS = 300;
const REFUSAL_LIMIT_MS = 30_000;
const REFUSED_CERTIFICATE = /^certificate-/;

function doorOf(path: string): readonly Member[] | undefined {
  const [, service, method] = /^\/skein\.v1\.(\w+)\/(\w+)$/.exec(path) ?? [];
  return DOORS[service ?? '']?.[method ?? ''];
}

const methods = await methodsOfAllTables();
let target: RunningManager;
let members: Readonly<Record<Member, Presented>>;
let refused: Readonly<Record<string, Presented>>;

beforeAll(async () => {
  target = await runManager();
  members = {
    stranger: {},
    worker: presented(await target.join('worker')),
    manager: presented(await target.join('manager')),
  };
  refused = await refusedCertificates(target);
});
afterAll(() => target.stop());

/** `path: code` of every method, all on one connection of that caller, as many at once as a stranger's carries. */
async function outcomes(
  caller: Presented,
  headers: Readonly<Record<string, string | Buffer>> = {},
  member?: Member,
): Promise<Readonly<Record<string, string>>> {
  const client = new RawClient(target.port, caller);
  const outcome = async (path: string): Promise<[path: string, code: string]> => {
    const mayStayOpen = member !== undefined && doorOf(path)?.includes(member);
    const patienceMs = mayStayOpen ? PATIENCE_MS : REFUSAL_LIMIT_MS;
    const answer = await client.call(path, new Uint8Array(0), { headers, patienceMs });
    return [path, answer.status === GRPC_UNIMPLEMENTED && answer.code === '' ? 'not-served' : answer.code];
  };
  const found: [path: string, code: string][] = [];
  try {
    await once(client.session, 'remoteSettings');
    while (found.length < methods.length) {
      const next = methods.slice(found.length, found.length + MAX_CALLS_PER_STRANGER);
      found.push(...(await Promise.all(next.map(({ path }) => outcome(path)))));
    }
    return Object.fromEntries(found);
  } finally {
    client.close();
  }
}

/** What the table says about that caller: refused, not served, or anything else. */
function expected(member: Member, refusal: string): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    methods.map(({ path }) => {
      const door = doorOf(path) ?? [];
      const letIn = expect.not.stringMatching(
        /^(caller-not-allowed|forward-untrusted|certificate-.*|not-served)$/,
      );
      return [path, door.length === 0 ? 'not-served' : door.includes(member) ? letIn : refusal];
    }),
  );
}

describe('the table', () => {
  it('has a line for every method of every service, and no other', () => {
    const lines = Object.entries(DOORS).flatMap(([service, door]) =>
      Object.keys(door).map((method) => `/skein.v1.${service}/${method}`),
    );
    expect(methods.map(({ path }) => path).sort()).toEqual(lines.sort());
  });
});

describe('every method', () => {
  it.each(['stranger', 'worker', 'manager'] as const)('as a %s', async (member) => {
    expect(await outcomes(members[member], {}, member)).toEqual(expected(member, 'caller-not-allowed'));
  });

  it.each([
    'a self-signed certificate',
    "another cluster's manager",
    "another root's manager of the same cluster id",
    'a manager of another cluster below the same root',
    'an expired manager',
    'a manager of tomorrow',
    "a removed worker's certificate",
    "a removed manager's certificate",
  ])('with %s', async (kind) => {
    const seen = await outcomes(refused[kind] ?? {});
    const codes = Object.entries(seen).map(([path, code]) => [
      path,
      doorOf(path)?.length === 0 ? code === 'not-served' : REFUSED_CERTIFICATE.test(code),
    ]);
    expect(codes.filter(([, isRefused]) => isRefused !== true)).toEqual([]);
    expect(codes).toHaveLength(methods.length);
  });

  it('is tried with every kind of certificate', () => {
    expect(Object.keys(refused)).toHaveLength(8);
  });

  it.each(['stranger', 'worker'] as const)('as a %s who claims to pass a call on', async (member) => {
    const claims = [
      { kind: 'local' },
      {
        kind: 'node',
        nodeId: target.own.nodeId,
        role: 'manager',
        clusterId: target.own.clusterId,
        address: '',
      },
    ];
    for (const claim of claims) {
      const headers = { 'skein-forwarded-peer-bin': Buffer.from(JSON.stringify(claim)) };
      const seen = new Set(Object.values(await outcomes(members[member], headers)));
      expect([...seen].sort()).toEqual(['forward-untrusted', 'not-served']);
    }
  });

  it("is refused to a worker that claims a manager's connection", async () => {
    const manager = new RawClient(target.port, members.manager);
    try {
      await manager.call('/skein.v1.Manager/GetState');
      const { localPort } = manager.session.socket ?? {};
      const headers = { 'skein-connection': `127.0.0.1|${localPort}|127.0.0.1|${target.port}` };
      expect(await outcomes(members.worker, headers, 'worker')).toEqual(
        expected('worker', 'caller-not-allowed'),
      );
    } finally {
      manager.close();
    }
  });
});
