// Combines a spec, its image's defaults and its network sandbox into a `DesiredContainer`, for tasks and for plain containers.
// Pure, except that it reads this host's name.
import { hostname as hostOfDaemon } from 'node:os';
import type { LogDriver } from '../../shared/model/cluster.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ResourceRequirements } from '../../shared/model/placement/resources.ts';
import type { ImageConfig } from '../image/api.ts';
import type { Sandbox } from '../network/api.ts';
import type { DesiredContainer, FilePayload, HostMount } from './api.ts';
import { commandOf, environmentOf } from './spec/config_json.ts';
import { type LogSubject, logDetails } from './logs/log_details.ts';
import { logOrigin } from './logs/log_origin.ts';

/** Characters of an id that Docker shows. */
const SHORT_ID_LENGTH = 12;

/** The container as clients see it. */
export interface ShownContainer {
  /** 64 hexadecimal digits. */
  readonly id: string;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly imageId: string;
  /** Epoch ms. */
  readonly createdAt: number;
}

export interface ContainerParts {
  readonly id: Id;
  readonly shown: ShownContainer;
  readonly hostname: string;
  readonly spec: ContainerSpec;
  readonly image: ImageConfig;
  readonly lowerDirs: readonly string[];
  readonly sandbox: Sandbox;
  readonly mounts: readonly HostMount[];
  readonly secrets: readonly FilePayload[];
  readonly configs: readonly FilePayload[];
  readonly resources: ResourceRequirements | undefined;
  readonly logDriver: LogDriver | undefined;
}

export function desiredContainer({ sandbox, shown, ...parts }: ContainerParts): DesiredContainer {
  // `worker/network` has set these already, in the container's network namespace.
  const sysctls = Object.fromEntries(
    Object.entries(parts.spec.sysctls).filter(([name]) => !name.startsWith('net.')),
  );
  const { hostGateway = '127.0.0.1' } = sandbox;
  const hosts = parts.spec.hosts.map((line) => line.replace(/^host-gateway /, `${hostGateway} `));
  const subject = logSubject(parts, shown);
  return {
    ...parts,
    spec: { ...parts.spec, sysctls, hosts },
    netnsPath: sandbox.netnsPath,
    resolvConf: sandbox.resolvConf,
    hostsLines: sandbox.hostsLines,
    logDetails: logDetails(parts.logDriver, subject),
    logOrigin: logOrigin(parts.logDriver, subject, shown.createdAt),
    ...(sandbox.keep !== undefined && { keep: sandbox.keep }),
  };
}

function logSubject(
  { spec, image, hostname }: Pick<ContainerParts, 'spec' | 'image' | 'hostname'>,
  { id, name, labels, imageId }: ShownContainer,
): LogSubject {
  return {
    labels: { ...image.labels, ...labels },
    env: environmentOf({ spec, image, hostname }, ''),
    command: commandOf({ spec, image }),
    tag: {
      ID: shortId(id),
      FullID: id,
      Name: name,
      Command: commandOf({ spec, image }).join(' '),
      Hostname: hostOfDaemon(),
      DaemonName: 'docker',
      ImageID: shortId(imageId),
      ImageFullID: imageId,
      ImageName: spec.image,
    },
  };
}

/** The sysctls that `worker/network` sets in the container's network namespace. */
export function netSysctls({ sysctls }: ContainerSpec): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(sysctls).filter(([name]) => name.startsWith('net.')));
}

export function shortId(id: Id): string {
  return id.replace('sha256:', '').slice(0, SHORT_ID_LENGTH);
}
