// What CI and the operator do to stacks. None of it may lose an entry, whether skein obeys or refuses.
import { expect } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { judgePushes } from '../judges/order.ts';
import { HOSTS } from '../machines.ts';
import type { Writer } from '../visitors.ts';
import { RENAMED, type World } from '../world.ts';
import type { Step, Targets } from './step.ts';

/** The stack under which the operator deploys a second server by mistake. */
export const SECOND_STACK = 'renamed';
const WAIT_MS = 120_000;
/** As Docker's, the command waits for as long as the tasks fail. A person would end it. */
const SCALE = 'timeout 120 skein service scale';

export const STACK_STEPS: readonly Step[] = [
  { name: 'deploy', kind: 'gentle', take: deploy },
  { name: 'push four times', kind: 'gentle', take: (world) => judgePushes(world, world.reader.project) },
  { name: 'deploy with a constraint', kind: 'sound', take: deployWithConstraint },
  { name: 'roll back', kind: 'gentle', take: rollBack },
  { name: 'rename the database', kind: 'gentle', take: renameDatabase },
  { name: 'rename the stack', kind: 'fault', take: renameStack },
  { name: 'scale the database up', kind: 'gentle', take: scaleDatabase },
  { name: 'scale the site', kind: 'gentle', take: scaleSite },
  { name: 'scale to 0 and prune', kind: 'fault', take: scaleToZero },
  { name: 'remove the stack and prune', kind: 'sound', take: removeStack },
  { name: 'prune', kind: 'gentle', take: prune },
  { name: 'stop and start', kind: 'sound', take: stopAndStart },
  { name: 'change a domain', kind: 'sound', take: changeDomain },
  { name: 'release a broken version', kind: 'fault', take: releaseBroken },
  { name: 'change the version of the database', kind: 'fault', take: changeVersion },
];

async function deploy(_world: World, { visitor: { project } }: Targets): Promise<void> {
  project.variables['RELEASE'] = project.fresh();
  await project.deploy();
}

/** skein refuses it if the data lives elsewhere. */
async function deployWithConstraint(world: World, { visitor: { project } }: Targets): Promise<void> {
  await project.attemptDeploy({ flags: `--constraint node.hostname==${world.pick(HOSTS)}` });
  await project.deploy();
}

async function rollBack({ terminal }: World, { visitor: { project } }: Targets): Promise<void> {
  await project.deploy();
  await project.deploy({ variables: { RELEASE: project.fresh() } });
  await terminal.type(`skein stack rollback -q -y ${project.stack}`, { isCi: true });
}

function databaseKey({ project, application }: Writer): string {
  return RENAMED in project.read().services ? RENAMED : application.services.database;
}

async function renameDatabase(_world: World, { writer }: Targets): Promise<void> {
  const { database } = writer.application.services;
  const from = databaseKey(writer);
  const to = from === RENAMED ? database : RENAMED;
  const renamed = (map: object) =>
    Object.fromEntries(Object.entries(map).map(([key, value]) => [key === from ? to : key, value]));
  writer.project.edit((file) => {
    file.services[from] = { ...file.services[from], networks: { default: { aliases: [database] } } };
    file.services = renamed(file.services);
    for (const service of Object.values(file.services).filter((one) => 'depends_on' in one)) {
      service['depends_on'] = renamed(service['depends_on'] as object);
    }
  });
  await writer.project.deploy();
}

/** The operator deploys the database under a new stack's name, on its old volume, and forgets the old stack. */
async function renameStack({ terminal }: World, { writer }: Targets): Promise<void> {
  const { application, project } = writer;
  const volumes = application.volumes.map((key) => [
    key,
    { name: `${project.stack}_${key}`, external: true },
  ]);
  const { code, stdout, stderr } = await project.attemptDeploy({
    isCi: false,
    stack: SECOND_STACK,
    service: databaseKey(writer),
    flags: '-d',
    override: { volumes: Object.fromEntries(volumes) },
  });
  if (code !== 0) {
    expect(stdout + stderr).toContain('second server');
    return;
  }
  try {
    await eventually('the second server waits', WAIT_MS, async () =>
      (await terminal.quietly(`skein stack ps --no-trunc ${SECOND_STACK}`)).stdout.includes('second server'),
    );
  } finally {
    await terminal.attempt(`skein stack rm -y ${SECOND_STACK}`);
  }
}

async function scaleDatabase(world: World, { writer }: Targets): Promise<void> {
  const name = (await world.databaseOf(writer)).Spec.Name;
  const { code } = await world.terminal.attempt(`skein service scale -d ${name}=2`);
  await world.terminal.type(`skein service scale -d ${name}=1`);
  expect(code, 'the exit code for a second server').not.toBe(0);
}

async function scaleSite({ terminal }: World): Promise<void> {
  await terminal.type(`${SCALE} front_web=4`, { isCi: true });
  await terminal.type(`${SCALE} front_web=2`, { isCi: true });
}

async function scaleToZero(world: World, { writer }: Targets): Promise<void> {
  const name = (await world.databaseOf(writer)).Spec.Name;
  await world.terminal.type(`${SCALE} ${name}=0`);
  await prune(world);
  await world.terminal.type(`${SCALE} ${name}=1`);
}

async function removeStack(world: World, { writer: { project } }: Targets): Promise<void> {
  await world.terminal.attempt(`skein stack rm -y ${project.stack}`, { isCi: true });
  await prune(world);
  await project.deploy();
}

async function prune({ machines, terminal }: World): Promise<void> {
  const line = 'skein system prune -f && skein volume prune -a -f';
  const hosts = HOSTS.filter((host) => !machines.troubled.has(host));
  await Promise.all(hosts.map((host) => terminal.type(line, { host })));
}

async function stopAndStart({ terminal }: World, { visitor: { project } }: Targets): Promise<void> {
  await terminal.type(`skein stack stop --stack ${project.stack}`, { isCi: true });
  await terminal.type(`skein stack start --stack ${project.stack}`, { isCi: true });
}

async function changeDomain(_world: World, { visitor }: Targets): Promise<void> {
  const { project } = visitor;
  const [first, second] = project.domains;
  const domain = project.variables['DOMAIN'] === first ? second : first;
  project.variables['DOMAIN'] = domain;
  await project.deploy();
  await eventually(`${domain} answers`, WAIT_MS, async () => {
    return (await visitor.isServed()) && visitor.site().domain === domain;
  });
}

async function releaseBroken(world: World, { visitor, writer }: Targets): Promise<void> {
  const key = visitor === writer ? writer.application.services.web : 'web';
  const { code } = await visitor.project.attemptDeploy({
    flags: world.pick(['', '--rollback-on-failure']),
    override: { services: { [key]: { entrypoint: ['/bin/sh', '-c', 'echo no luck; exit 3'] } } },
  });
  expect(code, 'the exit code of a broken release').not.toBe(0);
}

/** An upgrade in place succeeds. The way back fails, and so does an upgrade that needs a dump. */
async function changeVersion(world: World, { writer: { application, project } }: Targets): Promise<void> {
  await world.importImages(application, 13);
  const isUpgraded = project.variables['DATABASE_DEBIAN'] === '13';
  if (application.upgradesInPlace && !isUpgraded) {
    Object.assign(project.variables, { DATABASE_DEBIAN: '13', WEB_DEBIAN: '13' });
    await project.deploy();
    return;
  }
  // A restore may have brought back older files, which the older version would open.
  await project.deploy();
  const { code } = await project.attemptDeploy({ variables: { DATABASE_DEBIAN: isUpgraded ? '12' : '13' } });
  expect(code, 'the exit code of a database that cannot open its files').not.toBe(0);
}
