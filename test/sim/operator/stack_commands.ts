// `skein stack deploy`, `rollback` and `rm`. The real call takes each plan, and the real driver carries it out. The operator
// does not follow a rollout, so later commands meet it on its way, or on its way back.
import { openOperations } from '../../../manager/operations/records.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { type Random, randomInt } from '../../../shared/random.ts';
import { submission } from '../../support/rollouts.ts';
import { localContext } from '../machine/agent_process.ts';
import type { ManagerProcess } from '../machine/manager_process.ts';
import { Violation } from '../world.ts';
import { stackOf } from './applications.ts';
import type { Terminal } from './terminal.ts';

/** So short that many releases fail, some in the middle of their update. */
const TIMEOUT_MS = { least: 100, most: 3_000 };
const TURN = { lookMs: 500, looks: 20 };
/** Longer than a rollout waits for the tasks of a removed service, on its way and back. */
const END_MS = 300_000;

export class StackCommands {
  readonly counts = { rollouts: 0, undone: 0 };
  private readonly terminal: Terminal;
  private readonly random: Random;
  /** The spec of each stack's releases, oldest first. */
  private readonly releases = new Map<string, readonly ServiceSpec[]>();

  constructor(terminal: Terminal) {
    this.terminal = terminal;
    this.random = terminal.simulation.world.random('rollouts');
  }

  /**
   * With `--prune`.
   * @param present the stack's service, to which the first rollback leads
   */
  async rollOut(text: string, spec: ServiceSpec, present: Service | undefined): Promise<void> {
    const stack = stackOf({ spec });
    const rollsBackOnFailure = this.random.next() < 0.5;
    const timeoutMs = randomInt(this.random, TIMEOUT_MS.least, TIMEOUT_MS.most);
    const flags = `within ${timeoutMs} ms${rollsBackOnFailure ? ', or back' : ''}`;
    const ending = await this.terminal.type(`skein ${text} ${flags}`, async (leader) => {
      await this.awaitTurn(leader, stack);
      // The command plans when it has its turn, because the rollout before it may have brought a service back.
      const removedFirst = [...leader.parts.store.view.all('service')]
        .filter((service) => stackOf(service) === stack && service.spec.name !== spec.name)
        .map(({ id }) => id);
      const request = submission(leader.parts.store.view, stack, [spec], {
        removedFirst,
        rollsBackOnFailure,
      });
      await leader.control.submitRollout({ ...request, timeoutMs }, localContext());
    });
    if (ending === 'done') {
      this.counts.rollouts += 1;
      this.releases.set(stack, [...(this.releases.get(stack) ?? [present?.spec ?? spec]), spec]);
    }
  }

  /** The spec of the release before the last one. */
  previousSpec(present: Service): ServiceSpec | undefined {
    return this.releases.get(stackOf(present))?.at(-2);
  }

  /** Ends the open rollout and removes the releases. The caller removes the services. */
  async remove(name: string): Promise<void> {
    if (this.releases.delete(name)) {
      await this.terminal.type(`stack rm ${name}`, ({ control }) =>
        control.removeStack({ name, author: 'root', isUnderWay: false }, localContext()),
      );
    }
  }

  async awaitAll(): Promise<void> {
    const { terminal } = this;
    const isOver = () => {
      const view = terminal.simulation.fleet.leader()?.manager?.parts.store.view;
      return view !== undefined && openOperations(view).every(({ kind }) => kind !== 'rollout');
    };
    if (!(await terminal.until(END_MS, isOver))) {
      throw new Violation('bounded', 'a rollout never ends');
    }
    const operations = [...(await terminal.view()).all('operation')];
    this.counts.undone = operations.filter((one) => one.kind === 'rollout' && one.rollout.isUndoing).length;
  }

  /** The submit call refuses the plan if the stack is still busy after this. */
  private async awaitTurn({ control }: ManagerProcess, name: string): Promise<void> {
    for (let looks = 0; looks < TURN.looks; looks += 1) {
      if (
        !(
          await control.getStack(
            { name, isAwaited: true, place: '', waitedMs: 0, isLeaving: false },
            localContext(),
          )
        ).isBusy
      ) {
        return;
      }
      await this.terminal.sleep(TURN.lookMs);
    }
  }
}
