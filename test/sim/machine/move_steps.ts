// Simulates the nodes' steps of a move. A volume's files are its rows. The real `Grants` refuse old rounds.
import type { Clock } from '../../../shared/clock.ts';
import type { DataMove } from '../../../shared/model/volumes/data_move.ts';
import type { MoveSteps } from '../../../shared/protocol/move_steps.ts';
import { type Random, randomInt } from '../../../shared/random.ts';
import { moveInterrupted, moveRefused, roundOver } from '../../../worker/volume/move/errors.ts';
import { volumeNotFound } from '../../../worker/volume/errors.ts';
import type { Executor, Machine } from './executor.ts';

export interface StepSurroundings {
  readonly clock: Clock;
  readonly random: Random;
  /** Undefined while the leader cannot reach the node's daemon. */
  readonly reach: (nodeId: string) => Executor | undefined;
}

export function simulatedSteps(
  { clock, random, reach }: StepSurroundings,
  id: string,
  move: DataMove,
  signal: AbortSignal,
): MoveSteps {
  const { names, from, to } = move;
  const round = { id, round: move.round, names };
  const travel = async (nodeId: string): Promise<Executor> => {
    // A request that is under way arrives, also if its leader has been replaced.
    await clock.sleep(randomInt(random, 1, 60));
    return reach(nodeId) ?? Promise.reject(moveInterrupted('no connection'));
  };
  const at = async <T>(nodeId: string, step: (node: Executor) => T | Promise<T>): Promise<T> => {
    const result = await step(await travel(nodeId));
    await travel(nodeId);
    return result;
  };
  const granted = <T>(side: 'source' | 'target', step: (machine: Machine) => T) =>
    at((side === 'source' ? from : to).nodeId, ({ grants, machine }) =>
      grants.run(round, side, signal, async () => step(machine)),
    );
  const requireUnused = (machine: Machine) => {
    if (names.some((name) => machine.writes(name))) {
      throw moveRefused('a container uses the volume');
    }
  };
  return {
    offer: async () => {
      await at(from.nodeId, ({ grants }) => grants.begin(round, 'source'));
      return { volumes: [], shipped: [], bytes: 0, diskBytes: 0 };
    },
    accept: () => at(to.nodeId, ({ grants }) => grants.begin(round, 'target')),
    mark: async (isFinal) => {
      await granted('source', (machine) => isFinal && requireUnused(machine));
      return clock.now();
    },
    copy: async ({ name }) => {
      const files = await granted('source', (machine) => machine.data.visible.get(name)?.rows ?? raise(name));
      await granted('target', ({ staged }) => staged.set(id, new Map(staged.get(id)).set(name, files)));
      return true;
    },
    flush: () => granted('target', () => undefined),
    install: () =>
      at(to.nodeId, (node) => {
        const staged = node.machine.staged.get(id);
        if (staged === undefined) {
          throw roundOver();
        }
        requireUnused(node.machine);
        for (const [name, files] of staged) {
          node.volumes.install(name, files, id);
        }
        staged.clear();
        return [];
      }),
    confirm: () => at(from.nodeId, ({ machine }) => requireUnused(machine)),
    end: (nodeId) =>
      at(nodeId, ({ grants, machine }) => {
        grants.end(id);
        machine.staged.delete(id);
        return names.filter((name) => machine.data.visible.has(name));
      }),
  };
}

function raise(name: string): never {
  throw volumeNotFound(name);
}
