// `--userns-remap`: the root of a container is an unprivileged user of the host. Files keep the container's ids on the disk, and
// id-mapped mounts translate them. So images, volumes and stopped containers are the same with and without the flag.
import {
  chown,
  type FileHandle,
  mkdir,
  open,
  readFile,
  readlink,
  realpath,
  rm,
  stat,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import { isAtLeast } from '../../../shared/container/seccomp_profile.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import { type IdMap, idsOnHost } from '../../../shared/system_calls/id_map.ts';
import { MNT, MS, mount, umount2 } from '../../kernel/mounts/mount.ts';
import { mountsBelow } from '../../kernel/mounts/mount_table.ts';
import { O_PATH, pathOfOpen } from '../../../shared/system_calls/open_file.ts';
import {
  createOwnedNetwork,
  createUserNamespace,
  idMapOf,
  mountMapped,
  pathForOthers,
} from '../../kernel/process/user_namespace.ts';
import type { DesiredContainer } from '../api.ts';
import { mountPoint, mountRoot, unmountIfMounted } from '../bundle/rootfs.ts';
import { badSpec } from '../errors.ts';
import type { OciMount, OciSpec } from '../spec/oci_spec.ts';
import { findIdMap } from './subordinate_ids.ts';

/** The first kernel whose overlayfs takes id-mapped layers. */
const MAPPED_LAYERS = { major: 5, minor: 19 };

export interface UserRemapOptions {
  readonly root: string;
  readonly execRoot: string;
  readonly map: IdMap;
  /** The user namespace of the containers. */
  readonly forContainers: FileHandle;
  /** The same ids, and the host's root besides, because overlayfs writes as the user who mounted it. */
  readonly forMounts: FileHandle;
}

/** @throws SkeinError `bad-flag` if the ids or the kernel do not allow it */
export async function openUserRemap(
  { clock }: { readonly clock: Clock },
  options: Readonly<Record<'wish' | 'root' | 'execRoot' | 'kernelRelease', string>>,
): Promise<UserRemap> {
  if (!isAtLeast(options.kernelRelease, MAPPED_LAYERS)) {
    throw new SkeinError('invalid', 'bad-flag', '--userns-remap needs Linux 5.19 or later');
  }
  const [passwd = '', group = '', subuid = '', subgid = ''] = await Promise.all(
    ['passwd', 'group', 'subuid', 'subgid'].map((name) =>
      readFile(join('/etc', name), 'utf8').catch(() => ''),
    ),
  );
  const map = findIdMap(options.wish, { passwd, group, subuid, subgid });
  return new UserRemap(
    { clock },
    {
      map,
      root: await realpath(options.root),
      execRoot: await realpath(options.execRoot),
      forContainers: await createUserNamespace(clock, map, { hasHostRoot: false }),
      forMounts: await createUserNamespace(clock, map, { hasHostRoot: true }),
    },
  );
}

export class UserRemap {
  private readonly clock: Clock;
  private readonly options: UserRemapOptions;

  constructor({ clock }: { readonly clock: Clock }, options: UserRemapOptions) {
    this.clock = clock;
    this.options = options;
  }

  /** A network namespace for a container. The caller closes it. */
  createNetwork(): Promise<FileHandle> {
    return createOwnedNetwork(this.clock, this.options.forContainers);
  }

  /** False with `--userns host`. @throws SkeinError `bad-container-spec` if the container needs the host's root */
  appliesTo({ host = {}, netnsPath }: DesiredContainer): boolean {
    const [need] = [
      host.privileged === true && 'privileged mode',
      netnsPath === '' && "the host's network",
      host.pidMode === 'host' && "the host's PID namespace",
      host.ipcMode === 'host' && "the host's IPC namespace",
    ].filter((one) => one !== false);
    if (host.usernsMode !== 'host' && need !== undefined) {
      throw badSpec(
        `${need} is incompatible with user namespaces (skeind --userns-remap): run a plain container with --userns host`,
      );
    }
    return host.usernsMode !== 'host';
  }

  /**
   * Mounts the root again under the container's ids, and puts the container into the user namespace.
   * @param stage becomes a tmpfs with the root and skein's other mounts, because the container's root cannot enter skein's folders
   */
  async apply(desired: DesiredContainer, spec: OciSpec, stage: string): Promise<OciSpec> {
    const { uid, gid, count } = this.options.map;
    const { user } = spec.process;
    if (Math.max(user.uid, user.gid, ...(user.additionalGids ?? [])) >= count) {
      throw badSpec(`users and groups must be below ${count}: --userns-remap has no more ids`);
    }
    const path = await this.namespaceFor(desired);
    await mkdir(stage, { recursive: true, mode: 0o711 });
    mount('tmpfs', stage, 'tmpfs', MS.NOSUID | MS.NODEV, `mode=710,gid=${gid}`);
    await this.remountRoot(desired, spec.root.path, stage);
    const root = await mountPoint(spec.root.path, join(stage, 'root'));
    mount(spec.root.path, root, '', MS.BIND);
    const mounts: OciMount[] = [];
    for (const [at, one] of spec.mounts.entries()) {
      mounts.push(
        one.type === 'bind' && one.source !== undefined
          ? { ...one, source: await this.offer(desired, one.source, join(stage, String(at))) }
          : one,
      );
    }
    const linux = {
      ...spec.linux,
      namespaces: [{ type: 'user', path } as const, ...spec.linux.namespaces],
      uidMappings: [{ containerID: 0, hostID: uid, size: count }],
      gidMappings: [{ containerID: 0, hostID: gid, size: count }],
    };
    return { ...spec, root: { ...spec.root, path: root }, mounts, linux };
  }

  /** A container that joins another one needs its user namespace too, which an earlier skeind may have made. */
  private async namespaceFor({ joined = {}, netnsPath }: DesiredContainer): Promise<string> {
    const shared = joined.networkOf === undefined ? (joined.pidPath ?? joined.ipcPath) : netnsPath;
    if (shared === undefined) {
      return pathForOthers(this.options.forContainers);
    }
    const other = dirname(dirname(shared));
    if ((await idMapOf(other))?.uid !== this.options.map.uid) {
      throw badSpec('cannot join a container that has other users of the host: add --userns host');
    }
    return join(other, 'ns', 'user');
  }

  private async remountRoot(
    { lowerDirs, writable, isThrowaway }: DesiredContainer,
    merged: string,
    stage: string,
  ): Promise<void> {
    const bundle = dirname(merged);
    await unmountIfMounted(merged);
    await rm(join(bundle, 'l'), { recursive: true, force: true });
    await mkdir(join(stage, 'layers'), { mode: 0o700 });
    const mapped: string[] = [];
    for (const [at, directory] of [writable ?? bundle, ...lowerDirs].entries()) {
      mapped.push(await this.mountMapped(directory, join(stage, 'layers', String(at))));
    }
    await mountRoot(bundle, mapped.slice(1), mapped[0], isThrowaway ?? writable === undefined);
    // overlayfs has its own copies of these mounts.
    for (const point of mapped) {
      umount2(point, MNT.DETACH);
    }
  }

  /**
   * Gives the container what skein made for it. Files of the host keep their owners, also those that a volume mounts. So do
   * the overlays of `RUN --mount` and of mounted images, which cannot be id-mapped.
   * @returns where the runtime finds the source
   */
  private async offer({ mounts }: DesiredContainer, given: string, point: string): Promise<string> {
    const file = await open(given, O_PATH);
    try {
      const source = pathOfOpen(file.fd);
      const path = mounts.find((one) => one.source === given)?.pinnedFrom ?? (await readlink(source));
      return (await this.offerOpen(source, path, point)) ?? given;
    } finally {
      await file.close();
    }
  }

  private async offerOpen(source: string, path: string, point: string): Promise<string | undefined> {
    const { root, execRoot, map } = this.options;
    const isIn = (base: string, ...folders: readonly string[]) =>
      folders.some((name) => path.startsWith(join(base, name, '/')));
    if (isIn(execRoot, 'containers', 'build')) {
      // A tmpfs has id-mapped mounts only since Linux 6.3.
      const owner = await stat(source);
      if (owner.uid < map.uid) {
        const { uid, gid } = idsOnHost(map, owner);
        await chown(source, uid, gid);
      }
    } else if (!isIn(root, 'volumes', 'build', 'standalone')) {
      return undefined;
    } else if (
      !isIn(root, 'standalone') &&
      !(await isOnMount(path, join(root, isIn(root, 'build') ? 'build' : 'volumes')))
    ) {
      return this.mountMapped(source, point);
    }
    mount(source, await mountPoint(source, point), '', MS.BIND);
    return point;
  }

  private async mountMapped(source: string, point: string): Promise<string> {
    await mountPoint(source, point);
    try {
      mountMapped(source, point, this.options.forMounts);
      return point;
    } catch (error) {
      throw badSpec(
        `--userns-remap needs a file system with id-mapped mounts, such as ext4, XFS or Btrfs (${errorMessage(error)})`,
      );
    }
  }
}

async function isOnMount(path: string, folder: string): Promise<boolean> {
  return (await mountsBelow(folder)).some((point) => `${path}/`.startsWith(`${point}/`));
}
