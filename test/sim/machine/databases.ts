// Shows the containers of a simulated machine to the real guard and watch of databases.
import type { Clock } from '../../../shared/clock.ts';
import type { Logger } from '../../../shared/log.ts';
import { isContainerTask, type Task } from '../../../shared/model/task.ts';
import { serverKind } from '../../../shared/server_command.ts';
import { dataUses } from '../../../shared/task_data.ts';
import type { NodeContainer, NodeSight, Sightings } from '../../../worker/volume/databases/api.ts';
import { DatabaseWatch } from '../../../worker/volume/databases/database_watch.ts';
import { ServerGuard } from '../../../worker/volume/databases/server_guard.ts';
import { describeWriter } from '../../../worker/volume/databases/writer.ts';
import type { TaskMachine } from '../../../worker/agent/task_machine.ts';
import type { DataDisk } from './data_disk.ts';

export interface Machine {
  readonly name: string;
  readonly data: DataDisk;
  readonly kept: ReadonlyMap<
    string,
    { readonly task: Task; readonly machine: TaskMachine; readonly alive: boolean }
  >;
}

/** By the image. The command of MariaDB is a script, so only its process gives it away. */
const PROGRAMS: Readonly<Record<string, { readonly command: string; readonly process: string }>> = {
  'postgres:16': { command: 'postgres', process: 'postgres' },
  'mariadb:11': { command: '/run.sh', process: 'mariadbd' },
  'mongo:7': { command: 'mongod', process: 'mongod' },
};
const KINDS = Object.values(PROGRAMS).flatMap(({ process }) => serverKind([process]) ?? []);

/** A server makes its own file as it starts. */
export function hasFiles({ kept, data }: Pick<Machine, 'kept' | 'data'>, name: string): boolean {
  const hasServer = [...kept.values()].some(
    ({ task, alive }) => alive && dataUses(task).some((use) => use.name === name),
  );
  return hasServer || (data.visible.get(name)?.rows.length ?? 0) > 0;
}

export function simulateDatabases(
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
  { kept, data }: Machine,
): { readonly watch: DatabaseWatch; readonly guard: ServerGuard } {
  const hasRows = (name: string) => (data.visible.get(name)?.rows.length ?? 0) > 0;
  const writerOf: NodeSight['writerOf'] = (id) => {
    const task = kept.get(id)?.task;
    if (task === undefined || !isContainerTask(task)) {
      return undefined;
    }
    const spec = task.spec.container;
    const words = [PROGRAMS[spec.image]?.command ?? 'app'];
    const mounts = dataUses(task).map(({ name, isWritten }) => ({
      source: name,
      target: name,
      readOnly: !isWritten,
    }));
    const image = { id: spec.image, cmd: words, volumes: [] };
    return describeWriter({ id, name: task.serviceName, task, spec, image, words, mounts });
  };
  const sight: NodeSight = {
    containers: () =>
      Array.from(kept.values(), ({ task, machine, alive }): NodeContainer => {
        const isCreated = ['prepared', 'claiming', 'starting'].includes(machine.stage);
        const phase = alive ? 'running' : isCreated ? 'created' : 'exited';
        return { id: task.id, phase, startedAt: task.status.timestamp };
      }),
    writerOf,
    serversIn: async (id) => {
      const process = kept.get(id)?.alive ? PROGRAMS[writerOf(id)?.program.image ?? '']?.process : undefined;
      return new Set([serverKind([process ?? '']) ?? []].flat());
    },
    contentOf: async (name) => {
      const isEmpty = !hasFiles({ kept, data }, name);
      return { files: new Map(isEmpty ? [] : KINDS.map((kind) => [kind, name])), isEmpty };
    },
    identify: async (name) => ({ path: name, inode: name }),
    exists: async (name) => hasRows(name),
  };
  const sightings: Sightings = {
    all: async () => data.sightings,
    put: async (name, sighting) => {
      data.sightings.delete(name);
      if (sighting !== undefined) {
        data.sightings.set(name, sighting);
      }
    },
  };
  const watch = new DatabaseWatch({ clock, log, sight, sightings });
  return { watch, guard: new ServerGuard({ clock, sight, sightings }) };
}
