// Shows the real containers of this node to the guard and the watch of databases.
import type { Clock } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import type { LocalImage } from '../../worker/image/api.ts';
import type { MountGuard } from '../../worker/runtime/api.ts';
import type { ContainerRuntime } from '../../worker/runtime/runtime.ts';
import { commandOf } from '../../worker/runtime/spec/config_json.ts';
import type { NodeSight } from '../../worker/volume/databases/api.ts';
import { DatabaseWatch } from '../../worker/volume/databases/database_watch.ts';
import {
  contentOf,
  exists,
  identify,
  serversAmong,
  sightingsIn,
} from '../../worker/volume/databases/host_sight.ts';
import { ServerGuard } from '../../worker/volume/databases/server_guard.ts';
import { describeWriter } from '../../worker/volume/databases/writer.ts';
import type { LocalVolumes } from '../../worker/volume/local_volumes.ts';
import { isMountOf } from '../../worker/volume/node_data.ts';

interface DatabaseDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly runtime: ContainerRuntime;
  readonly volumes: LocalVolumes;
  readonly image: (id: Id) => LocalImage | undefined;
  readonly task: (id: Id) => ContainerTask | undefined;
  readonly plain: (
    id: Id,
  ) => { readonly name: string; readonly config: { readonly spec: ContainerSpec } } | undefined;
}

export function createDatabases(
  on: DatabaseDependencies,
  root: string,
): { readonly databases: DatabaseWatch; readonly servers: ServerGuard; readonly guardMounts: MountGuard } {
  const { clock, log, runtime, volumes } = on;
  const writerOf = (id: Id, mounts = runtime.get(id)?.mounts ?? []) => {
    if (mounts.length === 0) {
      return undefined;
    }
    const task = on.task(id);
    const plain = task === undefined ? on.plain(id) : undefined;
    const name = task?.serviceName ?? plain?.name;
    const spec = task?.spec.container ?? plain?.config.spec;
    const image = on.image(id);
    if (name === undefined || spec === undefined || image === undefined) {
      return undefined;
    }
    const words = commandOf({ spec, image: image.config });
    return describeWriter({ id, name, task, spec, image: { ...image.config, id: image.id }, words, mounts });
  };
  const sight: NodeSight = {
    containers: () => runtime.list(),
    writerOf,
    // The container may have gone.
    serversIn: async (id) => serversAmong(await runtime.living.pids(id).catch(() => [])),
    contentOf,
    identify,
    exists,
  };
  const sightings = sightingsIn({ log }, root);
  const databases = new DatabaseWatch({ clock, log, sight, sightings });
  const servers = new ServerGuard({ clock, sight, sightings });
  volumes.onRemoved((volume) => databases.forget((path) => isMountOf(volume, path)));
  const guardMounts: MountGuard = async (id, mounts) => {
    const writer = writerOf(id, mounts);
    if (writer !== undefined) {
      await servers.refuseSecond(writer);
    }
  };
  return { databases, servers, guardMounts };
}
