// The operator deploys a typo in a volume's name or path, and corrects it. skein must say that the rows are left behind.
import { checkData } from '../../../shared/doctor/data_checks.ts';
import type { Mount } from '../../../shared/model/container.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { localContext } from '../machine/agent_process.ts';
import type { ManagerProcess } from '../machine/manager_process.ts';
import { Violation } from '../world.ts';
import { type Application, servicesOf } from './applications.ts';
import type { ServiceCommands } from './service_commands.ts';
import type { Terminal } from './terminal.ts';

interface Day {
  readonly terminal: Terminal;
  readonly services: ServiceCommands;
}

/** The service runs with the typo for so long. */
const TYPO_MS = 1_500;
/** Faults may keep a correction from the store. */
const MAX_CORRECTIONS = 10;

export async function deployTypo(
  day: Day,
  application: Application,
  part: 'source' | 'target',
): Promise<void> {
  const { terminal } = day;
  const [name = ''] = application.names;
  const [service, twin] = servicesOf(await terminal.view(), application);
  if (service === undefined || twin !== undefined) {
    return;
  }
  const typo = `${application[part]}-typo${service.meta.version}`;
  await terminal.type(`service update ${service.spec.name}: ${typo}`, async (leader) => {
    const stored = leader.parts.store.view.get('service', service.id);
    if (stored === undefined || !servesRows(day, leader, stored, name)) {
      return;
    }
    const spec = withMounts(stored.spec, (mount) => ({ ...mount, [part]: typo }));
    const request = { ref: stored.id, version: stored.meta.version, spec, rollback: 'none' } as const;
    const { warnings } = await leader.control.updateService(request, localContext());
    if (!warnings.some((text) => text.includes(`${name} on `) && text.includes('behind'))) {
      throw new Violation('told', `${spec.name} leaves ${name}, and the answer is [${warnings.join('. ')}]`);
    }
  });
  await terminal.sleep(TYPO_MS);
  await correct(day, application);
  await terminal.type('doctor', async ({ control }) => {
    const { copies } = await control.listData({ node: '' }, localContext());
    const wrong = checkData(copies).find(
      ({ subject, problem }) => subject?.name === name && problem.includes(typo),
    );
    if (wrong !== undefined) {
      throw new Violation('told', `the typo is corrected, and the doctor says: ${wrong.problem}`);
    }
  });
}

/** True if a client has rows from the service, and the store has the start of its task. */
function servesRows(
  { terminal: { ledger } }: Day,
  leader: ManagerProcess,
  { id }: Service,
  name: string,
): boolean {
  const account = ledger.of(name);
  const isKnownToRun = ({ id: taskId }: { readonly id: string }) => {
    const task = leader.parts.store.view.get('task', taskId);
    return task?.serviceId === id && task.desiredState === 'running' && task.status.state === 'running';
  };
  const isSettled = account.typed.length === 0 && !ledger.needsPerson(account);
  return isSettled && account.rows.length > 0 && ledger.serversOf(account).some(isKnownToRun);
}

/** Also the previous spec, because the ledger follows no rows through a rollback to the typo. */
async function correct(day: Day, application: Application): Promise<void> {
  const isRight = ({ source, target }: Mount) =>
    source === application.source && target === application.target;
  for (let round = 0; round < MAX_CORRECTIONS; round += 1) {
    const service = await day.services.find(application);
    const specs = [service?.spec, service?.previousSpec];
    if (specs.every((spec) => spec?.task.container.mounts.every(isRight) ?? true)) {
      return;
    }
    await day.services.deploy('docker', application);
  }
  throw new Violation('told', `skein refuses the return of ${application.name} to its data`);
}

function withMounts(spec: ServiceSpec, change: (mount: Mount) => Mount): ServiceSpec {
  const { container } = spec.task;
  return {
    ...spec,
    task: { ...spec.task, container: { ...container, mounts: container.mounts.map(change) } },
  };
}
