// The work around one run of a plain container: what it needs is gathered from images, volumes and networks and made
// into a container of the runtime, and given back when the run is over. Decides nothing about when.
import { allEnded } from '../../shared/async/all_ended.ts';
import type { Logger } from '../../shared/log.ts';
import { errorMessage } from '../../shared/errors.ts';
import { withHostname } from '../../shared/model/networks/address_claim.ts';
import type { NetworkAttachment } from '../../shared/model/networks/endpoint.ts';
import { cleanTarget } from '../../shared/mount_target.ts';
import type { ContainerAddresses, ContainerNetwork } from '../address_claim/api.ts';
import type { ImageConfig, ImageStore } from '../image/api.ts';
import type { AttachRequest, HostPortConfig, NetworkPlane, SandboxAttachment } from '../network/api.ts';
import type { MountGuard } from '../runtime/api.ts';
import { netSysctls } from '../runtime/desired_container.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { removeAnonymousVolumes, resolveMounts } from '../runtime/spec_mounts.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';
import type { ContainerConfig, ContainerRecord, ContainerRun } from './api.ts';
import { exposedPorts } from './exposed_ports.ts';
import { mountHolds, mountImages, unmountImages } from './files/image_mounts.ts';
import { type JoinDependencies, joinContainers } from './joined_containers.ts';
import { linksByName, withLinks } from './links.ts';
import { hostnameOf, planOfRun } from './run_plan.ts';

/** Clients that read slowly, or are gone, do not hold up the end of a container that was stopped for longer. */
const FAREWELL_MS = 3_000;

/** The node's own network. The network plane chooses the address. */
const BRIDGE: NetworkAttachment = { networkId: 'bridge', addresses: [], aliases: [] };

/** What containers need of the network plane. */
export type ContainerPlane = Pick<NetworkPlane, 'attach' | 'connect' | 'disconnect' | 'detach' | 'farewell'>;

export interface LaunchDependencies {
  readonly log: Logger;
  readonly runtime: ContainerRuntime;
  readonly images: Pick<ImageStore, 'find' | 'hold' | 'release'>;
  readonly volumes: LocalVolumes;
  readonly guardMounts?: MountGuard | undefined;
  /** Started. */
  readonly network: () => Promise<ContainerPlane>;
  readonly addresses: Pick<ContainerAddresses, 'attach' | 'release'>;
  readonly neighbour: JoinDependencies['neighbour'];
}

/**
 * Makes the container, whose program does not run yet. After a failure `free` is to be called as after a run.
 * @param options.record writes what the run was given, while the runtime works
 */
export async function prepareRun(
  on: LaunchDependencies,
  record: ContainerRecord,
  options: {
    readonly writable: string;
    readonly signal: AbortSignal;
    readonly record: (run: ContainerRun) => Promise<void>;
  },
): Promise<void> {
  const { id, config, imageId } = record;
  const { spec } = config;
  const { lowerDirs } = await on.images.hold(imageId, id);
  const image = on.images.find(imageId);
  if (image === undefined) {
    throw new Error(`image ${imageId} is held and not there`);
  }
  const joined = await joinContainers(on, record);
  const attachments = await attachToNetworks(on, record, options.signal);
  const sandbox =
    joined.sandbox ??
    (await (await on.network()).attach(attachRequest(record, attachments, image.config), options.signal));
  const volumes = imageVolumes(config, image.config);
  const mounts = await resolveMounts(on.volumes, id, spec, volumes, options.signal);
  await on.guardMounts?.(id, mounts);
  options.signal.throwIfAborted();
  const parts = { image: image.config, lowerDirs, sandbox, mounts, joined, writable: options.writable };
  const linked = { ...record, config: { ...config, spec: withLinks(on, record) } };
  const { ports, bridgeAddresses = [] } = sandbox;
  const complete = attachments.map((one) =>
    one.networkId === BRIDGE.networkId ? { ...one, addresses: bridgeAddresses } : one,
  );
  const [warnings] = await allEnded([
    mountImages(on.images, record, options.writable)
      .then((more) => on.runtime.create(planOfRun(linked, { ...parts, mounts: [...mounts, ...more] })))
      .finally(() => unmountImages(record, options.writable)),
    options.record({ ports, attachments: complete, mounts }),
  ]);
  for (const warning of warnings) {
    on.log.warn({ container: id }, warning);
  }
}

/** Gives back what a run held; what cannot be given back is told and left to the next start. */
export async function freeRun(
  on: LaunchDependencies,
  { id, config }: ContainerRecord,
  { wasStopped }: { readonly wasStopped: boolean },
): Promise<void> {
  const attempt = async (work: Promise<void>): Promise<void> => {
    await work.catch((error: unknown) =>
      on.log.warn({ container: id, error: errorMessage(error) }, 'freeing an ended container failed'),
    );
  };
  const leaveNetworks = async (): Promise<void> => {
    const network = await on.network();
    if (wasStopped) {
      await attempt(network.farewell(id, FAREWELL_MS));
    }
    await attempt(network.detach(id));
  };
  await allEnded([
    attempt(on.runtime.clean(id)).then(() => attempt(on.volumes.unmount(id))),
    hasOwnNetwork(config) ? leaveNetworks() : undefined,
  ]);
  if (config.networking.kind === 'overlay') {
    await attempt(on.addresses.release(id));
  }
}

