// Works out the desired container of a task, and how it is attached to its networks. Pure.
import { isOneOff } from '../../shared/api/one_off.ts';
import {
  followsCompose,
  listInLabel,
  SERVICE_KEY_LABEL,
  TMPFS_LABEL_PREFIX,
  TMPFS_OPTION,
} from '../../shared/api/stack_labels.ts';
import { shortName } from '../../shared/api/stack_names.ts';
import { POST_START_LABEL, PRE_STOP_LABEL } from '../../shared/api/compose_keys.ts';
import { hostAccessOf } from '../../shared/container/host_access.ts';
import { readinessOf } from '../../shared/container/readiness.ts';
import { fillDataTemplate, TEMPLATE_DRIVER } from '../../shared/data_template.ts';
import { SkeinError } from '../../shared/errors.ts';
import { taskContainerId } from '../../shared/ids.ts';
import { withNodeDefault } from '../../shared/logging/log_driver.ts';
import type { LogDriver } from '../../shared/model/cluster.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { Id, Labels } from '../../shared/model/meta.ts';
import type { Config, Secret } from '../../shared/model/secret.ts';
import { resourceVariables } from '../../shared/model/placement/named_resources.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import { expandSpec, type TemplateNode } from '../../shared/task_template.ts';
import type { LocalImage } from '../image/api.ts';
import type { AttachRequest, Sandbox } from '../network/api.ts';
import { hostAddressesOf } from '../network/desired/bound_port.ts';
import type { DesiredContainer, FilePayload, HostMount } from '../runtime/api.ts';
import { netSysctls, desiredContainer, shortId } from '../runtime/desired_container.ts';
import type { HostOptions } from '../runtime/host_options.ts';

/** The secrets and configs of the newest assignments. */
export interface PayloadSource {
  secret(id: Id): Secret | undefined;
  config(id: Id): Config | undefined;
  /** Resolves when all secrets and configs of the spec are here, or after a limit. Large ones follow their task. */
  arrival(spec: ContainerSpec, signal: AbortSignal): Promise<void>;
}

export function hostnameOf(task: ContainerTask, spec: ContainerSpec): string {
  return (spec.hostname ?? '') || shortId(taskContainerId(task.id));
}

/** The labels of a task's container: those of the spec, and those that Compose and Swarm would add. */
export function containerLabels(task: ContainerTask): Labels {
  // Hooks may hold passwords, and a container's labels reach events and logs.
  const { [POST_START_LABEL]: _start, [PRE_STOP_LABEL]: _stop, ...own } = task.spec.container.labels;
  return {
    ...composeLabels(task),
    ...own,
    'com.docker.swarm.node.id': task.nodeId,
    'com.docker.swarm.service.id': task.serviceId,
    'com.docker.swarm.service.name': task.serviceName,
    'com.docker.swarm.task': '',
    'com.docker.swarm.task.id': task.id,
    'com.docker.swarm.task.name': task.name,
  };
}

/** They are in no spec, so they restart no task. Compose itself leaves a container without its `config-hash` alone. */
function composeLabels(task: ContainerTask): Labels {
  const stack = task.labels[STACK_LABEL];
  if (stack === undefined || !followsCompose(task)) {
    return {};
  }
  return {
    'com.docker.compose.project': stack,
    'com.docker.compose.service': task.labels[SERVICE_KEY_LABEL] ?? shortName(stack, task.serviceName),
    'com.docker.compose.container-number': String(task.slot || 1),
    'com.docker.compose.oneoff': isOneOff(task) ? 'True' : 'False',
  };
}

export function attachRequest(task: ContainerTask, spec: ContainerSpec): AttachRequest {
  return {
    taskId: task.id,
    taskName: task.name,
    hostname: hostnameOf(task, spec),
    stack: task.labels[STACK_LABEL],
    networks: task.networks.map((one) => ({
      ...one,
      driverOptions: task.spec.networks.find(({ target }) => target === one.networkId)?.driverOptions ?? {},
    })),
    hostPorts: (task.endpoint?.ports ?? [])
      .filter((port) => port.mode === 'host')
      .map((port) => ({ ...port, ...hostAddressesOf(port) })),
    ...(spec.dnsConfig === undefined ? {} : { dns: spec.dnsConfig }),
    checks: [spec.healthcheck, readinessOf(spec.labels)].flatMap(
      (check) => check?.test.slice(1).join(' ') || [],
    ),
    sysctls: netSysctls(spec),
  };
}

/**
 * The task's secrets and configs, with templates filled in.
 * @param fields see `templateData`
 * @throws SkeinError `payload-missing` when a secret or config was not sent along, `bad-template`
 */
