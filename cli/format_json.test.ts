// Every command that prints data has --format json, and then prints JSON and nothing else. Commands without the flag are
// listed here with the reason.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ROOT } from './tree.ts';
import { type Answers, FakeDaemon, skein } from './test/fake_daemon.ts';
import { node, service, task } from './test/objects.ts';
import { type Group, isGroup, type Leaf } from './tree_entry.ts';

const ID = 'an id or name a line: for programs as it is';
const NOTHING = 'says that it was done, or nothing';
const FRAMES = 'shows progress until it converges, then the id';

const WITHOUT: Readonly<Record<string, string>> = {
  'port-forward': 'runs until it is ended',
  ui: 'runs until it is ended',
  'system dial-stdio': 'carries the API itself',
  login: 'says that it worked',
  logout: 'says that it worked',
  completion: 'writes a script for the shell',
  commit: ID,
  'access add': 'says how to connect',
  'access allow': ID,
  'access disallow': ID,
  'access rm': ID,
  'alert add': 'says that it worked',
  'alert mute': 'says that it worked',
  'alert rm': ID,
  'alert test': 'says that it worked',
  'alert unmute': 'says that it worked',
  'backup forget': 'says that it worked',
  'backup off': 'says that it worked',
  'backup restore': 'says in words what it restores: volume ls --cluster has the data',
  'backup resume': 'says that it worked',
  'backup set': 'says that it worked',
  'volume restore': 'says in words what it restores: volume ls --cluster has the data',
  cp: 'copies files',
  diff: 'a change a line, as docker',
  export: 'writes an archive',
  'context create': ID,
  'context rm': ID,
  'context show': ID,
  'context use': ID,
  'config create': ID,
  'config rm': ID,
  'config update': FRAMES,
  'container attach': 'the output of the container',
  'container exec': 'the output of the command',
  'container kill': ID,
  'container logs': 'the output of the container',
  'container pause': ID,
  'container port': 'an address a line, as docker',
  'container commit': ID,
  'container cp': 'copies files',
  'container diff': 'a change a line, as docker',
  'container export': 'writes an archive',
  'container rename': NOTHING,
  'container restart': ID,
  'container rm': ID,
  'container start': ID,
  'container stop': ID,
  'container top': 'the columns that ps is asked for',
  'container unpause': ID,
  'container update': ID,
  'container wait': 'an exit code a line',
  attach: 'the output of the container',
  exec: 'the output of the command',
  kill: ID,
  logs: 'the output of the container',
  pause: ID,
  port: 'an address a line, as docker',
  rename: NOTHING,
  restart: ID,
  rm: ID,
  start: ID,
  stop: ID,
  unpause: ID,
  update: ID,
  wait: 'an exit code a line',
  'container create': ID,
  'container run': 'the output of the container',
  build: 'prints the output of its steps',
  'builder build': 'prints the output of its steps',
  'image build': 'prints the output of its steps',
  'image import': ID,
  'image load': NOTHING,
  'image pull': 'shows progress, then the name',
  'image push': 'shows progress',
  'image rm': 'untagged and deleted names a line, as docker',
  'image save': 'writes an archive',
  'image tag': NOTHING,
  'domain ca': 'writes PEM',
  'domain renew': ID,
  'network connect': NOTHING,
  'network create': ID,
  'network disconnect': NOTHING,
  'network rm': ID,
  'network rotate-keys': NOTHING,
  'node demote': NOTHING,
  'node drain': 'shows progress',
  'node promote': NOTHING,
  'node rm': ID,
  'node update': ID,
  'operation cancel': 'says how it ended: operation inspect has the data',
  'operation follow': 'shows progress: operation inspect has the data',
  'secret create': ID,
  'secret rm': ID,
  'secret update': FRAMES,
  'service create': FRAMES,
  'service rm': ID,
  'service rollback': FRAMES,
  'service promote': FRAMES,
  'service abort': FRAMES,
  'service run': FRAMES,
  'service scale': FRAMES,
  'service update': FRAMES,
  'stack exec': 'the output of the command',
  'stack restart': 'shows progress',
  'stack rm': 'shows progress',
  'stack run': 'the output of the command',
  'stack start': 'shows progress',
  'stack stop': 'shows progress',
  'swarm backup': 'writes a file',
  'swarm init': 'says in words how others join: join-token and unlock-key have the data',
  'swarm join': NOTHING,
  'swarm leave': NOTHING,
  'swarm restore': NOTHING,
  'swarm unlock': NOTHING,
  'swarm update': 'says that it was done; with --autolock the key, which unlock-key has as data',
  'volume create': ID,
  'volume mirror': 'shows progress: volume ls --cluster has the data',
  'volume move': 'shows progress: volume moves has the data',
  'volume promote': 'says in words what happens next: volume ls --cluster has the data',
  'volume use': 'says in words what happens next: volume ls --cluster has the data',
  'volume release': 'says in words what happens next: volume ls --cluster has the data',
  'volume rm': ID,
  create: ID,
  import: ID,
  load: NOTHING,
  pull: 'shows progress, then the name',
  push: 'shows progress',
  rmi: 'untagged and deleted names a line, as docker',
  run: 'the output of the container',
  save: 'writes an archive',
  tag: NOTHING,
};

