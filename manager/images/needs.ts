// Finds the images that services need: those of their specs, of the specs that they could roll back to, and of their living
// tasks. Pure.
import { fullName, isImageId, parseNameIfValid, withDefaultTag } from '../../shared/image_reference.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { KeptImage } from '../../shared/model/image.ts';
import { type ContainerTask, isContainerTask, isTerminal, type Task } from '../../shared/model/task.ts';
import type { ReadView } from '../store/api.ts';

/** What the image of a spec is found by: a digest or id (`sha256:…`), or a full name with a tag. */
export function keyOf(image: string): string {
  if (isImageId(image)) {
    return image.startsWith('sha256:') ? image : `sha256:${image}`;
  }
  const name = parseNameIfValid(image);
  return name === undefined ? '' : name.digest || fullName(withDefaultTag(name));
}

export function isLiving(task: Task): task is ContainerTask {
  return isContainerTask(task) && !isTerminal(task.status.state);
}

/** @returns a function that names a service which needs the image. Empty: none does. */
export function imageNeeds(
  view: ReadView,
): (image: KeptImage) => { readonly service: string; readonly isPinned: boolean } {
  const pins = new Set<string>();
  const needs = new Map<string, string>();
  const seen = new Set<string>();
  const note = ({ image, imagePin }: ContainerSpec, service: string): void => {
    if (imagePin !== undefined) {
      pins.add(imagePin.id);
      needs.set(imagePin.id, service);
    } else if (!seen.has(image)) {
      seen.add(image);
      needs.set(keyOf(image), service);
    }
  };
  for (const { id, spec, previousSpec } of view.all('service')) {
    const tasks = view.tasksByService(id).filter(isLiving);
    for (const { container } of [spec.task, (previousSpec ?? spec).task, ...tasks.map((task) => task.spec)]) {
      note(container, spec.name);
    }
  }
  return ({ id, names }) => ({
    isPinned: pins.has(id),
    service:
      [id, ...names.map(({ name }) => name.slice(name.indexOf('@') + 1))]
        .map((key) => needs.get(key))
        .find((service) => service !== undefined) ?? '',
  });
}
