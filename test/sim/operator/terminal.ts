// Sends the operator's commands to the leader, and says how each has ended. It tells the ledger of those that give up data.
import type { ReadView } from '../../../manager/store/api.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { ManagerProcess } from '../machine/manager_process.ts';
import type { Simulation } from '../simulation.ts';
import { Violation } from '../world.ts';
import type { Account, Ledger } from './ledger.ts';

/** `unknown`: it may have been committed. By now it either has been, or never will be. */
export type Ending = 'done' | 'refused' | 'unknown';
export type Command = (leader: ManagerProcess) => Promise<unknown>;

/** Longer than the limit of any call, and than a backup's wait for a move. */
const ANSWER_MS = 900_000;
const LOOK_MS = 100;
/** Longer than every fault, and than the election after it. */
const LEADER_MS = 60_000;
const REFUSALS: readonly SkeinError['kind'][] = [
  'invalid',
  'not-found',
  'conflict',
  'already-exists',
  'not-implemented',
];

export function isRefusal(error: unknown): boolean {
  return error instanceof SkeinError && REFUSALS.includes(error.kind);
}

export class Terminal {
  readonly counts = { done: 0, refused: 0, unknown: 0 };
  readonly simulation: Simulation;
  readonly ledger: Ledger;

  constructor(simulation: Simulation, ledger: Ledger) {
    this.simulation = simulation;
    this.ledger = ledger;
  }

  log(text: string): void {
    this.simulation.world.log('operator', text);
  }

  sleep(ms: number): Promise<void> {
    const { world, harness } = this.simulation;
    return new Promise((resolve) => void world.schedule(harness, ms, resolve));
  }

  /** @returns whether it came true in time */
  async until(limitMs: number, holds: () => boolean): Promise<boolean> {
    for (let waited = 0; waited < limitMs && !holds(); waited += LOOK_MS) {
      await this.sleep(LOOK_MS);
    }
    return holds();
  }

  /** Waits for a leader that has all that was committed, and that nothing older can follow. */
  async leader(): Promise<ManagerProcess> {
    const { world, fleet } = this.simulation;
    for (const end = world.now + LEADER_MS; world.now < end; await this.sleep(LOOK_MS)) {
      const leader = fleet.leader()?.manager;
      const write = leader?.parts.store.update((tx) => {
        for (const cluster of tx.all('cluster')) {
          tx.update('cluster', cluster);
        }
      });
      if (
        leader &&
        write &&
        (await this.answer(leader, write).then(
          () => true,
          () => false,
        ))
      ) {
        return leader;
      }
    }
    throw new Violation('comes-to-rest', `nobody leads for ${LEADER_MS} ms`);
  }

  async view(): Promise<ReadView> {
    return (await this.leader()).parts.store.view;
  }

  async type(text: string, command: Command): Promise<Ending> {
    const leader = await this.leader();
    this.log(`$ ${text}`);
    const ending = await this.answer(leader, command(leader)).then(
      (): Ending => 'done',
      (error: unknown) => this.endingOf(error),
    );
    this.counts[ending] += 1;
    if (ending === 'unknown') {
      await this.leader();
    }
    return ending;
  }

  /** For a command of which the manual says that it gives up data. */
  async giveUp(accounts: readonly Account[], text: string, command: Command): Promise<Ending> {
    const ending = await this.type(text, (leader) => {
      for (const account of accounts) {
        this.ledger.doubt(account);
      }
      return command(leader);
    });
    for (const account of accounts) {
      if (ending === 'refused') {
        this.ledger.refuse(account);
      } else {
        this.ledger.giveUp(account);
      }
    }
    return ending;
  }

  /** Rejects when the manager dies, as a connection to it would. */
  private async answer<T>(leader: ManagerProcess, work: Promise<T>): Promise<T> {
    const { fleet } = this.simulation;
    let isOver = false;
    const death = this.until(
      ANSWER_MS,
      () => isOver || !fleet.hosts.some(({ manager }) => manager === leader),
    );
    const lost = death.then(() => Promise.reject(new SkeinError('unavailable', 'no-answer', 'no answer')));
    return Promise.race([work, lost]).finally(() => {
      isOver = true;
    });
  }

  private endingOf(error: unknown): Ending {
    if (error instanceof Violation) {
      throw error;
    }
    if (!(error instanceof SkeinError) || error.kind === 'internal') {
      throw new Violation('no-internal-error', errorMessage(error), error);
    }
    this.log(`  ${error.message}`);
    return isRefusal(error) ? 'refused' : 'unknown';
  }
}
