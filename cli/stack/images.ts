// Finds out exactly which image each service gets, so that a plan sees a change and a rollback can return to it.
import { isBuiltImage } from '../../shared/api/deployed_images.ts';
import { archiveTarget, carrierName, FILES_LABEL } from '../../shared/api/shipped_files.ts';
import { IMAGE_PATHS_LABEL, slugOf } from '../../shared/api/stack_names.ts';
import { once } from '../../shared/once.ts';
import type { Client } from '../client/client.ts';
import type { Placement, ServiceSpec } from '../client/types.ts';
import type { Context } from '../context.ts';
import { imageVolumes, makerOf } from '../image/declared_volumes.ts';
import { imagePath } from '../image/reference.ts';
import { pinImage } from '../service/spec/resolve.ts';
import type { Project } from './compose/project.ts';
import { IMAGE_ID_LABEL, IMAGE_LABEL, mountsOf, SILENT, serviceName, volumeLabels } from './model.ts';
import { accepting, callEach } from './read_cluster.ts';

export interface ChosenImage {
  readonly reference: string;
  /** Of an image that a node has made under a tag that may move. */
  readonly id?: string | undefined;
  /** Of a build: the value of `RECIPE_LABEL`. */
  readonly recipe?: string | undefined;
  readonly platforms?: Placement['Platforms'];
  /** Neither its registry nor a node that made it has answered for it. */
  readonly isUnknown?: boolean;
  /** Paths that it declares as volumes. Undefined if nobody could tell. */
  readonly volumes?: readonly string[] | undefined;
}

export function builtName(stack: string, key: string): string {
  return slugOf(`${stack}-${key}`).toLowerCase();
}

/** The names of the images that a deploy has made for the service. */
export function ownImages(spec: ServiceSpec): readonly string[] {
  return [
    ...[spec.TaskTemplate.ContainerSpec.Image].filter(isBuiltImage),
    ...largeArchivesOf(spec).map(carrierName),
  ];
}

export function largeArchivesOf(spec: ServiceSpec): readonly string[] {
  const configs = new Set(spec.TaskTemplate.ContainerSpec.Configs?.map(({ File }) => File?.Name));
  return mountsOf(spec)
    .flatMap((mount) => volumeLabels(mount)[FILES_LABEL] ?? [])
    .filter((name) => !configs.has(archiveTarget(name)));
}

/** The image that a node has made under this name. */
export async function madeImageId(api: Client, name: string): Promise<string | undefined> {
  return (await makerOf(api, name))?.ImageID;
}

/** True if a node that is up has the image that a node has made under this name. */
export async function isAtHand(api: Client, name: string): Promise<boolean> {
  const id = await madeImageId(api, name);
  return id !== undefined && (await makerOf(api, id)) !== undefined;
}

/** @param keys of the services @param policy as `--resolve-image` has it */
export async function resolveImages(
  context: Context,
  {
    project,
    keys,
    stored,
    policy,
  }: {
    readonly project: Project;
    readonly keys: readonly string[];
    readonly stored: ReadonlyMap<string, ServiceSpec>;
    readonly policy: string;
  },
): Promise<ReadonlyMap<string, ChosenImage>> {
  const { api, env } = context;
  const chosen = new Map<string, ChosenImage>();
  await callEach(
    Map.groupBy(keys, (key) => project.services[key]?.image ?? ''),
    async ([name, users]) => {
      const id = await madeImageId(api, name);
      // The check of the whole plan names a refused image together with all else.
      const local = await api.get<object>(`/images/${imagePath(name)}/json`).catch(accepting(400, 403, 404));
      const lookUp = once(() => pinImage(api, name, env, SILENT));
      const asked = new Map<string, ChosenImage['volumes']>();
      const volumesOf = async (reference: string, asksRegistry: boolean) => {
        const paths = asked.get(reference) ?? (await imageVolumes(context, reference, asksRegistry));
        asked.set(reference, paths);
        return paths;
      };
      for (const key of users) {
        const spec = stored.get(serviceName(project.name, key));
        const before =
          spec?.Labels?.[IMAGE_LABEL] === name && !isBuiltImage(spec.TaskTemplate.ContainerSpec.Image)
            ? imageIn(spec)
            : undefined;
        const rules = [policy, project.services[key]?.pull_policy];
        const isSettled =
          rules.includes('never') ||
          (before && rules.some((one) => /^(?:changed|missing|if_not_present)$/.test(one ?? '')));
        const pinned = isSettled ? undefined : await lookUp();
        const found = pinned?.image.includes('@')
          ? { reference: pinned.image, platforms: pinned.platforms }
          : undefined;
        // A registry or a node that does not answer today changes nothing.
        const stays = id === undefined || id === before?.id || before?.reference === `${name}:latest`;
        const usual = before && stays ? { ...before, id: id ?? before.id } : { reference: name, id };
        const isUnknown = !isSettled && (found ?? before ?? id ?? local) === undefined;
        const image: ChosenImage = found ?? usual;
        // Registries limit requests, so an unchanged image is not asked for again.
        const isSame =
          image.reference === before?.reference &&
          (found !== undefined || (id !== undefined && id === before.id));
        const volumes =
          (isSame ? before.volumes : undefined) ??
          (await volumesOf(image.reference, !isSettled && !isUnknown));
        chosen.set(key, { ...image, isUnknown, volumes });
      }
    },
  );
  return chosen;
}

function imageIn({ Labels, TaskTemplate }: ServiceSpec): ChosenImage {
  const [image, ...paths] = Labels?.[IMAGE_PATHS_LABEL]?.split('\n') ?? [];
  return {
    reference: TaskTemplate.ContainerSpec.Image,
    id: Labels?.[IMAGE_ID_LABEL],
    volumes: image === TaskTemplate.ContainerSpec.Image ? paths : undefined,
    platforms: TaskTemplate.Placement?.Platforms,
  };
}
