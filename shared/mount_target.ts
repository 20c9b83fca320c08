// Checks and normalizes the path at which a mount appears in its container. Pure.
import { posix } from 'node:path';

/** Limits of the kernel: PATH_MAX with the final zero, and NAME_MAX. */
const PATH_BYTES_MAX = 4095;
const NAME_BYTES_MAX = 255;

/** The OCI runtime allows mounts in /proc only over these files, which LXCFS replaces. */
const REPLACEABLE_IN_PROC: ReadonlySet<string> = new Set(
  ['cpuinfo', 'diskstats', 'loadavg', 'meminfo', 'slabinfo', 'stat', 'swaps', 'uptime'].map(
    (name) => `/proc/${name}`,
  ),
);

/** Like Docker, treats paths that differ only by a trailing or doubled slash, `.` or `..` as equal. */
export function cleanTarget(target: string): string {
  return posix.normalize(target).replace(/(.)\/$/, '$1');
}

/**
 * Says why no node can make a mount at the path; undefined when it is valid.
 * @param source of the mount. The host's /proc may take the place of the container's.
 */
export function mountTargetProblem(target: string, source = ''): string | undefined {
  const path = cleanTarget(target);
  if (path === '/proc' && cleanTarget(source) === path) {
    return undefined;
  }
  if (path.includes('\0')) {
    return 'the path has a zero byte';
  }
  if (
    Buffer.byteLength(path) > PATH_BYTES_MAX ||
    path.split('/').some((name) => Buffer.byteLength(name) > NAME_BYTES_MAX)
  ) {
    return `the path is too long: the kernel takes ${NAME_BYTES_MAX} bytes for a name and ${PATH_BYTES_MAX} for all`;
  }
  const isInProc = path === '/proc' || path.startsWith('/proc/');
  return isInProc && !REPLACEABLE_IN_PROC.has(path)
    ? `${path} belongs to the kernel: nothing can be mounted there`
    : undefined;
}
