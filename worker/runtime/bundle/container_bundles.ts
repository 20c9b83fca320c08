// Creates and removes the files, mounts and processes of a container on this host. Keeps no state: `ContainerRuntime` knows
// which containers there are.
import { mkdirSync, writeFileSync } from 'node:fs';
import { access, mkdir, rm, rmdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import { writeLongJson } from '../../../shared/long_json.ts';
import { allEnded } from '../../../shared/async/all_ended.ts';
import { Semaphore } from '../../../shared/async/semaphore.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { removeEntries, removeTree } from '../../kernel/files/remove_tree.ts';
import { resolveUser } from '../spec/accounts.ts';
import type { DesiredContainer, HostMount } from '../api.ts';
import type { AppArmor } from '../host/apparmor.ts';
import { buildConfig, commandOf, workingDirectory } from '../spec/config_json.ts';
import type { OciSpec } from '../spec/oci_spec.ts';
import { beginCgroupWait, removeCgroup } from '../host/cgroups.ts';
import { containerPid, spawnMonitor } from '../conmon/conmon.ts';
import { findDevices } from '../host/device_nodes.ts';
import { containerFiles, withSharedNames, writeContainerFiles } from './container_files.ts';
import { type ContainerState, saveState } from '../state/state_file.ts';
import { type DockerPaths, isDockerSocket } from '../host/docker_paths.ts';
import { mountSourceMissing } from '../errors.ts';
import { entriesOf, type HostFacts, type RuntimePrograms } from '../host/host_facts.ts';
import { LOG_FILE } from '../logs/log_segments.ts';
import type { OciRuntime } from '../conmon/oci_runtime.ts';
import { identifyProcess } from '../host/process_identity.ts';
import { startError } from '../conmon/start_error.ts';
import { ImageAccounts } from './image_accounts.ts';
import { ensureDirectory, markAsContainer, mountRoot, resolveInRoot, unmountIfMounted } from './rootfs.ts';
import type { UserRemap } from '../remap/user_remap.ts';
import { writeSmallFile } from '../../kernel/files/small_file.ts';

/** Files that nobody needs after a container has ended. Its log and its state file stay. */
const PARTS_IN_BUNDLE = new Set(['upper', 'work', 'merged', 'l', 'attach', 'ctl', 'winsz', 'config.json']);

/** Each may be a process of the OCI runtime. More would not finish sooner. */
const DELETIONS_AT_ONCE = 4;

export interface BundlePaths {
  /** Directory of all bundles, on disk. */
  readonly bundles: string;
  /** Directory of all run-time files, on tmpfs. */
  readonly runs: string;
  /** Directory into which conmon writes exit codes. */
  readonly exits: string;
  /** Directory where containers with a user namespace find their mounts. */
  readonly stages: string;
  /** Directory of this node's volumes. */
  readonly volumes: string;
}

export function bundlePaths({ root, execRoot }: Readonly<Record<'root' | 'execRoot', string>>): BundlePaths {
  return {
    bundles: join(root, 'containers'),
    runs: join(execRoot, 'containers'),
    stages: join(execRoot, 'remapped'),
    exits: join(execRoot, 'exits'),
    volumes: join(root, 'volumes'),
  };
}

/** Chooses the AppArmor profile of a container. */
export type AppArmorSource = Pick<AppArmor, 'profileFor'>;

export class ContainerBundles {
  private readonly clock: Clock;
  private readonly host: HostFacts;
  private readonly programs: RuntimePrograms;
  private readonly oci: OciRuntime;
  private readonly appArmor: AppArmorSource;
  private readonly dockerPaths: DockerPaths | undefined;
  private readonly remap: UserRemap | undefined;
  private readonly paths: BundlePaths;
  /** One at a time, because each may wait for the disk on one of the few threads that all file calls share. */
  private readonly unmounts = new Semaphore(1);
  private readonly deletions = new Semaphore(DELETIONS_AT_ONCE);
  private readonly accounts = new ImageAccounts();

  constructor(
    dependencies: {
      readonly clock: Clock;
      readonly host: HostFacts;
      readonly programs: RuntimePrograms;
      readonly oci: OciRuntime;
      readonly appArmor: AppArmorSource;
      readonly dockerPaths?: DockerPaths;
      readonly remap?: UserRemap | undefined;
    },
    paths: BundlePaths,
  ) {
    this.clock = dependencies.clock;
    this.host = dependencies.host;
    this.programs = dependencies.programs;
    this.oci = dependencies.oci;
    this.appArmor = dependencies.appArmor;
    this.dockerPaths = dependencies.dockerPaths;
    this.remap = dependencies.remap;
    this.paths = paths;
  }

  bundle(id: string): string {
    return `${this.paths.bundles}/${id}`;
  }

  run(id: string): string {
    return `${this.paths.runs}/${id}`;
  }

  /** Replaces Docker's own paths among the mounts by the paths of this skeind. */
  async locate(desired: DesiredContainer): Promise<DesiredContainer> {
    const mounts = await Promise.all(
      desired.mounts.map(async (mount) => (await this.dockerPaths?.locate(mount)) ?? [mount]),
    );
    return { ...desired, mounts: await Promise.all(mounts.flat().map(withoutDepth)) };
  }

  /**
   * Mounts the container's root, and fills new volumes from it. A container that is created again keeps its volumes as they
   * are.
   * @returns the path of the root
   */
  async layOut(desired: DesiredContainer, state: ContainerState): Promise<string> {
    const bundle = this.bundle(desired.id);
    mkdirSync(join(this.run(desired.id), 'persist'), { recursive: true, mode: 0o700 });
    await Promise.all([mkdir(bundle, { recursive: true, mode: 0o700 }), requireSources(desired)]);
    // A bundle without a state counts as half created. The next skeind needs the state only where its defaults are wrong.
    if (
      state.renewed === true ||
      desired.host?.cgroupParent !== undefined ||
      state.runtime !== this.programs.name
    ) {
      await saveState(bundle, state);
    }
    // A remapped root is mounted again before the container writes to it.
    const isThrowaway = this.remap?.appliesTo(desired) === true || desired.isThrowaway;
    const rootPath = await mountRoot(bundle, desired.lowerDirs, desired.writable, isThrowaway);
    await Promise.all([
      ensureDirectory(rootPath, workingDirectory(desired)),
      desired.isBuildStep === true ? undefined : markAsContainer(rootPath),
    ]);
    for (const { target, fill } of state.renewed === true ? [] : desired.mounts) {
      await fill?.(await resolveInRoot(rootPath, target));
    }
    return rootPath;
  }

  /**
   * Writes the container's files and has conmon create it.
   * @returns the state with its processes, and warnings for the operator
   */
  async create(
    desired: DesiredContainer,
    state: ContainerState,
    rootPath: string,
  ): Promise<{ readonly state: ContainerState; readonly warnings: readonly string[] }> {
    const bundle = this.bundle(desired.id);
    const { networkOf } = desired.joined ?? {};
    const files = withSharedNames(
      containerFiles(this.run(desired.id)),
      networkOf === undefined ? undefined : containerFiles(this.run(networkOf)),
    );
    const accounts = await this.accounts.read(desired, rootPath);
    const user = resolveUser(
      (desired.spec.user ?? '') || desired.image.user,
      desired.spec.groups,
      ...accounts,
    );
    const { spec, warnings } = buildConfig({
      desired,
      user,
      files,
      rootPath,
      host: this.host,
      abilities: this.oci.abilitiesFor(desired.id),
      cgroupsPath: state.cgroupsPath,
      appArmorProfile: await this.appArmor.profileFor(desired),
      devices: await findDevices(desired.host ?? {}, desired.limits, this.host.cdiFolders),
    });
    await writeContainerFiles(desired, files);
    let config = spec;
    if (this.remap?.appliesTo(desired) === true) {
      config = await this.remap.apply(desired, spec, join(this.paths.stages, desired.id));
    }
    const processes = await this.oci.create(desired.id, config, async (final) => {
      await Promise.all([
        // Starts that follow each other share the wait anyway.
        this.oci.isBusy ? undefined : beginCgroupWait(this.host),
        writeSmallFile(`${bundle}/config.json`, writeLongJson(final), { mode: 0o600 }),
      ]);
      return await this.createProcesses(desired, state, config);
    });
    return { state: { ...state, phase: 'created', ...processes }, warnings };
  }

  /** Deletes a container whose init has ended, and removes its traces. */
  async clean(id: string, cgroupsPath: string): Promise<void> {
    const isEmpty = await removeCgroup(this.host, cgroupsPath);
    await this.deletions.run(() => this.oci.delete(id));
    await (isEmpty ? this.removeFiles(id) : this.removeTraces(id, cgroupsPath));
  }

  /** Removes everything but the log and the state file. */
  async removeTraces(id: string, cgroupsPath: string): Promise<void> {
    await removeCgroup(this.host, cgroupsPath);
    await this.removeFiles(id);
  }

  async removeAll(id: string, cgroupsPath: string): Promise<void> {
    await this.removeTraces(id, cgroupsPath);
    await removeTree(this.bundle(id));
  }

  private async removeFiles(id: string): Promise<void> {
    const [names] = await Promise.all([
      entriesOf(this.run(id)),
      this.removeStage(join(this.paths.stages, id)),
    ]);
    const { payloads, shm } = containerFiles(this.run(id));
    const mounted = [payloads, shm].filter((path) => names.includes(basename(path)));
    for (const path of [join(this.bundle(id), 'merged'), ...mounted]) {
      await this.unmounts.run(() => unmountIfMounted(path));
    }
    await Promise.all([
      removeTree(this.run(id)),
      removeEntries(this.bundle(id), (name) => PARTS_IN_BUNDLE.has(name)),
      rm(join(this.paths.exits, id), { force: true }),
    ]);
  }

  /** Also without `--userns-remap`, which the last skeind may have had. Deletes no files, because volumes are mounted there. */
  private async removeStage(stage: string): Promise<void> {
    try {
      await rmdir(stage);
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) {
        await this.unmounts.run(() => unmountIfMounted(stage));
        await rmdir(stage);
      }
    }
  }

  private async createProcesses(
    desired: DesiredContainer,
    state: ContainerState,
    config: OciSpec,
  ): Promise<Pick<ContainerState, 'init' | 'monitor' | 'kept'>> {
    const { id } = desired;
    const own = [this.bundle(id), this.run(id), ...(await plainVolumes(desired.mounts, this.paths.volumes))];
    const request = this.monitorRequest(desired, state, desired.keep?.() ?? []);
    const child = this.oci.spawnCreator(id, config, own, (runtime) =>
      spawnMonitor(this.programs.conmon, { runtime, ...request }),
    );
    const [init, monitor] = await allEnded([
      containerPid(this.clock, child).then(identifyProcess, (error: unknown) =>
        Promise.reject(startError(error, commandOf(desired)[0] ?? '')),
      ),
      identifyProcess(child.pid),
      this.noteMonitor(id, child.pid),
    ]);
    return { init, monitor, kept: request.keep.length };
  }

  /** For the holder of the API's socket. A failure rejects, so that the caller still waits for conmon's answer. */
  private async noteMonitor(id: string, pid: number): Promise<void> {
    writeFileSync(`${this.run(id)}/conmon.pid`, `${pid}\n`);
  }

  private monitorRequest(desired: DesiredContainer, state: ContainerState, keep: readonly number[]) {
    const run = this.run(desired.id);
    const bundle = this.bundle(desired.id);
    return {
      id: desired.id,
      bundle,
      pidFile: join(run, 'pid'),
      logPath: state.log.maxFiles === 0 ? undefined : join(bundle, LOG_FILE),
      logBytesMax: state.log.fileBytes,
      exitDirectory: this.paths.exits,
      persistDirectory: join(run, 'persist'),
      terminal: desired.spec.tty,
      stdin: desired.spec.openStdin,
      leaveStdinOpen: desired.leaveStdinOpen ?? false,
      keep,
    };
  }
}

