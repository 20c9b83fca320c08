// Keeps what the leader has allowed on this node: for each move one round, one side and its volumes. A later round ends the
// work of the earlier one, so a replaced leader changes nothing.
import type { Duplex } from 'node:stream';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import { Turns } from '../../../shared/async/turns.ts';
import { BoundedMap } from '../../../shared/bounded_map.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Round } from '../../../shared/protocol/move_steps.ts';
import { roundOver } from './errors.ts';

/** As many as a cluster keeps. */
const MAX_MOVES = 1_000;

type Side = 'source' | 'target';

interface Grant extends Round {
  readonly side: Side;
  readonly ending: AbortController;
  stream: Duplex | undefined;
}

export class Grants {
  private readonly grants = new BoundedMap<Id, Grant | 'ended'>(MAX_MOVES);
  private readonly turns = new Turns();

  begin(round: Round, side: Side): void {
    const before = this.grants.get(round.id);
    if (before === 'ended' || (before?.round ?? 0) > round.round) {
      throw roundOver();
    }
    this.end(round.id);
    this.grants.set(round.id, { ...round, side, ending: new AbortController(), stream: undefined });
  }

  end(id: Id): void {
    const grant = this.grants.get(id);
    if (typeof grant === 'object') {
      grant.ending.abort(roundOver());
      grant.stream?.destroy();
    }
    this.grants.set(id, 'ended');
  }

  /** The stream for the next run of rsync. */
  attach(round: Pick<Round, 'id' | 'round'>, stream: Duplex): void {
    const grant = this.find(round);
    grant.stream?.destroy();
    grant.stream = stream;
  }

  streamFor(round: Round, name: string): Duplex {
    const { names, stream } = this.find(round);
    if (!names.includes(name) || stream === undefined || stream.destroyed) {
      throw roundOver();
    }
    return stream;
  }

  /** Runs a step when the steps before it have ended. */
  run<T>(
    round: Round,
    side: Side,
    signal: AbortSignal,
    step: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    return this.inTurn(round.id, async () => {
      const grant = this.find(round);
      if (grant.side !== side) {
        throw roundOver();
      }
      const ending = new ChildAbort(signal, grant.ending.signal);
      return step(ending.signal).finally(() => ending.release());
    });
  }

  /** For the steps that must work after a restart of skeind too. */
  inTurn<T>(id: Id, step: () => Promise<T>): Promise<T> {
    return this.turns.run(id, step);
  }

  private find({ id, round }: Pick<Round, 'id' | 'round'>): Grant {
    const grant = this.grants.get(id);
    if (typeof grant !== 'object' || grant.round !== round) {
      throw roundOver();
    }
    return grant;
  }
}
