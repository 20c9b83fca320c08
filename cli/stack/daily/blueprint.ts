// Finds the service that a one-off command copies. As in Compose, that is the one in the compose file. Away from the
// project's folder it is the one that is deployed.
import { isBuiltImage } from '../../../shared/api/deployed_images.ts';
import { FILES_LABEL, PROJECT_PATH_LABEL } from '../../../shared/api/shipped_files.ts';
import { shortName } from '../../../shared/api/stack_names.ts';
import type { ServiceSpec } from '../../client/types.ts';
import type { Context } from '../../context.ts';
import type { Values } from '../../flags/flag.ts';
import { ComposeError } from '../compose/errors.ts';
import { type COMPOSE_FLAGS, loadOptions } from '../compose/flags.ts';
import { loadProject } from '../compose/load.ts';
import { goalOf } from '../deploy.ts';
import { type ClusterState, mountsOf, serviceName, volumeLabels, type WantedStack } from '../model.ts';
import { withLasting } from '../plan/lasting.ts';
import { namedServices } from '../plan/plan.ts';
import { followProject } from '../project_context.ts';
import { nothingFound } from '../read_cluster.ts';
import { withDeployedFiles, withoutReplicaVolumes } from './one_off_spec.ts';
import { selectedKeys } from './selection.ts';
import { folderProject, noSuchService, serviceAmong } from './target.ts';

export interface Blueprint {
  readonly spec: ServiceSpec;
  /** Has the networks, secrets, configs and files of the spec that the cluster may lack. */
  readonly wanted: WantedStack;
  /** The file has cleared the image's entrypoint, so the spec's command is no entrypoint. */
  readonly lacksEntrypoint: boolean;
}

type Flags = Values<typeof COMPOSE_FLAGS> & { readonly build: boolean; readonly quiet: boolean };

export async function findBlueprint(
  context: Context,
  cluster: ClusterState,
  word: string,
  flags: Flags,
): Promise<Blueprint> {
  const { stack } = cluster;
  const services = namedServices(cluster);
  const deployed = serviceAmong(services, stack, word);
  const isFileNamed =
    flags['compose-file'].length + flags['env-file'].length > 0 ||
    flags['project-directory'] !== undefined ||
    flags.build;
  // A file that cannot be read may be this stack's, and the deployed service may differ from it. So that is an error.
  const project = await folderProject(context, flags);
  const key =
    project?.keys.includes(word) || deployed === undefined ? word : shortName(stack, deployed.Spec.Name);
  const isOwnFile = project?.name === stack && (project.keys.length === 0 || project.keys.includes(key));
  if (isFileNamed || isOwnFile || (deployed === undefined && project !== undefined)) {
    return fromFile(context, cluster, key, flags);
  }
  if (services.length === 0) {
    throw nothingFound(stack);
  }
  const { Spec: spec } = deployed ?? noSuchService(stack, word, services);
  const wanted = { services: [spec], networks: [], payloads: [], archives: [], warnings: [], problems: [] };
  return { spec, wanted, lacksEntrypoint: false };
}

/** Like Compose, it builds only if asked to, or if the service has no image yet. */
async function fromFile(
  context: Context,
  cluster: ClusterState,
  key: string,
  flags: Flags,
): Promise<Blueprint> {
  const name = serviceName(cluster.stack, key);
  const loaded = await loadProject({ ...loadOptions(context, flags, cluster.stack), services: [key] });
  followProject(context, loaded.context());
  const stored = cluster.services.find(({ Spec }) => Spec.Name === name);
  const goal = await goalOf(context, loaded, cluster, {
    keys: selectedKeys(loaded, [key], false),
    constraint: [],
    'no-build': false,
    'resolve-image': 'changed',
    prune: false,
    quiet: flags.quiet,
  });
  const hasImage = isBuiltImage(stored?.Spec.TaskTemplate.ContainerSpec.Image ?? '');
  const wanted = goal.build !== undefined && (flags.build || !hasImage) ? await goal.build() : goal.wanted;
  const spec = wanted.services.find(({ Name }) => Name === name);
  if (spec === undefined) {
    throw new ComposeError(undefined, `the compose file has no service ${key}`);
  }
  const tasks = cluster.tasks.filter(({ ServiceID }) => ServiceID === stored?.ID);
  // The file need not say how many replicas there are.
  const whole =
    stored === undefined
      ? withoutReplicaVolumes(spec, cluster.stack, key)
      : { ...withLasting(spec, stored.Spec, tasks), Mode: stored.Spec.Mode ?? {} };
  const kept = withDeployedFiles(
    whole,
    cluster.services.map(({ Spec }) => Spec),
  );
  const archives = new Set(mountsOf(kept).map((mount) => volumeLabels(mount)[FILES_LABEL]));
  for (const labels of mountsOf(whole)
    .map(volumeLabels)
    .filter((one) => !archives.has(one[FILES_LABEL]))) {
    context.stderr.write(
      `The command gets ${labels[PROJECT_PATH_LABEL]} as it is deployed. Your changes there need a deploy.\n`,
    );
  }
  return {
    spec: kept,
    wanted,
    lacksEntrypoint: loaded.project.services[key]?.entrypoint?.join('') === '',
  };
}
