// skein stack deploy: files to a project, the project to specs, and then the course that rollout/ runs.
import { isBuiltImage } from '../../shared/api/deployed_images.ts';
import { RECIPE_LABEL } from '../../shared/api/stack_labels.ts';
import type { DataList } from '../client/cluster_data.ts';
import type { Info } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError, UsageError } from '../errors.ts';
import { commaList, list, text, toggle, type Values } from '../flags/flag.ts';
import { imageVolumes } from '../image/declared_volumes.ts';
import { buildAll, buildsOf } from './builds.ts';
import { COMPOSE_FLAGS, loadOptions } from './compose/flags.ts';
import { type LoadedProject, loadProject } from './compose/load.ts';
import type { Project } from './compose/project.ts';
import { partOfGoal, selectedKeys } from './daily/selection.ts';
import { builtName, type ChosenImage, resolveImages } from './images.ts';
import { type ClusterState, serviceName } from './model.ts';
import { readAge, readCommit, readOrigin, readRecentCommits, readRunning } from './origin.ts';
import { followProject } from './project_context.ts';
import { releasesAmong } from './releases.ts';
import { type Goal, ROLLOUT_FLAGS, rollOut } from './rollout/roll_out.ts';
import { readSources } from './sources.ts';
import { translate } from './specs/translate.ts';
import { rest } from './waits.ts';

/** It begins the names of services and of releases, which have 63 and 64 characters at most. */
const STACK_NAME = /^[a-zA-Z0-9][\w-]{0,49}$/;

/** A node reports a new volume after a second. */
const VOLUME_REPORT_MS = 2_000;

const FLAGS = {
  ...COMPOSE_FLAGS,
  ...ROLLOUT_FLAGS,
  constraint: list('Add a placement constraint to every service'),
  'no-build': toggle('Build nothing: use `image`, or else what the service runs'),
  'no-deps': toggle('Do not deploy the services that the named ones depend on'),
  prune: toggle('Prune services that are no longer referenced'),
  'resolve-image': text(
    'Query the registry to resolve image digests ("always", "changed", "never") (default "always")',
  ),
  service: commaList('Deploy only this service, and leave the others as they are', 's'),
  'skip-older': toggle('Change nothing if the git commit is an ancestor of the one that runs'),
};

export const command = defineCommand({
  usage: 'stack deploy [OPTIONS] [STACK] [SERVICE...]',
  summary: 'Deploy a new stack or update an existing stack',
  aliases: ['stack deploy', 'stack up'],
  examples: [
    ['stack deploy', 'run compose.yaml of this folder on the cluster'],
    ['stack deploy --service web', 'only web, and the services that it depends on'],
    ['stack deploy --dry-run', 'only show what would change'],
    ['stack deploy -c compose.yaml -c live.yaml --prune --yes shop', 'two files, from a script'],
  ],
  flags: FLAGS,
  args: { min: 0 },
  async run(context, { flags, args: [name, ...named] }) {
    if (!['always', 'changed', 'never', undefined].includes(flags['resolve-image'])) {
      throw new UsageError('--resolve-image must be always, changed or never');
    }
    const services = [...flags.service, ...named];
    if (services.length > 0 ? flags.prune : flags['no-deps']) {
      throw new UsageError(
        flags.prune
          ? '--prune works on the whole stack: name no service'
          : '--no-deps needs a service: add --service',
      );
    }
    const loaded = await loadProject({ ...loadOptions(context, flags, name), services });
    followProject(context, loaded.context());
    const { project } = loaded;
    if (!STACK_NAME.test(project.name)) {
      throw new UsageError(`invalid stack name "${project.name}": use up to 50 letters, digits, "-" and "_"`);
    }
    if (Object.keys(project.services).length === 0) {
      throw new CliError('the file has no service to deploy: add one, or choose a --profile');
    }
    const facts = Promise.all([
      readOrigin(context, loaded.directory),
      readCommit(context, loaded.directory),
      readRecentCommits(context, loaded.directory),
    ]);
    const keys = services.length > 0 ? selectedKeys(loaded, services, !flags['no-deps']) : undefined;
    return rollOut(context, project.name, flags, async (cluster) => {
      // Compose takes a service in this place.
      if (
        name !== undefined &&
        !keys &&
        cluster.services.length === 0 &&
        Object.hasOwn(project.services, name)
      ) {
        context.stderr.write(
          `This makes a new stack named ${name}. To deploy only that service, use --service ${name}\n`,
        );
      }
      const [place, commit, commits] = await facts;
      const origin = { ...place, ...commit };
      const running = await readRunning(context.api, project.name, releasesAmong(cluster.data.config));
      const age = await readAge(context, loaded.directory, commits, running);
      if (age?.isOlder && flags['skip-older']) {
        context.stderr.write(
          `Skipped: ${age.text}. Stack ${project.name} stays as it is.\n` +
            `To go back on purpose, push a revert, run \`skein stack rollback ${project.name}\`, or deploy without --skip-older.\n`,
        );
        return undefined;
      }
      const goal = { ...(await goalOf(context, loaded, cluster, { ...flags, keys })), origin, commits, age };
      return keys === undefined ? goal : partOfGoal(goal, keys, cluster);
    });
  },
});

