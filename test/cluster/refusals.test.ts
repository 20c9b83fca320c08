// The daemon answers bad input and bad conditions at once with a clear message, and keeps its state.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { afterAll, describe, expect, test } from 'vitest';
import { ROOT_FORMAT_VERSION } from '../../daemon/root/root_format.ts';
import { crc32c } from '../../manager/raft/storage/crc32c.ts';
import { FORMAT_VERSION, HEADER_BYTES } from '../../manager/raft/storage/header.ts';
import { joinRequest, token, useCluster } from './support/cluster.ts';
import { type CommandResult, run } from './support/command.ts';
import { messageOf } from './support/engine.ts';
import { eventually } from './support/eventually.ts';
import { addressOf, lab, labName, logOf, namespaceOf, projectRoot, stateOf, subnet } from './support/lab.ts';
import { MIB, service } from './support/services.ts';

const SKEIND = `${projectRoot}bin/skeind`;
/** A daemon that refuses says so well within this. */
const REFUSAL_TIMEOUT_MS = 60_000;

// h1 manager, h2 worker, h3 in no swarm.
const cluster = useCluster({ managers: 1, workers: 1, spare: 1 });

/** Starts a daemon that should refuse, as an argument of that command; answers how it ended. */
function refused(args: readonly string[], command: readonly string[] = []): Promise<CommandResult> {
  const [file = process.execPath, ...before] = [...command, process.execPath];
  return run(file, [...before, SKEIND, '--config-file=/dev/null', ...args], {
    mayFail: true,
    timeoutMs: REFUSAL_TIMEOUT_MS,
  });
}

const ELSEWHERE = ['--root', `/tmp/${labName}-refused/root`, '--exec-root', `/tmp/${labName}-refused/run`];

afterAll(() => rm(`/tmp/${labName}-refused`, { recursive: true, force: true }));

