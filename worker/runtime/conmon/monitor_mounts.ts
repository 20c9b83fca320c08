// Gives conmon a mount namespace without the mounts of other containers. The OCI runtime copies, reads and unmounts all
// mounts that it sees. Among the host's mounts, each start would cost more than the one before.
import { realpath } from 'node:fs/promises';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { mountsAbove } from '../../kernel/mounts/mount_table.ts';
import { MountTemplate } from '../../kernel/mounts/mount_template.ts';
import type { OciSpec } from '../spec/oci_spec.ts';

/** Where programs find their libraries, their settings and devices. */
const SYSTEM_PATHS = ['/proc', '/dev/null', '/dev/urandom', '/etc', '/lib', '/usr/lib', '/usr/local/lib'];
/** Each start takes it anew, because cgroups and AppArmor's files can be mounted after skeind has started. */
const KERNEL_FILES = '/sys';

/** The parts of a config that can name files of the host. */
export interface NeededFiles extends Pick<OciSpec, 'root' | 'mounts' | 'hooks' | 'annotations'> {
  readonly process: Pick<OciSpec['process'], 'terminal'>;
  readonly linux: Pick<OciSpec['linux'], 'namespaces' | 'seccomp'>;
}

export interface MonitorMountsDependencies {
  readonly log: Logger;
  /** Starts the program before it returns, and rejects if that does not run. */
  readonly trial: (program: string) => Promise<void>;
}

export interface MonitorMountsOptions {
  /** conmon, the OCI runtimes and the init program of containers. */
  readonly programs: readonly string[];
  /** Where they write. */
  readonly directories: readonly string[];
}

export class MonitorMounts {
  private readonly dependencies: MonitorMountsDependencies;
  private readonly options: MonitorMountsOptions;
  private template: MountTemplate | undefined;

  constructor(dependencies: MonitorMountsDependencies, options: MonitorMountsOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  /** Never rejects. */
  async start(): Promise<void> {
    const { programs, directories } = this.options;
    const paths = [...SYSTEM_PATHS, ...programs, ...directories];
    try {
      const targets = await Promise.all(paths.map((path) => realpath(path).catch(() => path)));
      const template = new MountTemplate(await mountsAbove([...paths, ...targets]));
      this.template = template;
      await template.inCopy([KERNEL_FILES], () => Promise.all(programs.map(this.dependencies.trial)));
    } catch (error) {
      this.stop();
      this.noteFailure(error);
    }
  }

  stop(): void {
    this.template?.close();
    this.template = undefined;
  }

  /**
   * @param own the container's directories on skeind's own disks
   * @param spawn starts conmon. If it throws, it must have started nothing.
   * @returns undefined if conmon must start among the host's mounts
   */
  spawn<T>(config: NeededFiles, own: readonly string[], spawn: () => T): T | undefined {
    if (needsHostMounts(config, [...own, ...this.options.programs])) {
      return undefined;
    }
    const pinned = config.linux.namespaces.flatMap(({ path }) =>
      path === undefined || path.startsWith('/proc/') ? [] : [path],
    );
    try {
      return this.template?.inCopy([KERNEL_FILES, ...own, ...pinned], spawn);
    } catch (error) {
      this.noteFailure(error);
      return undefined;
    }
  }

  private noteFailure(error: unknown): void {
    this.dependencies.log.info(
      { error: errorMessage(error) },
      "conmon starts among the host's mounts, which is slower",
    );
  }
}

/**
 * Other sources of mounts are not added to the namespace, because a dead file server would stop skeind's thread. Hooks and
 * annotations may name any file, and conmon keeps the socket for a terminal in /tmp.
 */
function needsHostMounts(config: NeededFiles, known: readonly string[]): boolean {
  const { root, mounts, hooks, annotations, process, linux } = config;
  const isKnown = (path: string) => known.some((one) => path === one || path.startsWith(`${one}/`));
  return (
    !isKnown(root.path) ||
    mounts.some(({ source = '' }) => source.includes('/') && !isKnown(source)) ||
    hooks !== undefined ||
    Object.keys(annotations).length > 0 ||
    linux.seccomp?.listenerPath !== undefined ||
    process.terminal
  );
}
