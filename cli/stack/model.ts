// The words that the steps of a deploy share: what a stack should be, and what the cluster has. Pure.
import { ruleLabel } from '../../shared/api/domain_rule_names.ts';
import { createHash } from 'node:crypto';
import { ONE_OFF_LABEL } from '../../shared/api/one_off.ts';
import { isStoppedByUser } from '../../shared/api/stack_labels.ts';
import { IMAGE_VOLUME_LABEL } from '../../shared/api/stack_names.ts';
import type { DataCopy } from '../client/cluster_data.ts';
import type { DataObject, Mount, Network, Service, ServiceSpec, SwarmNode, Task } from '../client/types.ts';
import type { Output } from '../context.ts';

export const STACK_LABEL = 'com.docker.stack.namespace';
/** The image as the file names it. */
export const IMAGE_LABEL = 'com.docker.stack.image';
export { IMAGE_ID_LABEL } from '../../shared/api/stack_labels.ts';
/** Of a secret or config that a deploy has made. */
export const DIGEST_LABEL = 'skein.stack.digest';
/** Where a service's project folders are kept, as JSON. */
export const PATHS_LABEL = 'skein.stack.paths';
export const WAIT_LABEL = 'skein.wait-for-data';
/** Where a service has the empty volume that only keeps it on its node. */
export const HOME_TARGET = '/.skein-home';
export const DEPENDS_ON_LABEL = 'skein.depends-on';
/** By ssh each is a login, and sshd refuses more than ten at once. */
export const CALLS_AT_ONCE = 4;

export const SILENT: Output = { write: () => true, once: () => undefined };

export type Labels = Readonly<Record<string, string>>;
export type DataKind = 'secret' | 'config';
export const DATA_KINDS: readonly DataKind[] = ['secret', 'config'];

export interface NetworkSpec {
  readonly Name: string;
  readonly Driver: string;
  readonly Internal?: boolean;
  readonly EnableIPv6?: boolean;
  readonly Attachable?: boolean;
  readonly Labels?: Labels | null;
  readonly Options?: Labels | null;
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet?: string }[] | null };
}

/** A secret or config. Its name ends with its digest, unless the file asks for exactly this name. */
export interface Payload {
  readonly kind: DataKind;
  readonly name: string;
  /** For the plan, which shows no digest. */
  readonly title: string;
  readonly labels: Labels;
  readonly data: Buffer;
  readonly templating?: string | undefined;
}

/** Shipped files that are too large for a config. */
export interface LargeArchive {
  readonly name: string;
  readonly title: string;
  readonly read: () => Iterable<Buffer>;
}

/** What a release keeps. Specs have the names of networks, secrets and configs, and no ids. */
export interface StackSpecs {
  readonly services: readonly ServiceSpec[];
  readonly networks: readonly NetworkSpec[];
}

export interface Remarks {
  readonly warnings: readonly string[];
  /** Each stops the deploy before it changes anything. */
  readonly problems: readonly string[];
}

export interface WantedStack extends StackSpecs, Remarks {
  readonly payloads: readonly Payload[];
  readonly archives: readonly LargeArchive[];
}

/** The cluster, as far as it matters to one stack. */
export interface ClusterState {
  readonly stack: string;
  readonly clusterId: string;
  readonly nodes: readonly SwarmNode[];
  readonly networks: readonly (Network & NetworkSpec)[];
  readonly copies: readonly DataCopy[];
  /** The rest belongs to the stack. */
  readonly services: readonly Service[];
  /** Those of the present specs. */
  readonly tasks: readonly Task[];
  readonly data: Readonly<Record<DataKind, readonly DataObject[]>>;
}

export interface Dependency {
  readonly name: string;
  readonly condition: string;
}

/** With the full names that they have in the service's stack. */
export function dependenciesOf(
  { Labels = {} }: ServiceSpec,
  known: { has(name: string): boolean },
): readonly Dependency[] {
  return (Labels[DEPENDS_ON_LABEL]?.split(',') ?? []).map((entry) => {
    const [name = '', condition = 'healthy'] = entry.trim().split(':');
    const full = `${Labels[STACK_LABEL]}_${name}`;
    return { name: known.has(full) ? full : name, condition };
  });
}

