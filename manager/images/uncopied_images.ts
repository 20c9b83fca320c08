// Describes the images that stay on one node because the leader may not copy them, each with a command that mends it. Pure.
import { nameOf } from '../../shared/doctor/cluster_checks.ts';
import type { KeptImage } from '../../shared/model/image.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Node } from '../../shared/model/node.ts';
import type { LoneImage } from '../../shared/protocol/images.ts';
import { shellWord } from '../../shared/text.ts';
import type { ReadView } from '../store/api.ts';
import { isUp } from './copy_targets.ts';
import { keyOf } from './needs.ts';

/** A service that has only the name of its image. Each node looks that name up by itself. */
export interface NamedImage {
  readonly key: string;
  readonly name: string;
  readonly service: string;
}

export function namedImages(view: ReadView): readonly NamedImage[] {
  return [...view.all('service')]
    .filter(({ spec }) => spec.task.container.imagePin === undefined)
    .map(({ spec }) => ({
      key: keyOf(spec.task.container.image),
      name: spec.task.container.image,
      service: spec.name,
    }))
    .filter(({ key }) => !key.startsWith('sha256:'));
}

/** Undefined if a registry has the image, or unless exactly one node that is up has the name. */
export function loneByName(
  view: ReadView,
  { name, service }: NamedImage,
  holders: ReadonlyMap<Id, KeptImage>,
): LoneImage | undefined {
  let only: { readonly node: Node; readonly id: string } | undefined;
  for (const [nodeId, { id, origin }] of holders) {
    const node = view.get('node', nodeId);
    if (origin === 'pulled' || (only !== undefined && isUp(node))) {
      return undefined;
    }
    if (node !== undefined && isUp(node)) {
      only = { node, id };
    }
  }
  return (
    only && {
      name,
      service,
      hostname: nameOf(only.node),
      obstacle: 'It gets a copy once the service names its id. Do that only if you trust this image.',
      remedy: {
        command: `skein service update --image ${shellWord(`${name}@${only.id}`)} ${shellWord(service)}`,
        isForHolder: false,
      },
    }
  );
}

/** For an image that no other node may hold. @param key its id, or the name that a deploy gave it */
export function withoutTarget(key: string): Pick<LoneImage, 'obstacle' | 'remedy'> {
  return {
    obstacle: 'No other manager is ready, and no other worker may run the service. So copy it by hand.',
    remedy: { command: `skein save ${shellWord(key)} | ssh OTHER_NODE skein load`, isForHolder: true },
  };
}
