// Finds the old releases of a stack, with the secrets, configs and images that only they need. Pure.
import { isBuiltImage } from '../../../shared/api/deployed_images.ts';
import { isGood } from '../../../shared/api/stack_history.ts';
import { SERVICE_KEY_LABEL } from '../../../shared/api/stack_labels.ts';
import { shortName } from '../../../shared/api/stack_names.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { imagePath } from '../../image/reference.ts';
import { builtName, ownImages } from '../images.ts';
import { type ClusterState, DATA_KINDS, DIGEST_LABEL, dataNames, STACK_LABEL } from '../model.ts';
import { releasesAmong, specsOf } from '../releases.ts';

/** The last good one stays besides. */
const RELEASES_KEPT = 10;

/** @param cluster as it was before the newest release @param newest its specs */
export function oldObjects(
  cluster: ClusterState,
  newest: readonly ServiceSpec[],
): { readonly ids: readonly string[]; readonly imagePaths: readonly string[] } {
  const releases = releasesAmong(cluster.data.config);
  const old = releases.slice(RELEASES_KEPT - 1).filter((one) => one !== releases.find(isGood));
  if (old.length === 0) {
    return { ids: [], imagePaths: [] };
  }
  const kept = [
    ...newest,
    ...releases.filter((one) => !old.includes(one)).flatMap((one) => specsOf(one).services),
    ...cluster.services.flatMap(({ Spec, PreviousSpec = Spec }) => [Spec, PreviousSpec]),
  ];
  const images = new Set(kept.flatMap(ownImages).map(pathOf));
  const unusedData = DATA_KINDS.flatMap((kind) => {
    const used = new Set(kept.flatMap((spec) => dataNames(spec, kind)));
    return cluster.data[kind]
      .filter(({ Spec }) => Spec.Name.endsWith(`.${Spec.Labels?.[DIGEST_LABEL]}`) && !used.has(Spec.Name))
      .map(({ ID }) => ID);
  });
  return {
    ids: [...unusedData, ...old.map(({ ID }) => ID)],
    imagePaths: old
      .flatMap((one) => specsOf(one).services)
      .flatMap(ownImagePaths)
      .filter((path) => !images.has(path)),
  };
}

/** The API's paths of the images that a deploy has made for the service. Its `image` may name the build of another one. */
export function ownImagePaths(spec: ServiceSpec): readonly string[] {
  const stack = spec.Labels?.[STACK_LABEL] ?? '';
  const built = builtName(stack, spec.Labels?.[SERVICE_KEY_LABEL] ?? shortName(stack, spec.Name));
  return ownImages(spec)
    .filter((name) => !isBuiltImage(name) || name.startsWith(`${built}:`))
    .map(pathOf);
}

function pathOf(image: string): string {
  return `/images/${imagePath(image)}`;
}