/** Mounts files without recursion, because crun 1.8 fails otherwise. */
async function withoutDepth(mount: HostMount): Promise<HostMount> {
  const found = await stat(mount.source).catch(() => undefined);
  return found === undefined || found.isDirectory() ? mount : { ...mount, recursive: false };
}

/** The sources of the mounts, if all are whole volumes without a file system of their own. Otherwise none. */
async function plainVolumes(mounts: readonly HostMount[], directory: string): Promise<readonly string[]> {
  const isWhole = ({ source, propagation }: HostMount) =>
    dirname(dirname(source)) === directory && propagation === 'rprivate';
  if (mounts.length === 0 || !mounts.every(isWhole)) {
    return [];
  }
  const sources = mounts.map(({ source }) => source);
  const [disk, ...found] = await Promise.all([directory, ...sources].map((path) => stat(path)));
  return found.every(({ dev }) => dev === disk?.dev) ? sources : [];
}

/** Checks that all sources exist. Creates those that the spec wants created. */
async function requireSources(desired: DesiredContainer): Promise<void> {
  await Promise.all(
    desired.mounts.map(async ({ source, createSource }) => {
      try {
        await access(source);
      } catch (error) {
        // A directory in place of the socket would keep every later skeind from listening there.
        if (createSource !== true || isDockerSocket(source) || !hasErrno(error, 'ENOENT')) {
          throw mountSourceMissing(source);
        }
        await mkdir(source, { recursive: true, mode: 0o755 });
      }
    }),
  );
}