/** It asks no daemon but servers by ssh, so test/install/cluster_up.test.ts reads its JSON. */
const BY_SSH = 'cluster up';
/** They need a cluster, or lines of requests. Their own tests read their JSON. */
const TESTED_ELSEWHERE = ['stack deploy', 'stack rollback', 'service logs', 'stack logs'];

const TOKEN = 'SWMTKN-1-worker';
const UNLOCK_KEY = 'SWMKEY-1-key';
const run = { Iteration: 1, Cause: 'request', State: 'running', StartedAt: '2026-01-01T00:00:00Z' };
const web = { ...service('web'), JobStatus: { Runs: [run] } };
const data = {
  ID: 'd1',
  CreatedAt: web.CreatedAt,
  UpdatedAt: web.UpdatedAt,
  Spec: { Name: 'd', Labels: { 'skein.stack.release': '1' } },
};
const network = { Id: 'n1', Name: 'net', Driver: 'overlay', Scope: 'swarm', Labels: {}, Options: {} };
const volume = { Name: 'data', Driver: 'local', Scope: 'local', Mountpoint: '/v', Labels: {}, Options: {} };
const image = { Id: 'sha256:1', RepoTags: ['a:1'], RepoDigests: [], Created: 1, Size: 2, Containers: -1 };
const report = { NetworkID: 'n1', Name: 'net', Version: 1, Differences: ['one'] };
const step = { Id: 'sha256:1', Created: 1, CreatedBy: 'sh', Size: 2, Comment: '', Tags: null };

const container = {
  Id: 'c1',
  Names: ['/x'],
  Image: 'a:1',
  Command: 'sh',
  Created: 1,
  State: 'running',
  Status: 'Up',
};
const cpu = { cpu_usage: { total_usage: 1 } };
const stats = { id: 'c1', name: '/x', cpu_stats: cpu, precpu_stats: cpu, memory_stats: {} };

