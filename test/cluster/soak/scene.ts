// Sets the scene up on three managers: the images, the grant, the stacks, the backups and the channel for alerts.
import { init, importWebImage, join } from '../support/cluster.ts';
import { eventually } from '../support/eventually.ts';
import { BACKUP_MINUTES } from './backups.ts';
import { HOSTS } from './machines.ts';
import { LOGIN } from './visitors.ts';
import type { World } from './world.ts';

const SET_UP_MS = 180_000;

export function addGrantLine({ terminal, visitors }: World): string {
  const stacks = visitors.map(({ project }) => `--stack ${project.stack}`).join(' ');
  return `skein access add ci --role deploy ${stacks} --ssh-key ${terminal.ci.publicKey}`;
}

/** New machines with this build, in one cluster that runs the stacks as their folders have them. */
export async function raiseStacks(world: World, build: string): Promise<void> {
  const { machines, members, terminal, writers, visitors } = world;
  await machines.raise(build);
  await init('h1');
  for (const host of HOSTS.slice(1)) {
    await join(host, 'Manager');
    await members.untilWhole(host);
  }
  await importWebImage('h1');
  for (const { application, project } of writers) {
    await world.importImages(application, 12);
    if (project.variables['DATABASE_DEBIAN'] === '13') {
      await world.importImages(application, 13);
    }
  }
  await terminal.type(addGrantLine(world));
  await Promise.all(visitors.map(({ project }) => project.deploy({ host: 'h1' })));
}

export async function setScene(world: World, build: string): Promise<void> {
  const { backups, channel, reader, terminal, transcript, writers } = world;
  reader.project.write('users.txt', `${LOGIN}\n`);
  await raiseStacks(world, build);
  for (const writer of writers) {
    await eventually(`${writer.project.stack} is set up`, SET_UP_MS, async () => {
      await writer.application.setUp(writer.site());
      await writer.write();
      return true;
    });
  }
  await channel.open(transcript);
  await terminal.type('skein alert add hook --webhook -', { input: channel.url });
  await terminal.type(
    `skein backup set --keys-file ${backups.keysFile} --schedule '*/${BACKUP_MINUTES} * * * *' --keep 3 ${backups.repository}`,
  );
  // A backup of 1.2.0 fails now and then, when the lock of another restic vanishes.
  await terminal.type('skein backup now || skein backup now');
}
