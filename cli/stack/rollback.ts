// skein stack rollback: deploys the specs of an earlier release again.
import { isBuiltImage } from '../../shared/api/deployed_images.ts';
import { FILES_DATA_LABEL, FILES_ONCE_LABEL } from '../../shared/api/shipped_files.ts';
import { isGood, RELEASE_COMMIT_LABEL, RELEASE_MODIFIED_LABEL } from '../../shared/api/stack_history.ts';
import type { Client } from '../client/client.ts';
import type { Mount, ServiceSpec } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { CliError } from '../errors.ts';
import { toggle, unsigned } from '../flags/flag.ts';
import { imagePath } from '../image/reference.ts';
import { PROJECT_FLAGS } from './compose/flags.ts';
import { stackName } from './daily/target.ts';
import { madeImageId } from './images.ts';
import {
  type ClusterState,
  IMAGE_ID_LABEL,
  isJob,
  isScheduled,
  mountsOf,
  volumeLabels,
  withMounts,
  withVolumeLabels,
} from './model.ts';
import { imageText } from './plan/difference.ts';
import { laterDataWarnings, mergedArchive } from './plan/files.ts';
import { withoutOpenWaits } from './plan/spared_jobs.ts';
import { accepting } from './read_cluster.ts';
import { type Release, releasesAmong, specsOf } from './releases.ts';
import { type Goal, ROLLOUT_FLAGS, rollOut } from './rollout/roll_out.ts';

const NO_RESTORE = 'a rollback undoes no migration and restores no volume';

export const command = defineCommand({
  usage: 'stack rollback [OPTIONS] [STACK]',
  summary: 'Bring back an earlier release of a stack',
  examples: [
    ['stack rollback shop', 'return to the last good release before the newest one'],
    ['stack rollback --to 3 --dry-run shop', 'see what a return to release 3 would change'],
  ],
  flags: {
    ...PROJECT_FLAGS,
    ...ROLLOUT_FLAGS,
    'run-jobs': toggle('Also bring back the jobs, such as migrations, which runs them'),
    to: unsigned('The number of a release in `stack history`'),
  },
  args: { min: 0, max: 1 },
  async run(context, { flags, args: [name] }) {
    const stack = await stackName(context, flags, name, 'warn');
    return rollOut(context, stack, flags, (cluster) =>
      rollbackGoal(context.api, cluster, flags.to, flags['run-jobs']),
    );
  },
});

/** @param to undefined: the last good release before the newest one */
export async function rollbackGoal(
  api: Client,
  cluster: ClusterState,
  to: number | undefined,
  runsJobs: boolean,
): Promise<Goal> {
  const release = choose(cluster, to);
  const specs = specsOf(release);
  // An old migration may fail on newer data, or drop what it does not know.
  const jobs = runsJobs ? [] : specs.services.filter((spec) => isJob(spec) && !isScheduled(spec));
  const spared = new Set(jobs.map(({ Name }) => Name));
  const running = new Map(cluster.services.map(({ Spec }) => [imageText(Spec), Spec]));
  const services: ServiceSpec[] = [];
  for (const spec of specs.services) {
    const isSettled =
      spared.has(spec.Name) ||
      (running.has(imageText(spec)) && isBuiltImage(spec.TaskTemplate.ContainerSpec.Image));
    const pinned = isSettled ? spec : await withSameImage(api, spec);
    services.push(withPresentData(pinned, cluster));
  }
  const warnings = [
    NO_RESTORE,
    ...laterDataWarnings(specs.services, services),
    ...jobs.map(({ Name }) => `job ${Name} stays as it is: --run-jobs runs the earlier one`),
  ];
  const wanted = {
    services,
    networks: specs.networks,
    payloads: [],
    archives: [],
    warnings,
    problems: [],
  };
  return {
    wanted: withoutOpenWaits(wanted, spared, cluster),
    cause: `rollback to ${release.Release}`,
    origin: { [RELEASE_COMMIT_LABEL]: release.Commit, [RELEASE_MODIFIED_LABEL]: String(release.Modified) },
    rollbackTo: release.Release,
    prune: true,
    spared,
  };
}

function choose({ stack, data }: ClusterState, number: number | undefined): Release {
  const releases = releasesAmong(data.config);
  const release =
    number === undefined
      ? releases.slice(1).find(isGood)
      : releases.find(({ Release }) => Release === number);
  if (release === undefined) {
    const missing = number === undefined ? 'earlier release that worked' : `release ${number}`;
    throw new CliError(`stack ${stack} has no ${missing}: see \`skein stack history ${stack}\``);
  }
  return release;
}

/** A path that is data today stays data, although the earlier release shipped files into it. */
function withPresentData(spec: ServiceSpec, { services }: ClusterState): ServiceSpec {
  const present = services.flatMap(({ Spec }) => mountsOf(Spec));
  const marked = (mount: Mount) => {
    const now = present.find(({ Source }) => Source === mount.Source);
    if (now === undefined || mergedArchive(mount) === undefined) {
      return mount;
    }
    const dataPaths = volumeLabels(now)[FILES_DATA_LABEL];
    return withVolumeLabels(mount, {
      ...(mergedArchive(now) === undefined && { [FILES_ONCE_LABEL]: 'true' }),
      ...(dataPaths !== undefined && { [FILES_DATA_LABEL]: dataPaths }),
    });
  };
  return withMounts(spec, mountsOf(spec).map(marked));
}

/** Names the image by its id if its tag has moved. @throws CliError if it is gone */
async function withSameImage(api: Client, spec: ServiceSpec): Promise<ServiceSpec> {
  const { ContainerSpec } = spec.TaskTemplate;
  const [{ Image }, id] = [ContainerSpec, spec.Labels?.[IMAGE_ID_LABEL]];
  if (Image.includes('@') || (id === undefined && !isBuiltImage(Image))) {
    return spec;
  }
  const present = await madeImageId(api, Image);
  if (present !== undefined && present === (id ?? present)) {
    return spec;
  }
  if (
    id === undefined ||
    ((await api.get(`/images/${imagePath(id)}/json`).catch(accepting(404))) ??
      (await madeImageId(api, id))) === undefined
  ) {
    throw new CliError(
      `no node that is up has ${imageText(spec)}, the image of ${spec.Name}: start the one that made it, or deploy the earlier source. Nothing was changed`,
    );
  }
  return {
    ...spec,
    TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { ...ContainerSpec, Image: `${Image}@${id}` } },
  };
}