export function isJob({ Mode }: ServiceSpec): boolean {
  return (Mode?.ReplicatedJob ?? Mode?.GlobalJob) !== undefined;
}

export function isStopped({ Labels = {} }: ServiceSpec): boolean {
  return isStoppedByUser({ labels: Labels });
}

export function isOneOff({ Labels = {} }: ServiceSpec): boolean {
  return ONE_OFF_LABEL in Labels;
}

export function isScheduled({ Labels = {} }: ServiceSpec): boolean {
  return 'skein.schedule' in Labels || Labels['swarm.cronjob.enable'] === 'true';
}

/** Compose allows dots and longer names than DNS does. The key itself stays an alias. */
export function serviceName(stack: string, key: string): string {
  const name = `${stack}_${key.replaceAll('.', '-')}`;
  const isValid = name.length <= 63 && !/[_-]$/.test(name);
  return isValid
    ? name
    : `${name.slice(0, 56)}-${createHash('sha256').update(key).digest('hex').slice(0, 6)}`;
}

export function mountsOf(spec: ServiceSpec): readonly Mount[] {
  return spec.TaskTemplate.ContainerSpec.Mounts ?? [];
}

export function networkNames({ TaskTemplate }: ServiceSpec): readonly string[] {
  return (TaskTemplate.Networks ?? []).map(({ Target }) => Target);
}

export function volumeLabels(mount: Mount): Labels {
  return mount.VolumeOptions?.Labels ?? {};
}

export function isImageVolume(mount: Mount): boolean {
  return IMAGE_VOLUME_LABEL in volumeLabels(mount);
}

export function withMounts(spec: ServiceSpec, Mounts: readonly Mount[]): ServiceSpec {
  const { TaskTemplate: task } = spec;
  return { ...spec, TaskTemplate: { ...task, ContainerSpec: { ...task.ContainerSpec, Mounts } } };
}

export function withVolumeLabels(mount: Mount, labels: Labels): Mount {
  return {
    ...mount,
    VolumeOptions: { ...mount.VolumeOptions, Labels: { ...volumeLabels(mount), ...labels } },
  };
}

export function hasFeature({ Description }: SwarmNode, feature: string): boolean {
  return (
    Description?.Engine?.Plugins?.some(({ Type, Name }) => Type === 'Feature' && Name === feature) === true
  );
}

/**
 * The name of a node whose release lacks the feature. A node that has only just joined has told no release yet,
 * and the leader says that itself.
 */
export function earlierHost(
  nodes: readonly SwarmNode[],
  feature: string,
  who: 'manager' | 'node',
): string | undefined {
  return nodes
    .filter((node) => (who === 'node' || node.Spec.Role === 'manager') && !hasFeature(node, feature))
    .map(({ Description }) => Description?.Hostname)
    .find(Boolean);
}

/** Those of its containers, and those that the rules of its domains name. */
export function dataNames(
  { Labels, TaskTemplate: { ContainerSpec } }: ServiceSpec,
  kind: DataKind,
): readonly string[] {
  const ofRule = Labels?.[ruleLabel(kind === 'secret' ? 'login' : 'page')]?.trim();
  const references = kind === 'secret' ? ContainerSpec.Secrets : ContainerSpec.Configs;
  const mounted = (references ?? []).map((one) => one.SecretName ?? one.ConfigName ?? '');
  return ofRule ? [...mounted, ofRule] : mounted;
}

/** Named volumes and bound paths, without the system's folders. */
export function dataMounts(spec: ServiceSpec): readonly (Mount & { readonly Source: string })[] {
  return mountsOf(spec)
    .map((mount) => ({ ...mount, Source: mount.Source ?? '' }))
    .filter(
      ({ Source }) => !/^\/?$|^\/(?:dev|proc|sys|run|tmp|etc|var\/(?:log|run|lock))(?:\/|$)/.test(Source),
    );
}

export function ofFirstSlot(source: string): string {
  return ofSlot(source, 1);
}

export function ofSlot(source: string, slot: number): string {
  return source.replace(/\{\{ ?\.Task\.Slot ?\}\}/, String(slot));
}

export function without(labels: Labels | undefined, key: string): Labels {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([name]) => name !== key));
}
