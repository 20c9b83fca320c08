// What happens to the data, to its backups, and to the cluster's state.
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '../../support/eventually.ts';
import { addressOf, projectRoot } from '../../support/lab.ts';
import { judgeRestore } from '../judges/restore.ts';
import { HOSTS } from '../machines.ts';
import type { World } from '../world.ts';
import type { Step, Targets } from './step.ts';

const RESTORE_MS = 300_000;

export const DATA_STEPS: readonly Step[] = [
  { name: 'move', kind: 'gentle', take: move },
  { name: 'back up', kind: 'gentle', take: ({ terminal }) => terminal.type('skein backup now') },
  {
    name: 'restore under a new name',
    kind: 'gentle',
    take: (world, { writer }) => judgeRestore(world, writer),
  },
  { name: 'restore', kind: 'sound', take: restore },
  { name: 'damage the repository', kind: 'fault', take: damageRepository },
  { name: 'restore the state', kind: 'fault', takes: 'all hosts', take: restoreState },
  { name: 'restore the cluster', kind: 'fault', takes: 'all hosts', take: restoreCluster },
];

async function move(world: World, { writer }: Targets): Promise<void> {
  const volume = world.pick(writer.volumes);
  const home = (await world.homes()).get(volume);
  const target = world.pick(HOSTS.filter((host) => host !== home));
  await world.terminal.type(`skein volume move -q ${volume} ${target}`);
}

async function restore(world: World, { writer }: Targets): Promise<void> {
  const { backups, terminal } = world;
  const { stack } = writer.project;
  const backup = await backups.lastGood();
  await terminal.type(`skein stack stop --stack ${stack}`);
  try {
    await terminal.type(`skein volume restore --backup ${backup.id} ${writer.volumes.join(' ')}`);
  } catch (error) {
    // A restore that has failed may have restored a part.
    world.hasLostData = true;
    throw error;
  } finally {
    writer.ledger.giveUp(backup.beganMs, Date.now());
  }
  await terminal.type(`skein stack start --stack ${stack}`);
}

/** The backup server loses one file. The next backup can know that. */
async function damageRepository(world: World): Promise<void> {
  const folder = join(world.backups.repository, 'data');
  const entries = await readdir(folder, { recursive: true });
  const pack = world.pick(entries.filter((entry) => entry.includes('/')).sort());
  world.transcript.note(`  the repository loses ${pack}`);
  await rm(join(folder, pack), { force: true });
  await world.terminal.attempt('skein backup now');
}

/** All managers lose their state, and get one that knows nothing of the last deploy and move. The disks stay. */
async function restoreState(world: World, targets: Targets): Promise<void> {
  const { backups, members, terminal } = world;
  const { host, writer } = targets;
  const file = `--passphrase-file ${backups.keysFile} ${join(world.scratch, `state-${writer.project.fresh()}`)}`;
  await terminal.type(`skein swarm backup ${file}`, { host });
  await writer.project.attemptDeploy({ variables: { RELEASE: writer.project.fresh() } });
  await move(world, targets).catch(() => undefined);
  await Promise.all(HOSTS.map((one) => terminal.type('skein swarm leave --force', { host: one })));
  await terminal.type(`skein swarm restore --advertise-addr ${addressOf(host)} ${file}`, { host });
  for (const other of HOSTS.filter((one) => one !== host)) {
    await members.joinAgain(other, [host]);
  }
  await terminal.type('skein backup resume', { host });
}

/** All hosts are lost, and new ones get the last backup. */
async function restoreCluster(world: World, { host }: Targets): Promise<void> {
  const { backups, machines, members, terminal, writers } = world;
  await terminal.type('skein backup now');
  const backup = await backups.lastGood();
  await machines.raise(projectRoot);
  world.copyTimes.clear();
  for (const { ledger } of writers) {
    ledger.giveUp(backup.beganMs, Date.now());
  }
  const flags = `--nodes 3 --advertise-addr ${addressOf(host)} --keys-file ${backups.keysFile}`;
  const joinOthers = async () => {
    await eventually('the state is restored', RESTORE_MS, async () => (await members.idOf(host)) !== '');
    for (const other of HOSTS.filter((one) => one !== host)) {
      await members.joinAgain(other, [host]);
    }
  };
  await Promise.all([
    terminal.type(`skein backup restore ${flags} ${backups.repository}`, { host }),
    joinOthers(),
  ]);
  await terminal.type('skein backup resume', { host });
}
