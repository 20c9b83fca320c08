// Prepares a task's container: its files, image, network, mounts and bundle. task_step.ts decides when.
import { allEnded } from '../../shared/async/all_ended.ts';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { PortConfig } from '../../shared/model/networks/endpoint.ts';
import { lacksNames } from '../../shared/model/placement/named_resources.ts';
import type { GenericResource } from '../../shared/model/placement/resources.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import { type TemplateNode, expandSpec, templateData } from '../../shared/task_template.ts';
import type { AgentImages } from '../image/api.ts';
import { platformWarnings } from '../image/platform.ts';
import { parseRegistryAuth } from '../image/registry_auth.ts';
import type { TaskPlane } from '../network/api.ts';
import { type HealthSettings, healthSettings } from '../runtime/health/health_check.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { resolveMounts } from '../runtime/spec_mounts.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';
import { EarlySandbox } from './early_sandbox.ts';
import { isGuest, type SharedNetworks } from './shared_networks.ts';
import { shipFiles } from './ship_files.ts';
import { missingPaths, noteVolumes, withLastingVolumes } from './stack_data.ts';
import type { StartLine } from './start_line.ts';
import {
  type PayloadSource,
  attachRequest,
  guestOptions,
  taskContainer,
  payloadsOf,
} from './task_container.ts';

export interface PrepareDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly runtime: ContainerRuntime;
  readonly images: AgentImages;
  readonly network: TaskPlane;
  readonly volumes: LocalVolumes;
  readonly payloads: PayloadSource;
  readonly line: StartLine;
  readonly shared: SharedNetworks;
  readonly node: () => TemplateNode;
  /** Of this node. Absent: none. */
  readonly genericResources?: readonly GenericResource[];
}

export interface PreparedTask {
  /** As bound on this host. */
  readonly ports: readonly PortConfig[];
  /** Undefined without a health check. */
  readonly health: HealthSettings | undefined;
  /** What the node could not give as the spec asks. */
  readonly warnings: readonly string[];
}

/** After a failure, the end of the task frees everything that was prepared. */
export async function prepareTask(
  dependencies: PrepareDependencies,
  task: ContainerTask,
  signal: AbortSignal,
  onProgress: (message: string) => void,
): Promise<PreparedTask> {
  const { images, network, volumes, runtime, payloads, line } = dependencies;
  if (lacksNames(task, dependencies.genericResources ?? [])) {
    const message = 'the task got no names for its generic resources: upgrade every manager to this release';
    throw new SkeinError('unavailable', 'resource-names-missing', message);
  }
  const spec = expandSpec(task, dependencies.node());
  await payloads.arrival(spec, signal);
  const { secrets, configs } = payloadsOf(spec, payloads, templateData(task, dependencies.node()));
  const receiver = { taskId: task.id, mounts: spec.mounts, configs, signal, onProgress };
  const files = { secrets, configs: await shipFiles(dependencies, receiver) };
  const auth = spec.registryAuth === undefined ? undefined : parseRegistryAuth(spec.registryAuth);
  const request = attachRequest(task, spec);
  const early = new EarlySandbox({ network }, request);
  const image = await images
    .ensure(spec.image, {
      signal,
      onProgress,
      onTransfer: () => (isGuest(task) ? undefined : early.begin()),
      ...(spec.imagePin !== undefined && { pin: spec.imagePin }),
      ...(auth !== undefined && { auth }),
    })
    .catch(async (error: unknown) => {
      await early.finish();
      throw error;
    });
  const joined = isGuest(task) ? await dependencies.shared.join(task, signal) : undefined;
  const made = joined === undefined ? early.finish() : Promise.resolve(joined.sandbox);
  // Before the wait, so that the image stays, and so that tasks that come together share one write of the image index.
  const held = images.hold(image.id, task.id);
  const create = async (): Promise<Pick<PreparedTask, 'ports' | 'warnings'>> => {
    const [{ lowerDirs }, sandbox] = await allEnded([
      held,
      made.then((sandbox) => sandbox ?? network.attach(request, signal)),
    ]);
    const lasting = withLastingVolumes(task, spec, image.config.volumes);
    const mounts = await resolveMounts(volumes, task.id, lasting, image.config.volumes, signal);
    await noteVolumes(volumes, task, image.config.volumes);
    signal.throwIfAborted();
    const { defaultLogDriver } = runtime;
    const parts = { task, spec, image, lowerDirs, sandbox, mounts, defaultLogDriver, ...files };
    const desired = {
      ...taskContainer(parts),
      ...(joined && guestOptions(joined.provider, dependencies.node())),
    };
    const warnings = [...(await missingPaths(task)), ...(await runtime.create(desired))];
    for (const warning of [...platformWarnings(image), ...warnings]) {
      dependencies.log.warn({ task: task.id }, warning);
    }
    return { ports: sandbox.ports, warnings };
  };
  const [created] = await allEnded([line.run(signal, create), held, made]);
  return { ...created, health: healthSettings(spec.healthcheck, image.config) };
}
