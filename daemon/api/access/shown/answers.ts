// Chooses for each object of an answer whether its caller sees it whole, in part or not at all. Pure.
import { STACK_LABEL } from '../../../../shared/model/dependency.ts';
import { taskContainerId } from '../../../../shared/ids.ts';
import { fieldOf } from '../../../../shared/json_fields.ts';
import { coversStack, type GrantSpec, ownsStack } from '../../../../shared/model/access.ts';
import { IMAGE, VOLUME } from './node.ts';
import type { Shape } from './shape.ts';

/** @param stack of the route's object, if its scope has found that */
export type Showing = (answer: unknown, grant: GrantSpec, stack: string) => unknown;

/** The stack that an object of an answer says it belongs to, or nothing. */
type StackOf = (object: unknown) => string;

function labelOf(object: unknown, key: string): string {
  const value: unknown = Reflect.get(Object(fieldOf(object, 'Labels')), key);
  return typeof value === 'string' ? value : '';
}

export const byLabel: StackOf = (object) => labelOf(object, STACK_LABEL);

export const bySpec: StackOf = (object) => byLabel(fieldOf(object, 'Spec'));

/** Anybody can label a container or an image. But only a task has this id, and its node writes the name of its service. */
export const byTask: StackOf = (container) => {
  const stack = byLabel(container);
  const isTask = fieldOf(container, 'Id') === taskContainerId(labelOf(container, 'com.docker.swarm.task.id'));
  return isTask && labelOf(container, 'com.docker.swarm.service.name').startsWith(`${stack}_`) ? stack : '';
};

/**
 * For an object or a list. `deploy` sees those of its own stacks whole.
 * @param stackOf absent: the route's scope finds the stack, or there is none
 */
export function inPart(shape: Shape, stackOf?: StackOf): Showing {
  return (answer, grant, stack) => {
    const show = (object: unknown) => (ownsStack(grant, stackOf?.(object) ?? stack) ? object : shape(object));
    return Array.isArray(answer) ? answer.map(show) : show(answer);
  };
}

export const ownVolumes: Showing = (answer, grant) => {
  const all = fieldOf(answer, 'Volumes');
  const own = (Array.isArray(all) ? all : []).filter((volume) => coversStack(grant, byLabel(volume)));
  return { Volumes: inPart(VOLUME, byLabel)(own, grant, ''), Warnings: [] };
};

/** The route refuses the images of other stacks. */
export const usableImage: Showing = (answer, { role }) => (role === 'view' ? IMAGE(answer) : answer);
