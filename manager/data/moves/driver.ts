// Tells the runner of operations how a move runs, when it may begin again, and how its nodes clean up.
import { poll } from '../../../shared/async/poll.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isDraining } from '../../../shared/model/move.ts';
import { holdsTasks } from '../../../shared/model/volumes/data_move.ts';
import { changeHome } from '../homes/change_home.ts';
import { copyOn } from '../homes/records.ts';
import type { Attempt } from '../../operations/attempt.ts';
import type { Driver, Tidied } from '../../operations/driver.ts';
import { asDataMove, type Move } from '../../operations/move_rows.ts';
import type { WriteTransaction } from '../../store/api.ts';
import { MoveAttempt, type MoveDependencies } from './attempt.ts';
import { endDrainOfSource } from '../move_plan/move_steps.ts';

/** A node reports a new volume within a second. */
const REPORT_WAIT = { everyMs: 200, limitMs: 30_000 };

export class MoveDriver implements Driver<Move> {
  /** All bytes pass the leader. More moves at once would only make each stop longer. */
  readonly atOnce = 2;
  private readonly dependencies: MoveDependencies;

  constructor(dependencies: MoveDependencies) {
    this.dependencies = dependencies;
  }

  async run(attempt: Attempt<Move>): Promise<void> {
    const { log, volumes } = this.dependencies;
    const { id, move } = attempt.operation;
    try {
      await new MoveAttempt(this.dependencies, attempt).run();
      log.info({ volumes: move.names.join(), node: move.to.hostname }, 'volumes have moved');
    } finally {
      volumes.progress.delete(id);
    }
  }

  /** While switching, the target may have renamed its copy. And a stopped group cannot start on a node that is being drained. */
  retry(operation: Move, tx: WriteTransaction): Move | undefined {
    const { move } = operation;
    const isStranded = holdsTasks(move) && isDraining(tx.get('node', move.from.nodeId));
    return move.phase === 'switching' || isStranded
      ? undefined
      : { ...operation, move: { ...move, phase: 'copying' } };
  }

  giveUp(operation: Move, tx: WriteTransaction): Move {
    endDrainOfSource(tx, operation.move);
    return operation;
  }

  async tidy(operation: Move, nodeId: Id, signal: AbortSignal): Promise<Tidied> {
    const { clock, volumes, steps } = this.dependencies;
    const { names, to } = operation.move;
    const told = await steps(operation.id, asDataMove(operation), signal).end(nodeId);
    const arrived = names.filter((name) => nodeId === to.nodeId && told.includes(name));
    // Until then, an older report may come that lacks them. See `removedVolumes`.
    await poll(
      { clock, signal, ...REPORT_WAIT },
      () => arrived.every((name) => volumes.get(nodeId, name)) || undefined,
    );
    return (tx) => {
      // No task may take the copy of a failed move for its data.
      for (const name of arrived.filter((one) => copyOn(tx, one, nodeId) === undefined)) {
        changeHome(tx, 'move-failed', name, {
          ...to,
          state: 'left',
          storage: 'local',
          writers: [],
          apart: [],
        });
      }
    };
  }
}
