// `skein --help` offers what the daemon serves. Each flag of each command is sent to the real API once. A listed flag must
// not be refused as "not implemented". A flag that is not listed must be: once it is served, list it.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Flag, listedFlags } from '../../cli/flags/flag.ts';
import { skein } from '../../cli/test/fake_daemon.ts';
import { ROOT } from '../../cli/tree.ts';
import { type Group, isGroup, type Leaf } from '../../cli/tree_entry.ts';
import { type ApiBed, apiBed } from '../support/api/api_bed.ts';

const REFUSED = /not implemented|is not supported/;
/** The command itself refuses such a line, so it would prove nothing. */
const MISTYPED = /unknown flag|invalid argument|accepts no argument|requires [a-z ]*\d argument/;

/** Commands that take other arguments than the name of one object. */
const ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  'access add': ['ci'],
  'alert add': ['phone'],
  'backup forget': ['3f9c21aa'],
  'builder build': ['-'],
  'builder prune': [],
  // No host can have this name, so ssh is never started.
  'cluster up': ['no host'],
  'config create': ['c2', '-'],
  'config update': ['-d', 'c1', '-'],
  'container attach': ['web'],
  'container commit': ['c1'],
  'container cp': ['c1:/etc', '-'],
  'container exec': ['web', 'ls'],
  'container export': ['c1'],
  'container kill': ['web'],
  'container ls': [],
  'container pause': ['web'],
  'container port': ['web'],
  'container prune': [],
  'container rename': ['web', 'web2'],
  'container restart': ['web'],
  'container start': ['web'],
  'container stats': ['web'],
  'container stop': ['web'],
  'container top': ['web'],
  'container unpause': ['web'],
  'container wait': ['web'],
  'container create': ['--pull=never', 'web:1'],
  'container run': ['--detach', '--pull=never', 'web:1'],
  create: ['--pull=never', 'web:1'],
  attach: ['web'],
  exec: ['web', 'ls'],
  kill: ['web'],
  pause: ['web'],
  port: ['web'],
  rename: ['web', 'web2'],
  restart: ['web'],
  start: ['web'],
  stats: ['web'],
  stop: ['web'],
  top: [],
  unpause: ['web'],
  wait: ['web'],
  ps: [],
  run: ['--detach', '--pull=never', 'web:1'],
  'image build': ['-'],
  build: ['-'],
  'image import': ['-'],
  'network connect': ['back', 'c1'],
  'network create': ['n2'],
  'network disconnect': ['back', 'c1'],
  'port-forward': ['web', '18080:80'],
  'secret create': ['s2', '-'],
  'secret update': ['-d', 's1', '-'],
  'service create': ['--no-resolve-image', 'web:1'],
  'node drain': ['nowhere'],
  'service rebalance': ['web'],
  'service abort': ['web'],
  'service run': ['web'],
  'service runs': ['web'],
  'service scale': ['web=2'],
  'service update': ['--no-resolve-image', 'web'],
  'stack exec': ['shop', 'web', 'ls'],
  'stack run': ['shop', 'web'],
  'stack services': ['shop'],
  'swarm join': ['127.0.0.1:1'],
  'swarm join-token': ['worker'],
  'swarm update': [],
  'volume create': ['v2'],
  'volume mirror': ['v2'],
  'volume move': ['v2', 'h2'],
  'volume release': ['v2'],
  'volume use': ['v2'],
  'volume restore': ['v2'],
  commit: ['c1'],
  cp: ['c1:/etc', '-'],
  diff: ['c1'],
  events: ['--until=1'],
  'system events': ['--until=1'],
  export: ['c1'],
  import: ['-'],
  login: ['127.0.0.1:1'],
};
const NAMES_AN_OBJECT =
  /(?:demote|history|inspect|logs|promote|ps|pull|push|rm|rmi|rollback|save|search|update)$/;

