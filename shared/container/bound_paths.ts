// The paths that a container binds, and that only some nodes may have. Pure.
import type { ContainerSpec } from '../model/container.ts';
import { cleanTarget } from '../mount_target.ts';

/** Every node has these, or skeind puts its own in their place. */
const EVERYWHERE = /^\/(?:|proc|sys|dev|(?:var\/)?run(?:\/docker\.sock)?|var\/lib\/docker(?:\/.*)?)$/;
/** Many files bind these by habit, also for hosts that lack them. */
const TIME_ZONE = /^\/etc\/(?:localtime|timezone)$/;

export interface BoundPath {
  readonly path: string;
  readonly isWritten: boolean;
}

/** Without paths that have a placeholder. */
export function boundPaths({ mounts }: Pick<ContainerSpec, 'mounts'>): readonly BoundPath[] {
  return mounts
    .filter(({ type, source }) => type === 'bind' && source.startsWith('/') && !source.includes('{{'))
    .map(({ source, readOnly }) => ({ path: cleanTarget(source), isWritten: !readOnly }))
    .filter(({ path }) => !EVERYWHERE.test(path) && !TIME_ZONE.test(path));
}
