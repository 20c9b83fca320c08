// Makes the runtime's plan of a plain container out of its record. Pure.
import { hostname as nameOfHost } from 'node:os';
import type { ImageConfig } from '../image/api.ts';
import type { Sandbox } from '../network/api.ts';
import type { DesiredContainer, HostMount } from '../runtime/api.ts';
import { desiredContainer, shortId } from '../runtime/desired_container.ts';
import { badSpec } from '../runtime/errors.ts';
import { bindMount } from '../runtime/spec_mounts.ts';
import { UNCONFINED } from '../runtime/host/apparmor_profile.ts';
import type { ContainerConfig, ContainerRecord } from './api.ts';
import type { Joined } from './joined_containers.ts';

export interface RunParts {
  readonly image: ImageConfig;
  readonly lowerDirs: readonly string[];
  readonly sandbox: Sandbox;
  readonly mounts: readonly HostMount[];
  readonly writable: string;
  /** Absent before a start. */
  readonly joined?: Joined;
}

export function planOfRun(
  { id, name, imageId, createdAt, config }: ContainerRecord,
  { writable, joined = {}, ...parts }: RunParts,
): DesiredContainer {
  const { spec, resources, logDriver, stdinOnce } = config;
  const { memorySwappiness, consoleSize, host, limits } = config;
  // A privileged container has no profile, unless somebody names one.
  const appArmorProfile = config.appArmorProfile ?? (host?.privileged === true ? UNCONFINED : undefined);
  const { hostname: joinedName, sandbox: _network, ...namespaces } = joined;
  const hostname = joinedName ?? hostnameOf(id, spec.hostname, config);
  const plan = desiredContainer({
    ...parts,
    id,
    shown: { id, name, labels: spec.labels, imageId, createdAt },
    hostname,
    spec,
    secrets: [],
    configs: [],
    resources,
    logDriver,
  });
  return {
    ...plan,
    hostsLines: plan.hostsLines.map((line) => withDomain(line, hostname, host?.domainname)),
    writable,
    isThrowaway: config.autoRemove || config.isBuildStep === true,
    isBuildStep: config.isBuildStep === true,
    joined: namespaces,
    leaveStdinOpen: !stdinOnce,
    ...(appArmorProfile !== undefined && { appArmorProfile }),
    ...(memorySwappiness !== undefined && { memorySwappiness }),
    ...(consoleSize !== undefined && { consoleSize }),
    ...(host !== undefined && { host }),
    ...(limits !== undefined && { limits }),
  };
}

/** Without an entrypoint and a command of its own, a container runs the image's command alone. */
export function withCommand(config: ContainerConfig, image: ImageConfig): ContainerConfig {
  if (config.hasNoEntrypoint !== true || config.spec.command.length > 0) {
    return config;
  }
  if (image.cmd.length === 0) {
    throw badSpec('no command specified: name one, because the entrypoint is cleared');
  }
  return { ...config, spec: { ...config.spec, command: image.cmd } };
}

/** The plan as far as it is known before a start: without networks and volumes. */
export function planToCheck(record: ContainerRecord, image: ImageConfig): DesiredContainer {
  const { networking, spec } = record.config;
  const netnsPath = networking.kind === 'host' ? '' : 'its own';
  return planOfRun(record, {
    image,
    lowerDirs: [],
    sandbox: { netnsPath, resolvConf: '', hostsLines: [], ports: [] },
    mounts: spec.mounts.filter(({ type }) => type === 'bind').map(bindMount),
    writable: '',
  });
}

/** With the host's network or name space for names, a container has the host's name too, as Docker's. */
export function hostnameOf(
  id: string,
  wanted: string | undefined,
  { networking, host }: Pick<ContainerConfig, 'networking' | 'host'>,
): string {
  const hasHostName = networking.kind === 'host' || host?.utsMode === 'host';
  return (wanted ?? '') || (hasHostName ? nameOfHost() : shortId(id));
}

/** The full name stands before the short one in /etc/hosts: `hostname -f` looks there. */
function withDomain(line: string, name: string, domain = ''): string {
  const [address = '', ...names] = line.trim().split(/\s+/);
  return domain === '' || !names.includes(name) ? line : [address, `${name}.${domain}`, ...names].join(' ');
}