/** Values for flags whose kind does not tell what they take. FILE is a file that exists. */
const VALUES: Readonly<Record<string, string>> = {
  'acme-directory': 'https://127.0.0.1:1/dir',
  'acme-dns-keys-file': 'FILE',
  'acme-eab-key-file': 'FILE',
  'acme-email': 'ops@example.com',
  'acme-root': 'FILE',
  'add-host': 'db:10.0.0.9',
  'advertise-addr': '127.0.0.1',
  'aux-address': 'a=10.60.0.9',
  'blkio-weight-device': '/dev/loop0:100',
  'ca-cert': 'FILE',
  'ca-key': 'FILE',
  'cap-add': 'NET_ADMIN',
  'cap-drop': 'NET_ADMIN',
  'config-add': 'c1',
  'cpuset-cpus': '0',
  'cpuset-mems': '0',
  'credential-spec': 'config://x',
  'data-path-addr': '127.0.0.1',
  'data-path-port': '4789',
  'default-addr-pool': '10.50.0.0/16',
  'default-addr-pool-mask-length': '24',
  'detach-keys': 'ctrl-a',
  'device-cgroup-rule': 'c 1:3 rwm',
  'device-read-bps': '/dev/loop0:1mb',
  'device-read-iops': '/dev/loop0:100',
  'device-write-bps': '/dev/loop0:1mb',
  'device-write-iops': '/dev/loop0:100',
  domain: 'a.test:80',
  'domain-add': 'b.test:80',
  'domain-rm': 'b.test',
  'endpoint-mode': 'vip',
  'env-file': 'FILE',
  'external-ca': 'protocol=cfssl,url=https://x',
  'generic-resource': 'gpu=1',
  'generic-resource-add': 'gpu=1',
  'host-add': 'db:10.0.0.9',
  'ip-range': '10.60.0.0/25',
  'label-file': 'FILE',
  'listen-addr': '127.0.0.1:2377',
  'log-driver': 'json-file',
  'log-opt': 'max-size=1m',
  'memory-swap': '-1',
  'mount-add': 'target=/data',
  'network-add': 'back',
  'network-rm': 'back',
  'passphrase-file': 'FILE',
  'placement-pref': 'spread=node.labels.zone',
  'placement-pref-add': 'spread=node.labels.zone',
  'placement-pref-rm': 'spread=node.labels.zone',
  'publish-add': '8080:80',
  'publish-rm': '80',
  'restart-condition': 'any',
  'rollback-failure-action': 'pause',
  'rollback-order': 'stop-first',
  'security-opt': 'no-new-privileges',
  'secret-add': 's1',
  'stop-signal': 'TERM',
  'storage-opt': 'size=1G',
  'template-driver': 'golang',
  'ulimit-add': 'nofile=10',
  'unlock-key-file': 'FILE',
  'update-failure-action': 'pause',
  'update-order': 'stop-first',
  acme: 'false',
  address: '127.0.0.1',
  'volume-driver': 'local',
  'volumes-from': 'c1',
  attach: 'stdout',
  availability: 'active',
  cgroupns: 'host',
  config: 'c1',
  device: '/dev/null',
  driver: '',
  expose: '80',
  filter: 'label=x',
  format: 'json',
  gateway: '10.60.0.1',
  gpus: 'all',
  group: '5',
  host: 'db:10.0.0.9',
  input: 'FILE',
  ip: '10.60.0.5',
  ip6: 'fd00::5',
  ipc: 'private',
  isolation: 'default',
  ipv4: 'false',
  mode: 'global',
  mount: 'target=/data',
  network: 'back',
  pid: 'host',
  platform: 'linux/s390x',
  publish: '8080:80',
  pull: 'never',
  restart: 'no',
  runtime: 'runc',
  scope: 'local',
  secret: 's1',
  since: '2026-01-01T00:00:00Z',
  subnet: '10.60.0.0/24',
  tail: '1',
  tmpfs: '/t',
  ulimit: 'nofile=10',
  type: 'network',
  until: '1',
  userns: 'host',
  uts: 'host',
  volume: '/tmp:/w',
};
const VALUE_OF_KIND: Readonly<Record<string, string>> = {
  '': 'true',
  bytes: '64m',
  decimal: '0.5',
  duration: '2h',
  float: '0.5',
  int: '1',
  uint: '1',
};

const SUBNET = '--subnet=10.60.0.0/24';
/** What a flag needs beside it. */
const COMPANIONS: Readonly<Record<string, readonly string[]>> = {
  'aux-address': [SUBNET],
  'ip-range': [SUBNET],
  'password-stdin': ['--username=me'],
  gateway: [SUBNET],
};

