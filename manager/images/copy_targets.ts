// Chooses the nodes that may take a further copy of an image. It looks at a short list of nodes, so an image costs the same in
// a cluster of any size. Pure.
import type { KeptImage } from '../../shared/model/image.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Node } from '../../shared/model/node.ts';
import { placementAllows } from '../../shared/model/placement/placement_allows.ts';
import { canRun } from '../../shared/model/placement/processor.ts';
import { hasFeature } from '../../shared/model/features.ts';
import type { Service } from '../../shared/model/service.ts';

/** Workers that are considered in one pass, beside all managers. */
const WORKERS_MAX = 64;

/** After an election a node's state is unknown until it has found the leader. */
export function isUp(node: Node | undefined): boolean {
  return node !== undefined && node.status.state !== 'down';
}

/** A drained node still sends its images, but may be switched off at any time. */
export function isStaying(node: Node | undefined): boolean {
  return isUp(node) && node?.spec.availability !== 'drain';
}

export function takesCopies(node: Node): boolean {
  return hasFeature(node, 'image-copies');
}

/** The ready nodes that are considered. Those with the fewest images come first. */
export function shortList(nodes: Iterable<Node>, loadOf: (nodeId: Id) => number): readonly Node[] {
  const isUsable = (node: Node): boolean => isStaying(node) && takesCopies(node);
  const ready = [...nodes]
    .filter(({ status }) => status.state === 'ready')
    .sort((a, b) => Number(isUsable(b)) - Number(isUsable(a)) || loadOf(a.id) - loadOf(b.id));
  const workers = new Set(ready.filter(({ role }) => role === 'worker').slice(0, WORKERS_MAX));
  return ready.filter((node) => node.role === 'manager' || workers.has(node));
}

/** A worker gets no image of a service that must not run there. */
export function mayHold(node: Node, service: Service | undefined): boolean {
  return (
    node.role === 'manager' || (service !== undefined && placementAllows(service.spec.task.placement, node))
  );
}

/** @param near the nodes that have the image under another name, or have had tasks of its service */
export function bestTarget(
  nodes: readonly Node[],
  image: KeptImage,
  near: (nodeId: Id) => boolean,
): Node | undefined {
  const wishes: readonly ((node: Node) => boolean)[] = [
    isStaying,
    (node) => canRun(node, image),
    ({ id }) => near(id),
    ({ role }) => role === 'manager',
  ];
  return wishes.reduce((left, wish) => (left.some(wish) ? left.filter(wish) : left), nodes)[0];
}
