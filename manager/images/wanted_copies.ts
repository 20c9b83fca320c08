// Lists the images that should be on two nodes: those that no registry has, and that a service or a rollback needs. It reads
// specs and releases, and no task. Pure.
import { isImageId } from '../../shared/image_reference.ts';
import { imagesOf } from '../../shared/container/shipped_images.ts';
import type { Service, ServiceSpec } from '../../shared/model/service.ts';
import type { ReadView } from '../store/api.ts';
import { keyOf, releaseImages } from './needs.ts';

export interface WantedCopy {
  /** What the catalog finds it by: its id, or a name that a deploy gave it. */
  readonly key: string;
  /** The tag of a copy. An id gives it none. */
  readonly name: string;
  /** For people. */
  readonly title: string;
  readonly serviceName: string;
  /** Undefined if only a release still has the service. */
  readonly service: Service | undefined;
  /** No registry is asked for it, also if one has it. */
  readonly isPinned: boolean;
}

/** What services run now comes first. */
export function wantedCopies(view: ReadView): readonly WantedCopy[] {
  const wanted = new Map<string, WantedCopy>();
  const add = (copy: WantedCopy): void => {
    const known = wanted.get(copy.key);
    wanted.set(
      copy.key,
      known === undefined ? copy : { ...known, isPinned: known.isPinned || copy.isPinned },
    );
  };
  const services = [...view.all('service')];
  for (const service of services) {
    copiesFor(service, service.spec).forEach(add);
  }
  for (const service of services) {
    // Its tag may mean a newer image now.
    for (const copy of copiesFor(service, service.previousSpec)) {
      add({ ...copy, name: copy.key });
    }
  }
  for (const { service: serviceName, image } of releaseImages(view)) {
    const [service] = view.byName('service', serviceName);
    add({ key: keyOf(image), name: image, title: image, serviceName, service, isPinned: false });
  }
  return [...wanted.values()];
}

function copiesFor(service: Service, spec: ServiceSpec | undefined): readonly WantedCopy[] {
  const images = spec === undefined ? [] : imagesOf(spec.task.container);
  return images
    .map(({ image, imagePin }) => ({
      key: imagePin?.id ?? idIn(image),
      name: image,
      title: image,
      serviceName: service.spec.name,
      service,
      isPinned: imagePin !== undefined,
    }))
    .filter(({ key }) => key !== '');
}

/** Empty for a name without an id. A registry's digest looks like an id, but no node has an image with it. */
function idIn(image: string): string {
  const end = image.slice(image.indexOf('@') + 1);
  return isImageId(end) ? keyOf(end) : '';
}
