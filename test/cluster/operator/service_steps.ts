// What the operator does to stacks and services. None of it may give up a row, whether skein obeys or refuses.
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import { eventually } from '../support/eventually.ts';
import type { Database } from './database.ts';
import type { Day } from './day.ts';
import { HOSTS } from './hosts.ts';
import type { Step } from './step.ts';

const WAIT_MS = 60_000;

export const SERVICE_STEPS: readonly Step[] = [
  { name: 'deploy', weight: 2, take: (day) => deployAgain(day, day.pick(day.databases)) },
  { name: 'deploy with a constraint', weight: 2, take: deployWithConstraint },
  { name: 'roll back', weight: 3, take: rollBack },
  { name: 'rename the service', weight: 2, take: renameService },
  { name: 'rename the stack', weight: 1, take: renameStack },
  { name: 'scale up', weight: 1, take: scaleUp },
  { name: 'scale to 0 and prune', weight: 1, take: scaleToZero },
  { name: 'remove the stack, prune and deploy', weight: 1, take: removeStack },
  { name: 'prune', weight: 2, take: prune },
];

export function deployLine(database: Database, flags = ''): string {
  return `skein stack deploy -c - --prune ${rolloutFlags(database)} ${flags}${database.stack}`;
}

/** A command would wait in vain for a database whose data is out of reach. */
function rolloutFlags({ isServed }: Database): string {
  return isServed ? '-q -y --timeout 2m' : '-q -y -d';
}

export async function deployAgain(day: Day, database: Database): Promise<boolean> {
  // A rollback may have brought an earlier name back.
  database.key = (await day.serviceOf(database)).Spec.Name.slice(database.stack.length + 1);
  await day.type(deployLine(database), { input: database.nextFile() });
  return true;
}

async function deployWithConstraint(day: Day): Promise<boolean> {
  const database = day.pick(day.databases);
  if (database.place === 'given-up') {
    return false;
  }
  const constraint = `--constraint node.hostname==${day.pick(HOSTS)} `;
  await day.attempt(deployLine(database, constraint), { input: database.nextFile() });
  return true;
}

async function rollBack(day: Day): Promise<boolean> {
  const database = day.pick(day.databases);
  const { Spec, PreviousSpec } = await day.serviceOf(database);
  const ofStack = `skein stack rollback ${rolloutFlags(database)} ${database.stack}`;
  // The spec before a `service scale` may have no replica.
  const wasScaled = !isDeepStrictEqual(PreviousSpec?.['Mode'], Spec['Mode']);
  const ofService = wasScaled ? ofStack : `skein service rollback -d ${Spec.Name}`;
  await day.attempt(day.pick([ofStack, ofStack, ofService]));
  return true;
}

/** The volume of an image belongs to its service's name, as under Compose. So only a named volume outlives a rename. */
async function renameService(day: Day): Promise<boolean> {
  const database = day.pick(day.databases.filter(({ hasNamedVolume }) => hasNamedVolume));
  database.key = database.key === 'db' ? 'store' : 'db';
  await day.type(deployLine(database), { input: database.nextFile() });
  return true;
}

/** The operator forgets to remove the old stack. */
async function renameStack(day: Day): Promise<boolean> {
  const database = day.pick(day.databases.filter(({ hasNamedVolume }) => hasNamedVolume));
  const line = 'skein stack deploy -c - -q -y -d renamed';
  const { code } = await day.attempt(line, { input: database.nextFile() });
  if (code === 0 && database.isServed) {
    await eventually('the second server to wait', WAIT_MS, async () =>
      (await day.attempt('skein stack ps --no-trunc renamed')).stdout.includes('would be a second server'),
    );
  }
  await day.attempt('skein stack rm -y renamed');
  return true;
}

async function scaleUp(day: Day): Promise<boolean> {
  const database = day.pick(day.databases);
  const { Spec } = await day.serviceOf(database);
  const isRefused = async () =>
    (await day.attempt(`skein service scale --dry-run ${Spec.Name}=2`)).code !== 0;
  if (database.isServed) {
    await eventually('the node to see the server', WAIT_MS, isRefused);
  }
  const { code } = await day.attempt(`skein service scale -d ${Spec.Name}=2`);
  expect(code === 0 && database.isServed, 'a second server is accepted').toBe(false);
  await day.type(`skein service scale -d ${Spec.Name}=1`);
  return true;
}

async function scaleToZero(day: Day): Promise<boolean> {
  const database = day.pick(day.databases);
  const { Spec } = await day.serviceOf(database);
  await day.type(`skein service scale ${database.isServed ? '' : '-d '}${Spec.Name}=0`);
  await prune(day);
  await day.type(`skein service scale -d ${Spec.Name}=1`);
  return true;
}

async function removeStack(day: Day): Promise<boolean> {
  const database = day.pick(day.databases);
  if (!database.isServed) {
    return false;
  }
  await day.type(`skein stack rm -y ${database.stack}`);
  await prune(day);
  await day.type(deployLine(database), { input: database.nextFile() });
  return true;
}

async function prune(day: Day): Promise<boolean> {
  const line = 'skein container prune -f && skein volume prune -a -f';
  const hosts = HOSTS.filter((host) => !day.hosts.dead.has(host));
  await Promise.all(hosts.map((host) => day.type(line, { host })));
  return true;
}
