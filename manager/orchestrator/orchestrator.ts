// Starts and stops the loops of the orchestrator on the leader: the service loop (replicas, restarts, updates), the
// constraint enforcer, the task reaper, drains, schedules, held updates and one-off commands.
// They communicate only through the store.
import type { Startable } from '../../shared/lifecycle.ts';
import { DueLoop } from '../store/loops/due_loop.ts';
import { ConstraintEnforcer } from './loops/constraint_enforcer.ts';
import { Drains } from './loops/drains.ts';
import { HeldUpdates } from './loops/held_updates.ts';
import type { LoopDependencies } from './loops/loop_dependencies.ts';
import { OneOffs } from './loops/one_offs.ts';
import { Schedules } from './loops/schedules.ts';
import { ServiceLoop } from './loops/service_loop.ts';
import { TaskReaper } from './loops/task_reaper.ts';

export class Orchestrator implements Startable {
  private readonly parts: readonly Startable[];

  constructor(dependencies: LoopDependencies) {
    const of = (loop: string): LoopDependencies => ({
      ...dependencies,
      log: dependencies.log.child({ loop }),
    });
    this.parts = [
      new ServiceLoop(of('services')),
      new ConstraintEnforcer(of('constraint-enforcer')),
      new TaskReaper(of('task-reaper')),
      new DueLoop(of('drains'), new Drains(of('drains'))),
      new DueLoop(of('schedules'), new Schedules(of('schedules'))),
      new DueLoop(of('held-updates'), new HeldUpdates(of('held-updates'))),
      new DueLoop(of('one-offs'), new OneOffs(of('one-offs'))),
    ];
  }

  async start(): Promise<void> {
    for (const part of this.parts) {
      await part.start();
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.parts.map((part) => part.stop()));
  }
}
