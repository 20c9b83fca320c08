// Lists the volumes without a name that this node's tasks write. Only the node knows those that an image declares.
import { isId } from '../../shared/ids.ts';
import type { UnnamedVolume } from '../../shared/protocol/backup.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { ANONYMOUS_LABEL } from '../volume/api.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';

export async function unnamedVolumes({
  runtime,
  volumes,
}: {
  readonly runtime: Pick<ContainerRuntime, 'get'>;
  readonly volumes: Pick<LocalVolumes, 'list'>;
}): Promise<readonly UnnamedVolume[]> {
  return (await volumes.list()).flatMap(({ labels, mountpoint }) => {
    const taskId = labels[ANONYMOUS_LABEL] ?? '';
    const container = isId(taskId) ? runtime.get(taskId) : undefined;
    const mounts = container?.phase === 'running' ? container.mounts : [];
    return mounts
      .filter(({ source, readOnly }) => source === mountpoint && !readOnly)
      .map(({ target }) => ({ taskId, target }));
  });
}