/**
 * The container is gone for good: image and volumes are free of it, and its anonymous volumes go with it if told so.
 * @param discarded the volumes wait for it, because a record that stays must keep its data
 */
export async function giveBack(
  on: Pick<LaunchDependencies, 'images' | 'volumes'>,
  record: Pick<ContainerRecord, 'id' | 'mountedImageIds'>,
  volumes: boolean,
  discarded?: Promise<void>,
): Promise<void> {
  const { id } = record;
  const holders = [id, ...mountHolds(record).map(([, holder]) => holder)];
  await allEnded([...holders.map((holder) => on.images.release(holder)), discarded]);
  await on.volumes.release(id);
  if (volumes) {
    await removeAnonymousVolumes(on.volumes, id);
  }
}

/** The targets that get a volume because the image declares one. */
export function imageVolumes(
  { isBuildStep, imageMounts = [] }: ContainerConfig,
  image: ImageConfig,
): readonly string[] {
  const covered = imageMounts.map(({ target }) => cleanTarget(target));
  return isBuildStep === true ? [] : image.volumes.filter((target) => !covered.includes(cleanTarget(target)));
}

/** Whether the network plane knows the container. */
export function hasOwnNetwork({ networking }: Pick<ContainerConfig, 'networking'>): boolean {
  return networking.kind !== 'host' && networking.kind !== 'container';
}

/** How the network plane knows the container. */
export function attachRequest(
  record: ContainerRecord,
  attachments: readonly SandboxAttachment[],
  image: ImageConfig | undefined,
): AttachRequest {
  const { id, name, config } = record;
  const { spec, networking } = config;
  return {
    taskId: id,
    taskName: name,
    hostname: hostnameOf(id, spec.hostname, config),
    networks:
      networking.kind === 'bridge' || (networking.kind === 'overlay' && networking.networks.length > 0)
        ? attachments
        : [{ networkId: networking.kind === 'host' ? 'host' : 'none', addresses: [], aliases: [] }],
    hostPorts: [...config.ports, ...(config.publishAll ? unpublished(config, image) : [])],
    ...(spec.dnsConfig !== undefined && { dns: spec.dnsConfig }),
    sysctls: netSysctls(spec),
    links: linksByName(record),
  };
}

/** How a container that survived the daemon is attached; undefined when it does not run, or has the host's network. */
export function livingAttachRequest(
  { runtime, images }: Pick<LaunchDependencies, 'runtime' | 'images'>,
  record: ContainerRecord,
): AttachRequest | undefined {
  const info = runtime.get(record.id);
  if (info?.phase !== 'running' || !hasOwnNetwork(record.config)) {
    return undefined;
  }
  const image = images.find(record.imageId)?.config;
  const request = attachRequest(record, record.run?.attachments ?? [], image);
  return { ...request, ...(info.kept !== undefined && { kept: info.kept }) };
}

/** Ports that nobody asked a place for: each gets a free one. */
function unpublished(config: ContainerConfig, image: ImageConfig | undefined): readonly HostPortConfig[] {
  return exposedPorts(config, image)
    .filter(({ target, protocol }) =>
      config.ports.every((port) => port.target !== target || port.protocol !== protocol),
    )
    .map((port) => ({ ...port, name: '', published: 0, mode: 'host' }));
}

/** Addresses on the container's networks. Those that it has already stay, and others find it by its present name. */
export async function attachToNetworks(
  on: Pick<LaunchDependencies, 'addresses'>,
  { id, name, config }: ContainerRecord,
  signal: AbortSignal,
): Promise<readonly SandboxAttachment[]> {
  if (config.networking.kind !== 'overlay') {
    return config.networking.kind === 'bridge' ? [BRIDGE] : [];
  }
  if (config.networking.networks.length === 0) {
    return [];
  }
  const hostname = config.spec.hostname ?? '';
  const networks = config.networking.networks.map((network) => ({
    ...network,
    aliases: withHostname(network.aliases, hostname),
  }));
  const attachments = await on.addresses.attach({ containerId: id, containerName: name, networks }, signal);
  return attachments.map((attachment, at) => withInterface(attachment, networks[at]));
}

/** Adds the address and the options of the interface, which only this node needs. */
export function withInterface(
  attachment: NetworkAttachment,
  network: ContainerNetwork | undefined,
): SandboxAttachment {
  const { macAddress, driverOptions, gatewayPriority } = network ?? {};
  return {
    ...attachment,
    ...(macAddress !== undefined && { macAddress }),
    ...(driverOptions && { driverOptions }),
    ...(gatewayPriority !== undefined && { gatewayPriority }),
  };
}