interface Wishes
  extends Pick<Values<typeof FLAGS>, 'constraint' | 'no-build' | 'prune' | 'quiet' | 'resolve-image'> {
  /** Only these services get an image. Undefined: all. */
  readonly keys: ReadonlySet<string> | undefined;
}

export async function goalOf(
  context: Context,
  loaded: LoadedProject,
  cluster: ClusterState,
  flags: Wishes,
): Promise<Goal> {
  const { project } = loaded;
  const ownNode =
    (await context.api.reached()).kind === 'unix'
      ? (await context.api.get<Info>('/info')).Swarm?.NodeID
      : undefined;
  const sources = {
    ...readSources(loaded, await withNewVolumes(context, project, cluster), ownNode),
    constraints: flags.constraint,
  };
  const isMeant = (key: string) => flags.keys?.has(key) ?? true;
  const builds = new Map(
    [...buildsOf(project)].filter(
      ([key]) => isMeant(key) && !(flags['no-build'] && project.services[key]?.image),
    ),
  );
  const named = await resolveImages(context, {
    project,
    keys: Object.keys(project.services).filter((key) => isMeant(key) && !builds.has(key)),
    stored: sources.stored,
    policy: flags['resolve-image'] ?? 'always',
  });
  const withImages = (built: Iterable<readonly [string, ChosenImage]>) =>
    translate({ ...sources, images: new Map([...named, ...built]) });
  const lastBuild = (key: string) =>
    [sources.stored.get(serviceName(project.name, key))?.TaskTemplate.ContainerSpec.Image ?? ''].find(
      isBuiltImage,
    );
  const lastBuilds = new Map<string, ChosenImage>();
  for (const key of builds.keys()) {
    const reference = lastBuild(key);
    const volumes = reference === undefined ? undefined : await imageVolumes(context, reference, false);
    const recipe = sources.stored.get(serviceName(project.name, key))?.Labels?.[RECIPE_LABEL];
    lastBuilds.set(key, { reference: reference ?? builtName(project.name, key), recipe, volumes });
  }
  const wanted = withImages(lastBuilds);
  const spared = new Set(loaded.inactive.map((key) => serviceName(project.name, key)));
  const goal = { wanted, cause: 'deploy', prune: flags.prune, spared };
  if (builds.size === 0) {
    return goal;
  }
  if (flags['no-build']) {
    const unbuilt = [...builds.keys()].filter((key) => lastBuild(key) === undefined);
    const problems = unbuilt.map((key) => `${key} has no image yet: leave out --no-build`);
    return { ...goal, wanted: { ...wanted, problems: [...wanted.problems, ...problems] } };
  }
  const note = `the images of ${[...builds.keys()].join(', ')} are not built yet, so this plan lacks changes of their source`;
  return {
    ...goal,
    wanted: { ...wanted, warnings: [...wanted.warnings, note] },
    build: async () => withImages(await buildAll(context, loaded, builds, lastBuilds, flags.quiet)),
  };
}

/** Scripts create an external volume just before they deploy. */
async function withNewVolumes(
  context: Context,
  { volumes = {} }: Project,
  cluster: ClusterState,
): Promise<ClusterState> {
  const known = new Set(cluster.copies.map(({ Name }) => Name));
  if (Object.values(volumes).every(({ external, name }) => !external || known.has(name))) {
    return cluster;
  }
  await rest(context, VOLUME_REPORT_MS);
  return { ...cluster, copies: (await context.api.get<DataList>('/skein/volumes')).Copies };
}
