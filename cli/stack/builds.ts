// Builds the images of a project on the manager that the command talks to. The other nodes fetch them from there.
import { isAbsolute, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { builtTag } from '../../shared/api/deployed_images.ts';
import type { Built } from '../build/build_image.ts';
import type { Info } from '../client/types.ts';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { imageVolumes } from '../image/declared_volumes.ts';
import { atPlace } from './compose/errors.ts';
import type { LoadedProject } from './compose/load.ts';
import type { Build, Project } from './compose/project.ts';
import { builtName, type ChosenImage, isAtHand } from './images.ts';
import { compareBuild, type Recipe, recipeLabel, recipeOf } from './same_build.ts';
import { ulimitsOf } from './specs/container.ts';

/** By the key of each service whose image is built, also by another service of the same `image`. */
export function buildsOf({ services }: Project): ReadonlyMap<string, Build> {
  const byImage = new Map(
    Object.values(services).flatMap(({ image, build }) => (image && build ? [[image, build] as const] : [])),
  );
  // An image may begin FROM that of a service which it depends on.
  const ordered = new Set<string>();
  const add = (key: string): void => {
    if (!ordered.has(key)) {
      Object.keys(services[key]?.depends_on ?? {}).forEach(add);
      ordered.add(key);
    }
  };
  Object.keys(services).forEach(add);
  return new Map(
    [...ordered].flatMap((key) => {
      const build = services[key]?.build ?? byImage.get(services[key]?.image ?? '');
      return build === undefined ? [] : [[key, build] as const];
    }),
  );
}

/**
 * Equal builds run once. A service keeps its image if that was built from the same sources.
 * @param running by the key of the service
 */
export async function buildAll(
  context: Context,
  loaded: LoadedProject,
  builds: ReadonlyMap<string, Build>,
  running: ReadonlyMap<string, ChosenImage>,
  quiet: boolean,
): Promise<ReadonlyMap<string, ChosenImage>> {
  const { project } = loaded;
  const nodeId = (await context.api.get<Info>('/info')).Swarm?.NodeID ?? '';
  const images = new Map<string, ChosenImage>();
  const recipes = new Map<string, Recipe>();
  for (const group of Map.groupBy(builds, ([, build]) => JSON.stringify(build)).values()) {
    const names = [...new Set(group.flatMap(([key]) => project.services[key]?.image ?? []))];
    let built: Built | undefined;
    for (const [key, build] of group) {
      built ??= await buildOne(context, loaded, { key, build, names, quiet });
      const { id, sources } = built;
      const recipe =
        sources === undefined || isUncached(build) ? undefined : recipeOf(sources, nodeId, recipes);
      if (recipe !== undefined) {
        recipes.set(id, recipe);
      }
      const query = { repo: builtName(project.name, key), tag: builtTag(id) };
      const reference = `${query.repo}:${query.tag}`;
      const volumes = await imageVolumes(context, id, false);
      const last = running.get(key);
      const isOther = recipe !== undefined && last !== undefined && last.reference !== reference;
      if (isOther && (await keepsImage(context, { key, build }, last, recipe))) {
        images.set(key, { ...last, volumes: last.volumes ?? volumes });
      } else {
        await context.api.post(`/images/${id}/tag`, { query });
        images.set(key, { reference, recipe: recipe && recipeLabel(reference, recipe), volumes });
      }
    }
  }
  return images;
}

/** Such a build is meant to give a new image each time. */
function isUncached({ no_cache, no_cache_filter }: Build): boolean {
  return no_cache === true || no_cache_filter !== undefined;
}

async function keepsImage(
  { api, stderr }: Context,
  { key, build }: Pick<Order, 'key' | 'build'>,
  running: ChosenImage,
  recipe: Recipe,
): Promise<boolean> {
  const verdict = compareBuild(running, recipe, build.pull === true);
  if (verdict === 'changed' || !(await isAtHand(api, running.reference))) {
    return false;
  }
  if (verdict === 'other-base') {
    stderr.write(
      `${key} keeps its image, which another manager built on another version of its base image. For the newest one, write \`pull: true\` under build\n`,
    );
  }
  return true;
}

interface Order {
  readonly key: string;
  readonly build: Build;
  readonly names: readonly string[];
  readonly quiet: boolean;
}

async function buildOne(
  context: Context,
  loaded: LoadedProject,
  { key, build, names, quiet }: Order,
): Promise<Built> {
  const { buildImage } = await import('../build/build_image.ts');
  const pairs = (map = {}) => Object.entries(map).map(([name, value]) => `${name}=${value}`);
  const env = { ...context.env };
  const secret = (build.secrets ?? []).map(({ source, target = source }) => {
    const { file, environment } = loaded.project.secrets?.[source] ?? {};
    if (environment === undefined) {
      return `id=${target},src=${file}`;
    }
    env[environment] = loaded.variable(environment, ['secrets', source]);
    return `id=${target},env=${environment}`;
  });
  if (!quiet) {
    context.stderr.write(`Building ${key}\n`);
  }
  const stdin = Readable.from([build.dockerfile_inline ?? '']);
  return buildImage({ ...context, env, stdin, stdout: context.stderr }, build.context, {
    'add-host': (build.extra_hosts ?? []).map((line) => line.replace('=', ':')),
    'build-arg': pairs(build.args),
    file: dockerfileOf(build),
    label: pairs(build.labels),
    network: build.network,
    'no-cache': isUncached(build),
    pull: build.pull === true,
    quiet,
    secret,
    'shm-size': Number(build.shm_size) || undefined,
    ssh: build.ssh ?? [],
    tag: [...names, ...(build.tags ?? [])],
    target: build.target,
    ulimit: ulimitsOf(build.ulimits),
  }).catch((error: unknown) => {
    if (!(error instanceof CliError)) {
      throw error;
    }
    const message = atPlace(loaded.locate(['services', key, 'build']), error.message);
    throw new CliError(`${message}\nThe stack was not changed.`, { cause: error });
  });
}

function dockerfileOf({ context, dockerfile = 'Dockerfile', dockerfile_inline }: Build): string | undefined {
  if (dockerfile_inline !== undefined) {
    return '-';
  }
  if (dockerfile === 'Dockerfile') {
    return undefined;
  }
  return isAbsolute(context) ? resolve(context, dockerfile) : dockerfile;
}
