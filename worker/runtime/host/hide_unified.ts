// crun refuses to create a container on hybrid cgroups. On such a host, it gets a mount namespace in which a new tmpfs
// covers the unified hierarchy. crun still writes files there, and they end with the namespace.
import { execFile } from 'node:child_process';
import { mount } from '../../kernel/mounts/mount.ts';

const UNIFIED = '/sys/fs/cgroup/unified';
/** The trial takes 3 ms. */
const TRIAL_LIMIT_MS = 10_000;

/** A program and its arguments. The program to run in the namespace follows them. */
type Words = readonly [string, ...string[]];

export interface HideUnified {
  readonly plain: Words;
  /** For a container whose mounts follow the host's, or reach the host. */
  readonly propagating: Words;
}

/** For a thread that is in a private mount namespace already. */
export function coverUnified(): void {
  mount('none', UNIFIED, 'tmpfs');
}

/**
 * @param programs their paths
 * @returns undefined if util-linux's `unshare` or a shell is missing
 */
export async function hideUnifiedWith(
  programs: Readonly<Record<'busybox' | 'unshare' | 'shell', string | undefined>>,
): Promise<HideUnified | undefined> {
  const { busybox, unshare, shell } = programs;
  if (unshare === undefined || shell === undefined) {
    return undefined;
  }
  const cover = `-t tmpfs none ${UNIFIED} && exec "$@"`;
  // The cover itself must not reach the host.
  const apart = `mount --make-private ${UNIFIED} && mount -cin ${cover}`;
  const propagating: Words = [unshare, '-m', '--propagation', 'unchanged', shell, '-c', apart, shell];
  if (busybox !== undefined) {
    // busybox starts in half the time. Its version 1.35 fails with `--propagation unchanged`.
    const plain: Words = [busybox, 'unshare', '-m', busybox, 'sh', '-c', `"$0" mount -n ${cover}`, busybox];
    if (await succeeds([...plain, busybox, 'true'])) {
      return { plain, propagating };
    }
  }
  return { plain: [unshare, '-m', shell, '-c', `mount -cin ${cover}`, shell], propagating };
}

function succeeds([file, ...args]: Words): Promise<boolean> {
  return new Promise((resolve) => {
    execFile(file, args, { timeout: TRIAL_LIMIT_MS }, (error) => resolve(error === null));
  });
}
