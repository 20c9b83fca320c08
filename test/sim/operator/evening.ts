// The end of an operator's history. Faults are over, and hosts and disks that can return have returned. Where the data is
// in place, its task must then run without a person.
import type { ReadView } from '../../../manager/store/api.ts';
import { isTerminal } from '../../../shared/model/task.ts';
import { allows, siteOf } from '../../../manager/homes/whereabouts.ts';
import { Violation } from '../world.ts';
import { type Application, constraintsOf, servicesOf } from './applications.ts';
import type { Day } from './day.ts';

/** Longer than the faults of the last step. */
const FAULTS_MS = 6_000;
/** Within this time, a task runs on data that is in place. */
const START_MS = 60_000;

export async function endDay(day: Day): Promise<void> {
  const { terminal, hosts } = day;
  await terminal.sleep(FAULTS_MS);
  terminal.log('faults are over');
  await day.returnDisks();
  while (hosts.vacancies.length > 0) {
    await hosts.join();
  }
  await hosts.activateAll();
  const waits = () => {
    const view = terminal.simulation.fleet.leader()?.manager?.parts.store.view;
    return view === undefined
      ? ['nobody leads']
      : day.applications.flatMap((one) => needlessWaits(day, view, one));
  };
  if (!(await terminal.until(START_MS, () => waits().length === 0))) {
    throw new Violation('no-needless-wait', waits().join('. '));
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
        account.isForked ||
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
