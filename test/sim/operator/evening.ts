// The end of an operator's history. Faults are over, and hosts and disks that can return have returned. Where the data is
// in place, its task must then run without a person.
import type { ReadView } from '../../../manager/store/api.ts';
import { isTerminal } from '../../../shared/model/task.ts';
import { allows, siteOf } from '../../../manager/data/homes/whereabouts.ts';
import { Violation } from '../world.ts';
import { followAdvice, waitsIn } from './advice.ts';
import { type Application, constraintsOf, servicesOf } from './applications.ts';
import type { Day } from './day.ts';
import { pick } from './steps.ts';

/** Longer than the faults of the last step. */
const FAULTS_MS = 6_000;
/** Within this time, a task runs on data that is in place. */
const START_MS = 60_000;
/** The operator looks at the result of an advice after this time. */
const ADVICE_MS = 4_000;
/** Two pieces of data may each need a few. */
const MAX_ADVICE = 10;

export async function endDay(day: Day): Promise<void> {
  const { terminal, hosts } = day;
  await terminal.sleep(FAULTS_MS);
  terminal.log('faults are over');
  await day.bringAllBack();
  await hosts.activateAll();
  await day.stacks.awaitAll();
  for (const application of day.applications) {
    const mode = (await day.services.find(application))?.spec.mode;
    if (mode?.kind !== 'replicated' || mode.replicas < application.names.length) {
      await day.services.deploy('docker', application);
    }
  }
  const waits = () => {
    const view = terminal.simulation.fleet.leader()?.manager?.parts.store.view;
    return view === undefined
      ? ['nobody leads']
      : day.applications.flatMap((one) => needlessWaits(day, view, one));
  };
  if (!(await terminal.until(START_MS, () => waits().length === 0))) {
    throw new Violation('no-needless-wait', waits().join('. '));
  }
  await followAllAdvice(day);
}

/** The data that is left over is lost. Its advice must lead to a task that runs. */
async function followAllAdvice(day: Day): Promise<void> {
  const { terminal } = day;
  for (let round = 0; ; round += 1) {
    await terminal.sleep(ADVICE_MS);
    const wait = pick(await waitsIn(terminal), round);
    if (wait === undefined) {
      return;
    }
    if (round === MAX_ADVICE) {
      throw new Violation('safe-advice', `no advice helps: ${wait.task.serviceName} ${wait.text}`);
    }
    await followAdvice(day, wait, true);
  }
}

function needlessWaits(
  { terminal: { ledger } }: Day,
  view: ReadView,
  application: Application,
): readonly string[] {
  return servicesOf(view, application).flatMap((service) => {
    const { mode } = service.spec;
    const accounts = application.names
      .slice(0, mode.kind === 'replicated' ? mode.replicas : 0)
      .map((name) => ledger.of(name));
    return accounts.flatMap((account) => {
      const holder = ledger.holderOf(account);
      if (
        holder === undefined ||
        ledger.needsPerson(account) ||
        ledger.serversOf(account).length > 0 ||
        !allows(view, constraintsOf(service), siteOf(view, holder.nodeId))
      ) {
        return [];
      }
      const tasks = view.tasksByService(service.id).filter(({ desiredState }) => !isTerminal(desiredState));
      const states = tasks.map(({ status, nodeId }) => `${status.state} on ${nodeId}: ${status.error}`);
      return `${account.name} is on ${holder.name}, and ${service.spec.name} is ${states.join(', ')}`;
    });
  });
}