const ANSWERS: Answers = {
  'GET /swarm': {
    json: {
      ID: 'c',
      Version: { Index: 3 },
      Spec: {},
      JoinTokens: { Worker: TOKEN, Manager: 'SWMTKN-1-manager' },
      TLSInfo: { TrustRoot: 'PEM\n' },
    },
  },
  'GET /swarm/unlockkey': { json: { UnlockKey: UNLOCK_KEY } },
  'POST /swarm/update': {},
  'GET /info': {
    json: { Swarm: { NodeID: 'self', RemoteManagers: [{ NodeID: 'self', Addr: '10.0.0.1:2377' }] } },
  },
  'GET /skein/backups': { json: { Data: [] } },
  'POST /skein/backups/now': { bytes: '{"Result":{"ID":"b1"}}\n' },
  'POST /skein/backups/list': { json: { Result: [{ ID: 'b1', ClusterID: 'c', Time: 1, Data: [] }] } },
  'GET /version': { json: { Version: '1' } },
  'GET /events': { bytes: '{"Type":"node","Action":"update","Actor":{"ID":"n"}}\n' },
  'GET /nodes': { json: [node('h1')] },
  'GET /nodes/x': { json: node('x') },
  [`GET /nodes/${node('h1').ID}`]: { json: node('h1') },
  'GET /services': { json: [web] },
  'GET /services/x': { json: web },
  [`GET /services/${web.ID}`]: { json: web },
  'GET /tasks': { json: [task(web, 1, 'running')] },
  'GET /tasks/x': { json: task(web, 1, 'running') },
  'GET /skein/domains': { json: { Domains: [{ Name: 'a.test' }], Nodes: [], Faults: [] } },
  'GET /skein/operations': { json: [{ ID: 'o1', Subject: 'data to h2', State: 'running' }] },
  'GET /skein/operations/x': { json: { ID: 'o1' } },
  'GET /skein/figures': { json: { Nodes: [], Tasks: [] } },
  'GET /networks': { json: [network] },
  'GET /networks/x': { json: network },
  'GET /system/df': { json: { LayersSize: 2, Images: [image], Containers: [], Volumes: [volume] } },
  'POST /build/prune': { json: { CachesDeleted: ['sha256:1'], SpaceReclaimed: 2 } },
  'POST /images/prune': { json: { ImagesDeleted: [{ Deleted: 'sha256:1' }], SpaceReclaimed: 2 } },
  'GET /skein/volumes/moves': {
    json: { Moves: [{ Names: ['data'], From: 'h1', To: 'h2', Phase: 'stopping' }] },
  },
  'GET /volumes': { json: { Volumes: [volume], Warnings: [] } },
  'GET /volumes/x': { json: volume },
  'POST /volumes/prune': { json: { VolumesDeleted: ['data'], SpaceReclaimed: 2 } },
  'POST /networks/prune': { json: { NetworksDeleted: ['net'] } },
  'POST /skein/network/check': { json: [report] },
  'GET /skein/access': { json: { Grants: [], Allowances: [] } },
  'GET /skein/audit': { json: { Lines: [{ Who: 'ci' }], Warnings: [] } },
  'GET /skein/alerts': { json: { Channels: [], Alerts: [], Mutes: [] } },
  'POST /skein/doctor': { json: { Findings: [] } },
  'GET /skein/services/x/history': { json: [{ Version: 1, ...web.Spec }] },
  'POST /skein/services/x/rebalance': { json: { Moves: [{ TaskID: 't', Slot: 1 }] } },
  'GET /configs': { json: [data] },
  'GET /skein/configs/x/history': { json: [{ Version: 1, CreatedAt: '2024-01-01T00:00:00Z', Services: [] }] },
  'GET /configs/x': { json: data },
  'GET /secrets': { json: [data] },
  'GET /skein/secrets/x/history': { json: [{ Version: 1, CreatedAt: '2024-01-01T00:00:00Z', Services: [] }] },
  'GET /secrets/x': { json: data },
  'GET /images/json': { json: [image] },
  'GET /images/x/json': { json: image },
  'GET /images/x/history': { json: [step] },
  'GET /containers/json': { json: [container] },
  'GET /containers/x/json': { json: { Id: 'c1' } },
  'GET /containers/x/stats': { json: stats },
  'POST /containers/prune': { json: { ContainersDeleted: ['c1'], SpaceReclaimed: 2 } },
  'GET /images/search': { json: [{ name: 'x', description: '', star_count: 1, is_official: true }] },
};

