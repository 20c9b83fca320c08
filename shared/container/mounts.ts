// Finds what is wrong with a mount of a container, in Docker's words. Pure.
import { posix } from 'node:path';
import type { Mount } from '../model/container.ts';
import { cleanTarget } from '../mount_target.ts';

/** Why the mount cannot work, as a sentence; undefined when it can. */
export function mountProblem(mount: Mount): string | undefined {
  const problem = targetProblem(mount.target) ?? sourceProblem(mount);
  return problem === undefined ? undefined : `invalid mount config for type "${mount.type}": ${problem}`;
}

/** Apart from `mountProblem`, because releases before 1.0.0 stored services with such a subpath. */
export function subpathProblem(subpath = ''): string | undefined {
  return /^(?:\/|\.\.(?:\/|$))/.test(posix.normalize(subpath))
    ? 'subpath must be a relative path within the volume'
    : undefined;
}

export function targetProblem(target: string): string | undefined {
  if (target === '') {
    return 'field Target must not be empty';
  }
  if (!target.startsWith('/')) {
    return `invalid mount path: '${target}' mount path must be absolute`;
  }
  return cleanTarget(target) === '/' ? "invalid specification: destination can't be '/'" : undefined;
}

function sourceProblem({ type, source, tmpfs }: Mount): string | undefined {
  if (type === 'bind' && source === '') {
    return 'field Source must not be empty';
  }
  if (type === 'bind' && !source.startsWith('/')) {
    return `invalid mount path: '${source}' mount path must be absolute`;
  }
  if (type === 'tmpfs' && source !== '') {
    return 'field Source must not be specified';
  }
  return (tmpfs?.sizeBytes ?? 0) < 0 ? 'the size of a tmpfs cannot be negative' : undefined;
}
