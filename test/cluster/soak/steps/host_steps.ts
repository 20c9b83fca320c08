// What happens to hosts. Each step gives its host back with power, a disk, a right clock and a place in the cluster.
import { readdir, rename, rm } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { type Host, lab, stateOf } from '../../support/lab.ts';
import { judgeStarts } from '../judges/order.ts';
import { judgeLongOutage } from '../judges/truth.ts';
import { CLOCK_ERROR_MS, HOSTS } from '../machines.ts';
import type { World } from '../world.ts';
import type { Step, Targets } from './step.ts';

/** Longer than a node may be silent before it is down. */
const TROUBLE_MS = 30_000;
/** A power cut of all hosts lasts at least so long. */
const OFF_MS = 2000;
/** An alert begins after a minute. The rest is for the election and the doctor's rounds on a busy machine. */
const LONG_OUTAGE_MS = 150_000;

export const HOST_STEPS: readonly Step[] = [
  { name: 'upgrade a node', kind: 'gentle', takes: 'a host', take: upgrade },
  { name: 'drain', kind: 'sound', takes: 'a host', take: (world, { host }) => drain(world, host, '') },
  {
    name: 'drain with the data',
    kind: 'gentle',
    takes: 'a host',
    take: (world, { host }) => drain(world, host, '--move-data'),
  },
  {
    name: 'reboot a host',
    kind: 'fault',
    takes: 'a host',
    take: (world, { host }) => outage(world, host, 0),
  },
  {
    name: 'kill the leader',
    kind: 'fault',
    takes: 'the leader',
    take: (world, { host }) => outage(world, host, TROUBLE_MS),
  },
  { name: 'a long outage', kind: 'fault', takes: 'a host', take: longOutage },
  { name: 'reboot all', kind: 'fault', takes: 'all hosts', take: rebootAll },
  { name: 'cut a host off', kind: 'fault', takes: 'a host', take: cutOff },
  { name: 'boot without the disk', kind: 'fault', takes: 'a host', take: bootWithoutDisk },
  { name: 'fill a disk', kind: 'fault', takes: 'a host', take: fillDisk },
  { name: 'set a clock wrong', kind: 'fault', takes: 'a host', take: setClockWrong },
  { name: 'return to a snapshot', kind: 'fault', takes: 'a host', take: returnToSnapshot },
  { name: 'leave and join', kind: 'fault', takes: 'a host', take: leaveAndJoin },
  { name: 'remove a dead host', kind: 'fault', takes: 'a host', take: removeDeadHost },
];

/** A host that has this build already gets it again, as with a later mend. */
async function upgrade({ machines, members }: World, { host }: Targets): Promise<void> {
  await machines.upgrade(host);
  await members.untilWhole(host);
}

async function drain({ members, terminal }: World, host: Host, flags: string): Promise<void> {
  const id = await members.idOf(host);
  const { code, stderr } = await terminal.attempt(`skein node drain -q --deadline 3m ${flags} ${id}`);
  await terminal.type(`skein node drain --cancel ${id}`);
  // Without --move-data, the command fails if data holds a task back.
  if (code !== 0 && (flags !== '' || !stderr.includes('cannot run without the data there'))) {
    throw new Error(`the drain has failed: ${stderr}`);
  }
}

async function whileOff({ machines, transcript }: World, host: Host, work: () => Promise<unknown>) {
  transcript.note(`  ${host} loses its power`);
  await machines.powerOff(host);
  try {
    await work();
  } finally {
    transcript.note(`  ${host} boots`);
    await machines.boot(host);
  }
}

function outage(world: World, host: Host, ms: number): Promise<void> {
  return whileOff(world, host, () => delay(ms));
}

function longOutage(world: World, { host }: Targets): Promise<void> {
  return whileOff(world, host, async () => {
    await delay(LONG_OUTAGE_MS);
    await judgeLongOutage(world);
  });
}

async function rebootAll(world: World): Promise<void> {
  const cutMs = Date.now() + OFF_MS;
  await Promise.all(HOSTS.map((host) => outage(world, host, OFF_MS + world.draw(TROUBLE_MS))));
  await judgeStarts(world, cutMs);
}

async function cutOff(_world: World, { host }: Targets): Promise<void> {
  try {
    for (const other of HOSTS.filter((one) => one !== host)) {
      // The other host may be off.
      await lab.cutOneWay(other, host);
      await lab.cutOneWay(host, other).catch(() => undefined);
    }
    await delay(TROUBLE_MS);
  } finally {
    await lab.heal();
  }
}

async function bootWithoutDisk(world: World, { host }: Targets): Promise<void> {
  const volumes = `${stateOf(host)}/volumes`;
  await whileOff(world, host, () => rename(volumes, `${volumes}.away`));
  await delay(TROUBLE_MS);
  await whileOff(world, host, async () => {
    // Another step may have brought data to the folder, which the disk now hides.
    const hidden = await readdir(volumes, { recursive: true }).catch(() => []);
    world.hasLostData ||= hidden.some((path) => path.includes('/_data/'));
    await rm(volumes, { recursive: true, force: true });
    await rename(`${volumes}.away`, volumes);
    await world.members.noteStranded(host);
  });
}

async function fillDisk({ machines }: World, { host }: Targets): Promise<void> {
  const makeRoom = await machines.fillDisk(host);
  await delay(TROUBLE_MS);
  await makeRoom();
}

async function setClockWrong({ machines }: World, { host }: Targets): Promise<void> {
  await machines.setClock(host, CLOCK_ERROR_MS);
  await delay(TROUBLE_MS);
  await machines.setClock(host, 0);
}

/** The host works for a while after the snapshot, so that its data goes on. */
async function returnToSnapshot(world: World, { host }: Targets): Promise<void> {
  let putBack = async () => {};
  await whileOff(world, host, async () => {
    putBack = await world.machines.takeSnapshot(host);
  });
  await world.members.untilWhole(host);
  await delay(TROUBLE_MS);
  // With a manager that was away, the snapshot would be a majority that knows nothing of the later writes.
  for (const other of HOSTS) {
    await world.members.untilWhole(other);
  }
  world.hasLostData = true;
  await whileOff(world, host, async () => {
    await putBack();
    await world.members.noteStranded(host);
  });
  await delay(TROUBLE_MS);
}

async function leaveAndJoin({ members, terminal }: World, { host }: Targets): Promise<void> {
  await terminal.type(`skein node demote ${await members.idOf(host)}`);
  await members.joinAgain(host);
}

async function removeDeadHost(world: World, { host }: Targets): Promise<void> {
  const { members, terminal } = world;
  const id = await members.idOf(host);
  await whileOff(world, host, async () => {
    await delay(TROUBLE_MS);
    await terminal.attempt(`skein node rm --force ${id}`);
  });
  if (!(await members.nodes()).some(({ ID }) => ID === id)) {
    await members.joinAgain(host);
  }
}