/** Lines that fit no rule. */
const LINES: Readonly<Record<string, readonly string[]>> = {
  'volume mirror --size': ['--size=1g', 'v2'],
  'build --platform': ['--platform=linux', '-'],
  'builder build --platform': ['--platform=linux', '-'],
  'image build --platform': ['--platform=linux', '-'],
  'build --pull': ['--pull', '-'],
  'builder build --pull': ['--pull', '-'],
  'image build --pull': ['--pull', '-'],
  'container start --attach': ['--attach', 'web'],
  'events --filter': ['--until=1', '--filter=type=service'],
  'events --since': ['--since=1', '--until=2'],
  'system events --since': ['--since=1', '--until=2'],
  // Without the filter it would remove what other commands need.
  'system prune --force': ['--force', '--filter=until=1000h'],
  'secret create --driver': ['--driver=vault', 's2'],
  'start --attach': ['--attach', 'web'],
  'service create --max-concurrent': [
    '--mode=replicated-job',
    '--max-concurrent=1',
    '--no-resolve-image',
    'web:1',
  ],
};

function leaves(
  group: Group,
  before: readonly string[] = [],
): readonly (readonly [name: string, leaf: Leaf])[] {
  return Object.entries(group.entries).flatMap(([word, entry]) => {
    const path = [...before, word];
    return isGroup(entry) ? leaves(entry, path) : [[path.join(' '), entry] as const];
  });
}

interface Case {
  readonly command: string;
  readonly name: string;
  readonly flag: Flag<unknown>;
  readonly isListed: boolean;
}

async function casesOf([command, leaf]: readonly [string, Leaf]): Promise<readonly Case[]> {
  const { flags } = await leaf.load();
  const listed = listedFlags(flags).map(([name]) => name);
  return Object.entries(flags).map(([name, flag]) => ({
    command,
    name,
    flag,
    isListed: listed.includes(name),
  }));
}

function argumentsOf(command: string): readonly string[] {
  const named = NAMES_AN_OBJECT.test(command) ? [command.startsWith('node ') ? 'self' : 'web'] : [];
  return ARGUMENTS[command] ?? named;
}

const COMMANDS = leaves(ROOT);
const CASES = (await Promise.all(COMMANDS.map(casesOf))).flat();

describe('skein --help lists', () => {
  let bed: ApiBed;
  let directory: string;
  let host: string;
  const run = async (words: readonly string[]) =>
    (await skein(words, { host, stdin: 'long enough\n', interruptAfterMs: 1 })).stderr;

  beforeAll(async () => {
    bed = await apiBed();
    // No node sends lines: a stream of logs ends at once.
    bed.node.logMessages.close();
    directory = mkdtempSync(join(tmpdir(), 'skt-offered-'));
    writeFileSync(join(directory, 'file'), 'LONG_ENOUGH=1\n');
    const socket = join(directory, 'api.sock');
    await bed.app.listen({ path: socket });
    host = `unix://${socket}`;
    await run(['network', 'create', 'back']);
    await run(['secret', 'create', 's1', '-']);
    await run(['config', 'create', 'c1', '-']);
    await run(['service', 'create', '-d', '--name=web', '--no-resolve-image', 'web:1']);
  });
  afterAll(async () => {
    await bed.close();
    rmSync(directory, { recursive: true, force: true });
  });

  it.each(CASES)('$command --$name: $isListed', async ({ command, name, flag, isListed }) => {
    const value = (VALUES[name] ?? VALUE_OF_KIND[flag.type] ?? 'x=y').replace(
      'FILE',
      join(directory, 'file'),
    );
    const words = LINES[`${command} --${name}`] ?? [
      ...(command === 'swarm ca' && name !== 'rotate' && name !== 'format' ? ['--rotate'] : []),
      ...(COMPANIONS[name] ?? []),
      `--${name}=${value}`,
      ...(['swarm backup', 'swarm restore'].includes(command)
        ? [join(directory, 'backup')]
        : argumentsOf(command)),
    ];
    const stderr = await run([...command.split(' '), ...words]);
    expect(stderr).not.toMatch(MISTYPED);
    expect(REFUSED.test(stderr), stderr).toBe(!isListed);
  });
});