/** Arguments of commands that need some. */
const WORDS: Readonly<Record<string, readonly string[]>> = {
  'swarm join-token': ['worker'],
  'stack config': ['-c', 'test/fixtures/compose/stack.yaml'],
  'stack history': ['x'],
  'stack services': ['x'],
  'container ls': [],
  'builder prune': ['--force'],
  'container prune': ['--force'],
  'container stats': ['--no-stream', 'x'],
  'secret history': ['x'],
  'config history': ['x'],
  'image history': ['x'],
  'service rebalance': ['--dry-run', 'x'],
  'service history': ['x'],
  'service runs': ['x'],
  ps: [],
  stats: ['--no-stream', 'x'],
  'image prune': ['--force'],
  'system prune': ['--force'],
  'volume prune': ['--force'],
  history: ['x'],
  search: ['x'],
};

function commands(
  group: Group,
  before: readonly string[] = [],
): readonly (readonly [name: string, leaf: Leaf])[] {
  return Object.entries(group.entries).flatMap(([word, entry]) => {
    const path = [...before, word];
    return isGroup(entry) ? commands(entry, path) : [[path.join(' '), entry] as const];
  });
}

describe('--format json', () => {
  let daemon: FakeDaemon;
  beforeEach(async () => {
    daemon = await FakeDaemon.start();
    daemon.answers = ANSWERS;
  });
  afterEach(async () => await daemon.stop());
  const run = (...words: readonly string[]) => skein(words, { host: daemon.host });

  const local = commands(ROOT).filter(([name]) => name !== BY_SSH);

  it.each(local)('%s has the flag, or a reason to lack it', async (name, leaf) => {
    const command = await leaf.load();
    if (WITHOUT[name] !== undefined) {
      expect(Object.keys(command.flags), 'has the flag: no reason is needed').not.toContain('format');
      return;
    }
    if (TESTED_ELSEWHERE.includes(name)) {
      expect(Object.keys(command.flags)).toContain('format');
      return;
    }
    const words = WORDS[name] ?? (/inspect$|ps$/.test(name) ? ['x'] : []);
    const { stdout, stderr } = await run(...name.split(' '), '--format', 'json', ...words);
    expect(stderr).toBe('');
    const lines = stdout.split('\n').filter((line) => line !== '');
    expect(lines).not.toEqual([]);
    for (const line of lines) {
      expect(JSON.parse(line)).toBeTypeOf('object');
    }
    // Only the commands for tokens and keys may print them.
    expect(stdout.includes('SWMTKN')).toBe(name === 'swarm join-token');
    expect(stdout.includes('SWMKEY')).toBe(name === 'swarm unlock-key');
  });

  it('lists no removed command', () => {
    const names = commands(ROOT).map(([name]) => name);
    expect(Object.keys(WITHOUT).filter((name) => !names.includes(name))).toEqual([]);
  });

  it('prints tokens, keys, the root certificate and removed objects', async () => {
    const json = ['--format', 'json'];
    const token = { Role: 'worker', Token: TOKEN, ManagerAddr: '10.0.0.1:2377' };
    const told = async (...words: readonly string[]): Promise<unknown> =>
      JSON.parse((await run(...words)).stdout);
    expect(await told('swarm', 'join-token', ...json, '--rotate', 'worker')).toEqual(token);
    expect(await told('swarm', 'unlock-key', ...json)).toEqual({ UnlockKey: UNLOCK_KEY });
    expect(await told('swarm', 'ca', ...json)).toEqual({ TrustRoot: 'PEM' });
    expect(await told('image', 'prune', '--force', ...json)).toMatchObject({ SpaceReclaimed: 2 });
    expect(await told('network', 'prune', '--force', ...json)).toEqual({ NetworksDeleted: ['net'] });
    daemon.answers = { ...ANSWERS, 'POST /networks/prune': { json: { NetworksDeleted: null } } };
    expect(await told('network', 'prune', ...json)).toEqual({ NetworksDeleted: [] });
    const addr = await run('swarm', 'join-token', '--format', '{{.ManagerAddr}}', 'manager');
    expect(addr.stdout).toBe('10.0.0.1:2377\n');
    expect((await run('swarm', 'unlock-key', ...json, '--quiet')).stdout).toBe(`${UNLOCK_KEY}\n`);
  });
});
