// This node's part in moves of volumes, as source or as target.
import type { Round } from '../../../shared/protocol/move_steps.ts';
import { Grants } from './grants.ts';
import { holderOf, MoveSource } from './source.ts';
import { Staging, type StagingDependencies } from './staging.ts';
import { MoveTarget } from './target.ts';

export class VolumeMoves {
  readonly grants = new Grants();
  readonly source: MoveSource;
  readonly target: MoveTarget;
  private readonly dependencies: StagingDependencies;

  constructor(dependencies: StagingDependencies) {
    this.dependencies = dependencies;
    this.source = new MoveSource(dependencies, this.grants);
    this.target = new MoveTarget(dependencies, this.grants);
  }

  /** @returns the volumes that this node got by the move */
  end(round: Round): Promise<readonly string[]> {
    const { volumes } = this.dependencies;
    this.grants.end(round.id);
    return this.grants.inTurn(round.id, async () => {
      await new Staging(this.dependencies, round.id).discard();
      await volumes.release(holderOf(round));
      return (await volumes.list()).filter(({ arrivedBy }) => arrivedBy === round.id).map(({ name }) => name);
    });
  }
}
