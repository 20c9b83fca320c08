// What the operator does to passwords, grants and certificates.
import { eventually } from '../../support/eventually.ts';
import { HOSTS } from '../machines.ts';
import { addGrantLine } from '../scene.ts';
import { LOGIN, statusWith } from '../visitors.ts';
import type { World } from '../world.ts';
import type { Step, Targets } from './step.ts';

const WAIT_MS = 30_000;
/** As Docker's, the command waits for each node, also for one that has left. A person would end it. */
const ROTATE = 'timeout 120 skein swarm ca --rotate -q';

export const TRUST_STEPS: readonly Step[] = [
  { name: 'rotate a secret', kind: 'gentle', take: rotateSecret },
  { name: 'change a login', kind: 'gentle', take: changeLogin },
  { name: 'rotate the root', kind: 'gentle', take: ({ terminal }) => terminal.type(ROTATE) },
  { name: 'remove a grant', kind: 'gentle', take: removeGrant },
];

async function rotateSecret({ terminal }: World, { writer }: Targets): Promise<void> {
  const { application, project } = writer;
  const value = `rotated-${project.fresh()}.`;
  project.write('rotating.secret', value);
  await project.deploy();
  const line = `skein stack exec -T --stack ${project.stack} ${application.services.web} sh -c 'cat /run/secrets/rotating*'`;
  if (!(await terminal.type(line, { isCi: true })).stdout.includes(value)) {
    throw new Error(`${project.stack} runs without its new secret`);
  }
}

async function changeLogin({ reader }: World): Promise<void> {
  const { project } = reader;
  const before = `guest:password-${project.fresh()}`;
  const after = `guest:password-${project.fresh()}`;
  for (const login of [before, after]) {
    project.write('users.txt', `${LOGIN}\n${login}\n`);
    await project.deploy();
  }
  for (const _host of HOSTS) {
    await eventually('only the new password opens', WAIT_MS, async () => {
      const site = reader.site();
      return (await statusWith(site, before)) === 401 && (await statusWith(site, after)) === 200;
    });
  }
}

async function removeGrant(world: World): Promise<void> {
  const { machines, terminal } = world;
  const isAccepted = async () => {
    const hosts = HOSTS.filter((host) => !machines.troubled.has(host));
    const results = hosts.map((host) => terminal.quietly('skein service ls', { host, isCi: true }));
    return (await Promise.all(results)).map(({ code }) => code === 0);
  };
  await terminal.attempt('skein access rm ci');
  await eventually('no manager takes the key', WAIT_MS, async () => !(await isAccepted()).includes(true));
  await terminal.type(addGrantLine(world));
  await eventually('each manager takes the key', WAIT_MS, async () => !(await isAccepted()).includes(false));
}
