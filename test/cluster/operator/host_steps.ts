// What happens to hosts, and how the operator brings them back. An outage lasts until a later step ends it.
import { expect } from 'vitest';
import type { Host } from '../support/lab.ts';
import type { Day } from './day.ts';
import { HOSTS, MANAGER, WORKERS } from './hosts.ts';
import type { Step } from './step.ts';

export const HOST_STEPS: readonly Step[] = [
  { name: 'kill a host', weight: 5, take: kill },
  { name: 'boot without the disk', weight: 4, take: loseDisk },
  { name: 'drain', weight: 2, take: drain },
  { name: 'leave', weight: 3, take: leave },
  { name: 'node rm', weight: 5, take: removeNode },
  { name: 'bring a host back', weight: 6, take: bringOneBack },
];

/** Mostly a host with data. None while another one is in trouble, because three hosts would leave no room. */
async function victim(day: Day, candidates: readonly Host[]): Promise<Host | undefined> {
  const homes = candidates.filter((host) => day.databases.some(({ place }) => place === host));
  const isCalm = (await day.hosts.usable()).length === HOSTS.length;
  return isCalm ? day.pick([...candidates, ...homes, ...homes, ...homes]) : undefined;
}

async function kill(day: Day): Promise<boolean> {
  const host = await victim(day, HOSTS);
  if (host === undefined) {
    return false;
  }
  day.note(`  ${host} loses its power`);
  await day.hosts.kill(host);
  // The operator can type nothing without the manager.
  await (host === MANAGER ? bootManager(day) : day.hosts.untilDown(host));
  return true;
}

async function bootManager({ hosts }: Day): Promise<void> {
  await hosts.boot(MANAGER);
  await Promise.all(WORKERS.map((host) => hosts.untilReady(host)));
}

async function loseDisk(day: Day): Promise<boolean> {
  const host = await victim(day, WORKERS);
  if (host === undefined) {
    return false;
  }
  day.note(`  ${host} boots without its disk`);
  await day.hosts.bootWithoutDisk(host);
  return true;
}

async function drain(day: Day): Promise<boolean> {
  const host = await victim(day, HOSTS);
  if (host === undefined) {
    return false;
  }
  const node = await day.hosts.readyEntry(host);
  const command = day.pick(['update --availability drain', 'drain -q --move-data --deadline 2m']);
  await day.attempt(`skein node ${command} ${node?.ID}`);
  return true;
}

async function leave(day: Day): Promise<boolean> {
  const host = await victim(day, WORKERS);
  if (host === undefined) {
    return false;
  }
  await day.type('skein swarm leave', { host });
  day.hosts.outside.add(host);
  await day.hosts.untilDown(host);
  return true;
}

/** Removes an entry that is down. That may be the old entry of a host that has joined again. */
async function removeNode(day: Day): Promise<boolean> {
  const { hosts } = day;
  const down = (await hosts.manager.nodes()).filter(({ Status }) => Status.State === 'down');
  const host = WORKERS.find((one) => down.some(({ Description }) => Description.Hostname === one));
  if (host === undefined) {
    return false;
  }
  const ids = down.filter(({ Description }) => Description.Hostname === host).map(({ ID }) => ID);
  const isAway = (await hosts.readyEntry(host)) === undefined;
  const { stderr } = await day.type(`skein node rm ${ids.join(' ')}`);
  if (isAway) {
    hosts.outside.add(host);
  }
  for (const database of day.databases.filter(({ volume }) => stderr.includes(`Gave up volume ${volume}`))) {
    day.note(`  ${database.stack} is given up`);
    const isLost = database.place === 'lost' || (isAway && database.place === host);
    expect(isLost && !database.ledger.hasBackup, `\`node rm\` may give up ${database.stack}`).toBe(true);
    database.ledger.giveUp();
    database.place = 'given-up';
  }
  return true;
}

async function bringOneBack(day: Day): Promise<boolean> {
  const usable = await day.hosts.usable();
  const host = HOSTS.find((one) => !usable.includes(one));
  if (host !== undefined) {
    await bringBack(day, host);
  }
  return host !== undefined;
}

/** Ends whatever trouble the host has. */
export async function bringBack(day: Day, host: Host): Promise<void> {
  const { hosts } = day;
  if (hosts.diskless.has(host)) {
    day.note(`  ${host} boots with its disk`);
    await hosts.bootWithDisk(host);
  }
  if (hosts.dead.has(host)) {
    day.note(`  ${host} boots`);
    await hosts.boot(host);
  }
  if (hosts.outside.has(host)) {
    day.note(`  ${host} joins again`);
    await hosts.join(host);
  }
  const node = await hosts.readyEntry(host);
  if (node?.Spec.Availability !== 'active') {
    await day.type(`skein node update --availability active ${node?.ID}`);
  }
}
