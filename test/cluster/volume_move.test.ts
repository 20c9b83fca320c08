// PostgreSQL moves between two workers while a client writes rows. After each test, the volume has exactly one home, the
// server runs there, and it serves every acknowledged row.
import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import type { DataList } from '../../cli/client/cluster_data.ts';
import type { DataMoves } from '../../cli/progress/data_moves.ts';
import { Docker, docker29 } from '../support/api/docker_client.ts';
import { RowClient } from './database/client.ts';
import { useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, labName, projectRoot, socketOf, stateOf } from './support/lab.ts';
import { proveNetworks } from './support/network_truth.ts';
import { signal } from './support/processes.ts';
import { hasPostgres, importCommand } from './support/server_images.ts';

const FILES = `${projectRoot}test/cluster/database`;
const GATES = `/tmp/${labName}-move-gates`;
const WAIT_MS = 120_000;
const PHASES = ['copying', 'stopping', 'syncing', 'switching', 'done'];
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const DEATHS = isLong
  ? PHASES.flatMap((phase) => ['source', 'target', 'leader'].map((victim) => ({ victim, phase })))
  : [{ victim: 'target', phase: 'syncing' }];
const program = docker29();

describe.runIf(program && hasPostgres)('a moved database keeps its rows', { timeout: 400_000 }, () => {
  beforeAll(async () => {
    await rm(GATES, { recursive: true, force: true });
    await mkdir(GATES);
    await Promise.all(['rsync', 'find'].map((name) => symlink(`${FILES}/gate.sh`, `${GATES}/${name}`)));
    vi.stubEnv('PATH', `${GATES}:${process.env['PATH']}`);
  });
  const cluster = useCluster({ managers: isLong ? 3 : 1, workers: 2 });
  const client = new RowClient();
  let docker: Docker;
  let source: Host;
  let target: Host;

  const skein = (line: string) => lab.exec('h1', ['skein', ...line.split(' ')], { mayFail: true });
  const server = async () => (await cluster.whole('shop_db', 1, WAIT_MS))[0] ?? expect.fail('no task');
  const lastMove = async () =>
    ((await cluster.on('h1').call('GET', '/skein/volumes/moves')) as DataMoves).Moves.at(-1);
  const reached = (...phases: string[]) =>
    eventually(`the move is ${phases.join(' or ')}`, WAIT_MS, async () =>
      phases.includes((await lastMove())?.Phase ?? ''),
    );
  const openGates = () =>
    Promise.all([...PHASES, 'reached'].map((name) => rm(`${GATES}/${name}`, { force: true })));

  /** Begins a move, and keeps it in that phase. @returns a function that lets it go on */
  async function moveUntil(phase: string): Promise<() => Promise<unknown>> {
    const frozen = phase === 'stopping' ? [(await server()).Status.ContainerStatus?.PID] : [];
    await writeFile(`${GATES}/${phase}`, '');
    signal(frozen, 'SIGSTOP');
    expect(await skein(`volume move -d shop_data ${target}`)).toMatchObject({ code: 0, stderr: '' });
    await reached(phase);
    if (phase === 'copying') {
      await eventually(
        'files are under way',
        WAIT_MS,
        async () => ((await lastMove())?.Bytes ?? 0) > 200_000,
      );
    } else if (phase === 'syncing' || phase === 'switching') {
      await eventually('the step has begun', WAIT_MS, () => existsSync(`${GATES}/reached`));
    }
    return () => {
      signal(
        frozen.filter((pid) => existsSync(`/proc/${pid}`)),
        'SIGCONT',
      );
      return openGates();
    };
  }

  const tidied = (host: Host) =>
    eventually(`${host} has no unfinished copy`, WAIT_MS, async () =>
      (await readdir(`${stateOf(host)}/volumes`).catch(() => [])).every((name) => !name.startsWith('.')),
    );

  async function expectOneHomeWithAllRows(): Promise<void> {
    await openGates();
    await eventually('all nodes are ready', WAIT_MS, async () =>
      (await cluster.on('h1').nodes()).every(({ Status }) => Status.State === 'ready'),
    );
    expect(await client.lostRows('h1')).toEqual([]);
    source = await cluster.hostOf(await server());
    target = cluster.workers.find((host) => host !== source) ?? source;
    const { Copies } = (await cluster.on('h1').call('GET', '/skein/volumes')) as DataList;
    expect(Copies.filter(({ State }) => State === 'home').map(({ Hostname }) => Hostname)).toEqual([source]);
    await Promise.all(cluster.workers.map(tidied));
  }

  beforeAll(async () => {
    docker = new Docker(program ?? expect.fail('no docker 29'), socketOf('h1'));
    await docker.ok(importCommand('postgres', 'postgres:test'));
    await docker.ok(['stack', 'deploy', '-c', `${FILES}/stack.yml`, '-c', `${FILES}/on_workers.yml`, 'shop']);
    client.start(['h1']);
    await expectOneHomeWithAllRows();
  });
  afterEach(expectOneHomeWithAllRows);
  afterAll(async () => {
    await client.stop();
    docker?.close();
    vi.unstubAllEnvs();
    await rm(GATES, { recursive: true, force: true });
  });

  test.each(isLong ? ['copying', 'syncing'] : ['copying'])(
    'when the disk of the target runs full while %s',
    async (phase) => {
      const disk = `${stateOf(target)}/volumes`;
      await mkdir(disk, { recursive: true });
      await run('mount', ['-t', 'tmpfs', '-o', 'size=240m', 'skt-move', disk]);
      try {
        const goOn = await moveUntil(phase);
        await run('dd', ['if=/dev/zero', `of=${disk}/filler`, 'bs=1M'], { mayFail: true });
        await goOn();
        await reached('failed');
        expect((await skein('volume moves')).stdout).toMatch(/failed: .*disk .* full.*\n$/);
        await tidied(target);
      } finally {
        await run('umount', ['--lazy', disk]);
      }
    },
  );

  test('when nothing goes wrong', async () => {
    const { code, stdout, stderr } = await skein(`volume move shop_data ${target}`);
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout).toContain(`moved to ${target}\nThe old copy stays on ${source}`);
    expect(stdout).not.toContain('try again');
    expect(await cluster.hostOf(await server())).toBe(target);
  });

  test('when a drain takes it back to its older copy', async () => {
    const { stdout, stderr } = await skein(`node drain --move-data ${source}`);
    await skein(`node drain --cancel ${source}`);
    expect([stdout, stderr]).toEqual([expect.stringContaining(`${source} is drained`), '']);
    const aside = /shop_data\.before-\w+/.exec(stdout)?.[0];
    expect(await readdir(`${stateOf(target)}/volumes/${aside}/_data`)).not.toEqual([]);
  });

  test.runIf(isLong)('when the move is cancelled at its last step', async () => {
    await moveUntil('switching');
    expect((await skein('volume move --cancel shop_data')).code).toBe(0);
    expect(await cluster.hostOf(await server())).toBe(source);
  });

  test.each(DEATHS)('when the $victim dies while the move is $phase', async ({ victim, phase }) => {
    const host = { source, target }[victim] ?? (await cluster.leader());
    const goOn = await moveUntil(phase);
    await lab.kill(host);
    await goOn();
    if (victim === 'target' && phase === 'syncing') {
      expect(await client.lostRows('h1')).toEqual([]);
    }
    await lab.boot(host);
    await reached('done', 'failed');
    const { Phase, Error: error } = (await lastMove()) ?? {};
    expect(Phase, error).toBeOneOf(phase === 'switching' ? ['done', 'failed'] : ['done']);
    expect(await readdir(`${stateOf(source)}/volumes/shop_data/_data`)).not.toEqual([]);
  });

  test('and only the leader takes the steps of a move', async () => {
    await expect(cluster.on(source).call('POST', '/skein/volumes/steps/none', {})).rejects.toThrow(
      'only the leader',
    );
    await proveNetworks(cluster.hosts, 'h1');
  });
});
