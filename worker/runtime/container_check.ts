// Checks whether this host can run a container, before it is created. So a bad value is refused at once, with the same
// message as at a start. Changes nothing, except that it loads a missing AppArmor profile.
import { access } from 'node:fs/promises';
import { SkeinError } from '../../shared/errors.ts';
import type { Ulimit } from '../../shared/model/container.ts';
import { UNLIMITED, ulimitName } from '../../shared/container/ulimits.ts';
import type { DesiredContainer, HostMount } from './api.ts';
import type { AppArmor } from './host/apparmor.ts';
import { buildConfig, commandOf } from './spec/config_json.ts';
import { containerFiles } from './bundle/container_files.ts';
import { findDevices } from './host/device_nodes.ts';
import type { DockerPaths } from './host/docker_paths.ts';
import { badSpec, mountSourceMissing } from './errors.ts';
import { type HostFacts, type RuntimePrograms, runtimeFor } from './host/host_facts.ts';
import { logLimits } from './logs/log_options.ts';
import { signalNumber } from './spec/signals.ts';
import type { UserRemap } from './remap/user_remap.ts';

const SELINUX = '/sys/fs/selinux/enforce';
const NANO_PER_CPU = 1e9;
/** Stands for the real user, which is only known when the image's files are mounted. */
const ANY_USER = { uid: 0, gid: 0, additionalGids: [], home: '/' };

export interface ContainerCheckDependencies {
  readonly host: HostFacts;
  /** Absent: every OCI runtime counts as installed. */
  readonly programs?: RuntimePrograms;
  readonly appArmor: Pick<AppArmor, 'profileFor'>;
  readonly dockerPaths?: DockerPaths;
  /** Undefined without `--userns-remap`. */
  readonly remap?: UserRemap | undefined;
}

/** @throws SkeinError of kind `invalid` that says what to change */
export async function checkContainer(
  { host, appArmor, dockerPaths, remap, programs }: ContainerCheckDependencies,
  desired: DesiredContainer,
): Promise<void> {
  checkProcessors(desired, host);
  const name = programs && runtimeFor(programs, desired.host?.runtime);
  const runtime = name === programs?.name ? programs : programs?.other;
  remap?.appliesTo(desired);
  if (commandOf(desired)[0] === '') {
    throw badSpec('exec: "": executable file not found in $PATH: the command is an empty text');
  }
  for (const ulimit of desired.spec.ulimits) {
    checkOpenFiles(ulimit, host.openFilesMax);
  }
  await refuseLabels(desired.host?.selinuxLabels);
  signalNumber((desired.spec.stopSignal ?? '') || desired.image.stopSignal || 'TERM');
  logLimits(desired.logDriver);
  buildConfig({
    desired,
    host,
    abilities: runtime?.abilities,
    user: ANY_USER,
    files: containerFiles('/'),
    rootPath: '/',
    cgroupsPath: '/',
    appArmorProfile: await appArmor.profileFor(desired),
    devices: await findDevices(desired.host ?? {}, desired.limits, host.cdiFolders),
  });
  for (const mount of desired.mounts) {
    await requireSource((await dockerPaths?.locate(mount)) ?? [mount]);
  }
}

export function checkProcessors(
  { resources }: Pick<DesiredContainer, 'resources'>,
  { cpus }: Pick<HostFacts, 'cpus'>,
): void {
  if ((resources?.limits.nanoCpus ?? 0) / NANO_PER_CPU > cpus) {
    throw badSpec(`range of CPUs is from 0.01 to ${cpus}.00, as there are only ${cpus} CPUs available`);
  }
}

/** The options change nothing on hosts without SELinux. skein labels nothing, so it can only serve `label=disable` on others. */
async function refuseLabels(labels: readonly string[] = []): Promise<void> {
  const wrong = labels.find((option) => !option.endsWith('disable'));
  if (
    wrong !== undefined &&
    (await access(SELINUX).then(
      () => true,
      () => false,
    ))
  ) {
    const message = `not implemented: --security-opt ${wrong} on a host with SELinux`;
    throw new SkeinError('not-implemented', 'not-implemented', message);
  }
}

/** The kernel refuses a limit above its own, and `unlimited`. */
function checkOpenFiles({ name, soft, hard }: Ulimit, most: number): void {
  const highest = [soft, hard].includes(UNLIMITED) ? Number.POSITIVE_INFINITY : Math.max(soft, hard);
  if (ulimitName(name) === 'nofile' && highest > most) {
    throw badSpec(`ulimit nofile: this host allows ${most} at most (sysctl fs.nr_open)`);
  }
}

/** Directories that the start creates may be missing. */
async function requireSource(mounts: readonly HostMount[]): Promise<void> {
  for (const { source, createSource } of mounts) {
    if (createSource !== true) {
      await access(source).catch(() => Promise.reject(mountSourceMissing(source)));
    }
  }
}