export function payloadsOf(
  spec: ContainerSpec,
  source: Pick<PayloadSource, 'secret' | 'config'>,
  fields: unknown,
): { readonly secrets: readonly FilePayload[]; readonly configs: readonly FilePayload[] } {
  const secrets = spec.secrets.map(({ secretId, secretName, file }) => ({
    ...(source.secret(secretId) ?? missing('secret', secretName)).spec,
    name: secretName,
    target: file,
  }));
  const configs = spec.configs.map(({ configId, configName, file }) => ({
    ...(source.config(configId) ?? missing('config', configName)).spec,
    name: configName,
    target: file,
  }));
  const byTarget = (files: typeof secrets) => new Map(files.map(({ target, data }) => [target.name, data]));
  const sources = { fields, env: spec.env, secret: byTarget(secrets), config: byTarget(configs) };
  const filled = (kind: 'secret' | 'config', files: typeof secrets): readonly FilePayload[] =>
    files.map((file) => ({
      target: file.target,
      data: file.templating?.name === TEMPLATE_DRIVER ? fillDataTemplate(kind, file, sources) : file.data,
    }));
  return { secrets: filled('secret', secrets), configs: filled('config', configs) };
}

export function taskContainer(parts: {
  readonly task: ContainerTask;
  readonly spec: ContainerSpec;
  readonly image: LocalImage;
  readonly lowerDirs: readonly string[];
  readonly sandbox: Sandbox;
  readonly mounts: readonly HostMount[];
  readonly secrets: readonly FilePayload[];
  readonly configs: readonly FilePayload[];
  readonly defaultLogDriver?: LogDriver | undefined;
}): DesiredContainer {
  const { task, spec, image, defaultLogDriver, ...rest } = parts;
  const desired = desiredContainer({
    ...rest,
    id: task.id,
    shown: {
      id: taskContainerId(task.id),
      name: task.name,
      labels: containerLabels(task),
      imageId: image.id,
      createdAt: task.meta.createdAt,
    },
    hostname: hostnameOf(task, spec),
    spec: { ...spec, env: [...spec.env, ...resourceVariables(task)] },
    image: image.config,
    resources: task.spec.resources,
    logDriver: withNodeDefault(task.logDriver ?? task.spec.logDriver, defaultLogDriver),
  });
  // No client is attached when it starts, and later ones come and go. Only a one-off command has one client.
  return { ...desired, leaveStdinOpen: !isOneOff(task), host: hostOptionsOf(task), ...swapOf(task) };
}

/** As in Docker, a guest has the hostname, the /etc/hosts and the resolv.conf of its provider. */
export function guestOptions(
  provider: ContainerTask,
  node: TemplateNode,
): Pick<DesiredContainer, 'hostname' | 'joined'> {
  return { hostname: hostnameOf(provider, expandSpec(provider, node)), joined: { networkOf: provider.id } };
}

/** The task's swap in the form that plain containers have, where it counts together with the memory. */
export function swapOf({ spec }: ContainerTask): Pick<DesiredContainer, 'limits' | 'memorySwappiness'> {
  const { limits, swapBytes, swappiness } = spec.resources ?? {};
  const memoryBytes = limits?.memoryBytes ?? 0;
  return {
    ...(swapBytes !== undefined &&
      memoryBytes > 0 && { limits: { memorySwapBytes: swapBytes < 0 ? -1 : memoryBytes + swapBytes } }),
    ...(swappiness !== undefined && { memorySwappiness: swappiness }),
  };
}

/** The task's privileges in the form that plain containers have. */
export function hostOptionsOf(task: ContainerTask): HostOptions {
  const { cdiNames: ids = [], ...access } = hostAccessOf(task.spec.container.labels);
  const options = { ...access, ...tmpfsOptionsOf(task.spec.container) };
  return ids.length === 0
    ? options
    : { ...options, deviceRequests: [{ driver: 'cdi', count: 0, ids, capabilities: [], options: {} }] };
}

function tmpfsOptionsOf(spec: ContainerSpec): Pick<HostOptions, 'tmpfsOptions'> {
  const entries = spec.mounts.flatMap(({ target }) => {
    const options = listInLabel(spec, TMPFS_LABEL_PREFIX + target).filter((one) => TMPFS_OPTION.test(one));
    return options.length === 0 ? [] : [[target, options] as const];
  });
  return entries.length === 0 ? {} : { tmpfsOptions: Object.fromEntries(entries) };
}

function missing(kind: string, name: string): never {
  throw new SkeinError('unavailable', 'payload-missing', `${kind} ${name} was not sent to this node`);
}