describe('the daemon at its start', () => {
  test('a second daemon on the same root exits with 1 and names the first', async () => {
    const result = await refused(['--root', stateOf('h1'), '--exec-root', `/tmp/${labName}-refused/run`]);
    expect(result.code).toBe(1);
    expect(result.stderr + result.stdout).toContain(stateOf('h1'));
    expect((await cluster.on('h1').nodes()).length).toBe(2);
  });

  test('without conmon or an OCI runtime it exits with 1 and says what to install', async () => {
    // A null device with execute bits, as /dev/null is on some machines.
    const mask = `/tmp/${labName}-refused/null`;
    await run('sh', ['-c', 'mkdir -p "$(dirname "$0")" && rm -f "$0" && mknod -m 777 "$0" c 1 3', mask]);
    for (const programs of [['conmon'], ['runc', 'crun']]) {
      // Every copy is masked in a mount namespace, because skeind also looks in the usual places outside PATH.
      const copies = `PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin type -aP ${programs.join(' ')}`;
      const hide = `for copy in $(${copies}); do mount --bind "$0" "$copy"; done; exec "$@"`;
      const result = await refused(ELSEWHERE, ['unshare', '-m', 'bash', '-c', hide, mask]);
      expect(result.code).toBe(1);
      expect(result.stderr + result.stdout).toContain(programs[0]);
      expect(result.stderr + result.stdout).toMatch(/install/i);
    }
  });

  test('without root it exits with 1 and says so', async () => {
    const result = await refused(ELSEWHERE, ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups']);
    expect(result.code).toBe(1);
    expect(result.stderr + result.stdout).toMatch(/root/);
  });

  test.each([
    [['--no-such-flag'], /no-such-flag/],
    [['--root', 'relative'], /absolute/],
    [['--log-level', 'loud'], /log-level/],
    [['-H', 'tcp://127.0.0.1:2376'], /tls/],
  ] as const)('flags %j: exit 1, the flag named', async (args, message) => {
    const result = await refused(args);
    expect(result.code).toBe(1);
    expect(result.stderr + result.stdout).toMatch(message);
  });
});

describe('files of a newer skein', () => {
  test('for a root, the daemon exits with 1 and names both versions and what to do', async () => {
    const root = `/tmp/${labName}-refused/newer`;
    await mkdir(root, { recursive: true });
    await writeFile(`${root}/format`, `${ROOT_FORMAT_VERSION + 1}\n`);
    const result = await refused(['--root', root, '--exec-root', `/tmp/${labName}-refused/run`]);
    expect(result.code).toBe(1);
    expect(result.stderr + result.stdout).toContain(
      `${root} ${newerThan(ROOT_FORMAT_VERSION)}: start the newer skeind that wrote it`,
    );
  });

  test("for a manager's log, the daemon runs, says so in its log and in info, and keeps the file", async () => {
    const file = `${stateOf('h1')}/manager/wal/0000000000000001.wal`;
    const told = `${file} ${newerThan(FORMAT_VERSION)}: start it with the newer skein`;
    await lab.stop('h1');
    const written = await readFile(file);
    const newer = ofNewerFormat(written);
    await writeFile(file, newer);
    try {
      await lab.start('h1');
      const { Swarm } = (await cluster.on('h1').call('GET', '/info')) as {
        readonly Swarm: { readonly Error: string; readonly ControlAvailable: boolean };
      };
      expect(Swarm).toMatchObject({ Error: expect.stringContaining(told), ControlAvailable: false });
      expect((await logOf('h1')).join('\n')).toContain(told);
      expect(await readFile(file)).toEqual(newer);
    } finally {
      await lab.stop('h1');
      await writeFile(file, written);
      await lab.start('h1');
    }
    expect((await cluster.on('h1').nodes()).length).toBe(2);
  });
});

describe('init and join', () => {
  test('init names port 2377 if it is in use, and works when the port is free', async () => {
    await lab.stop('h3');
    await lab.start('h3');
    const holder = run(
      'nsenter',
      [`--net=${namespaceOf('h3')}`, 'timeout', '60', 'busybox', 'nc', '-l', '-p', '2377'],
      { mayFail: true, timeoutMs: 70_000 },
    );
    const body = { ListenAddr: '0.0.0.0:2377', AdvertiseAddr: addressOf('h3') };
    await eventually('the port is taken', 5_000, async () =>
      (await run('nsenter', [`--net=${namespaceOf('h3')}`, 'ss', '-ltn'])).stdout.includes(':2377'),
    );
    const answer = await cluster.on('h3').ask('POST', '/swarm/init', body);
    expect(answer.status).toBeGreaterThanOrEqual(400);
    expect(messageOf(answer)).toMatch(/2377.*in use|in use.*2377/);
    expect(await localState()).toBe('inactive');
    // One connection ends the one that holds the port.
    await run(
      'nsenter',
      [`--net=${namespaceOf('h3')}`, 'sh', '-c', 'echo | busybox nc -w 1 127.0.0.1 2377'],
      { mayFail: true },
    );
    await holder;
    await cluster.on('h3').call('POST', '/swarm/init', body);
    await cluster.on('h3').call('POST', '/swarm/leave?force=true');
    expect(await localState()).toBe('inactive');
  });

  test('join refuses a wrong token, a rotated one and one of another cluster, each with its reason', async () => {
    const good = await token('Worker');
    const [, version, digest = '', secret = ''] = good.split('-');
    const cases = [
      ['nonsense', /invalid join token|not a join token|join token/i],
      [`SWMTKN-${version}-${digest}-${'0'.repeat(secret.length)}`, /token/i],
      [`SWMTKN-${version}-${'0'.repeat(digest.length - 1)}1-${secret}`, /digest|fingerprint|does not match/i],
    ] as const;
    for (const [bad, message] of cases) {
      const answer = await cluster.on('h3').ask('POST', '/swarm/join', joinRequest('h3', bad));
      expect(answer.status).toBeGreaterThanOrEqual(400);
      expect(messageOf(answer)).toMatch(message);
      expect(answer.text).not.toContain(secret);
      expect(await localState()).toBe('inactive');
    }
  });

  test('join names the address of a manager that does not answer', async () => {
    for (const remote of [`${subnet}.77:2377`, `${addressOf('h2')}:2377`]) {
      const request = { ...joinRequest('h3', await token('Worker')), RemoteAddrs: [remote] };
      const answer = await cluster.on('h3').ask('POST', '/swarm/join', request);
      expect(answer.status).toBeGreaterThanOrEqual(400);
      expect(messageOf(answer)).toContain(remote.split(':')[0]);
    }
    expect(await localState()).toBe('inactive');
  });

  test('a node in a swarm can neither init nor join', async () => {
    for (const host of ['h1', 'h2'] as const) {
      for (const [path, body] of [
        ['/swarm/init', { ListenAddr: '0.0.0.0:2377' }],
        ['/swarm/join', joinRequest(host, await token('Worker'))],
      ] as const) {
        const answer = await cluster.on(host).ask('POST', path, body);
        expect(answer.status).toBe(503);
        expect(messageOf(answer)).toMatch(/already part of a swarm/);
      }
    }
  });

  test('a manager leaves only by force, and a refusal changes nothing', async () => {
    const answer = await cluster.on('h1').ask('POST', '/swarm/leave');
    expect(answer.status).toBe(503);
    expect(messageOf(answer)).toMatch(/--force|force/);
    expect((await cluster.on('h1').nodes()).length).toBe(2);
  });

  test('outside a swarm, commands that need one say how to get one', async () => {
    const answer = await cluster.on('h3').ask('GET', '/services');
    expect(answer.status).toBe(503);
    expect(messageOf(answer)).toMatch(/swarm init.*swarm join|swarm join/s);
  });
});

describe('services and updates', () => {
  test('a stale version is refused, and the present one accepted', async () => {
    await cluster.on('h1').createService(service('edited', { replicas: 1 }));
    // The allocator writes a new service once more, before its task can run.
    await cluster.whole('edited', 1);
    const first = await cluster.on('h1').service('edited');
    const spec = { ...first.Spec, Labels: { a: '1' } };
    await cluster.on('h1').call('POST', `/services/${first.ID}/update?version=${first.Version.Index}`, spec);
    const answer = await cluster
      .on('h1')
      .ask('POST', `/services/${first.ID}/update?version=${first.Version.Index}`, spec);
    expect(answer.status).toBeGreaterThanOrEqual(400);
    expect(messageOf(answer)).toMatch(/update out of sequence/);
    await cluster.remove('edited');
  });

  test.each([
    ['a bad name', service('no spaces allowed'), /name/],
    ['negative replicas', service('neg', { replicas: -1 }), /replicas|Replicas/],
    ['replicas beyond all bounds', service('huge', { replicas: 1e12 }), /replicas|Replicas/],
    ['an unknown network', service('net', { networks: ['nosuchnet'] }), /nosuchnet/],
    [
      'a bad constraint',
      service('con', { placement: { Constraints: ['node.role ~ worker'] } }),
      /constraint/i,
    ],
    ['memory below 4 MiB', service('mem', { resources: { Limits: { MemoryBytes: MIB } } }), /4 ?MiB/],
  ] as const)('%s', async (_what, spec, message) => {
    const answer = await cluster.on('h1').ask('POST', '/services/create', spec);
    expect(answer.status).toBeGreaterThanOrEqual(400);
    expect(answer.status).toBeLessThan(500);
    expect(messageOf(answer)).toMatch(message);
  });

  test('a name and a port that are taken', async () => {
    await cluster.on('h1').createService(service('first', { publish: 8077 }));
    const name = await cluster.on('h1').ask('POST', '/services/create', service('first'));
    expect(name.status).toBe(409);
    expect(messageOf(name)).toMatch(/name conflicts|already/);
    const port = await cluster.on('h1').ask('POST', '/services/create', service('second', { publish: 8077 }));
    expect(port.status).toBeGreaterThanOrEqual(400);
    expect(messageOf(port)).toMatch(/port '?8077'? is already in use/);
    await cluster.remove('first');
  });
});

const newerThan = (known: number) => `has format version ${known + 1}, this skein reads up to ${known}`;

/** The file of raft with the next version in its header, and a checksum that fits. */
function ofNewerFormat(written: Buffer): Buffer {
  const content = Buffer.from(written);
  const checksumAt = HEADER_BYTES - 4;
  content.writeUInt32LE(FORMAT_VERSION + 1, 8);
  content.writeUInt32LE(crc32c(content.subarray(0, checksumAt)), checksumAt);
  return content;
}

async function localState(): Promise<string> {
  const info = (await cluster.on('h3').call('GET', '/info')) as {
    readonly Swarm: { readonly LocalNodeState: string };
  };
  return info.Swarm.LocalNodeState;
}
