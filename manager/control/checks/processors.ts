// Judges a change of a service against the processors of the nodes, if its image is one that no registry has. A change that
// would only stop running tasks is refused before it does. Pure.
import { counted } from '../../../shared/formats/amount_text.ts';
import { isPerNode } from '../../../shared/model/job.ts';
import type { Node } from '../../../shared/model/node.ts';
import { placementAllows } from '../../../shared/model/placement/placement_allows.ts';
import { canRun, processorName, processorOf, suitsTask } from '../../../shared/model/placement/processor.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import { dataText } from '../../../shared/model/volumes/volume.ts';
import { homeClaims } from '../../data/homes/claims.ts';
import { homesOf } from '../../data/homes/heirs.ts';
import { nextTasks } from '../../data/homes/next_task.ts';
import { siteOf } from '../../data/homes/whereabouts.ts';
import type { ReadView } from '../../store/api.ts';
import { precondition } from '../errors.ts';

/** A message names so many nodes. */
const NAMED_MAX = 3;

/**
 * @param stored absent for a new service
 * @returns a warning that names the nodes which the image rules out
 * @throws SkeinError if a home cannot run the image, or if no node can and no pending task would say so
 */
export function judgeProcessors(
  view: ReadView,
  stored: Service | undefined,
  changed: Service,
): readonly string[] {
  const { task, mode } = changed.spec;
  const { image, imagePin } = task.container;
  if (imagePin === undefined || (stored !== undefined && same(stored.spec.task, task))) {
    return [];
  }
  const isAllowed = (node: Node) => node.description !== undefined && placementAllows(task.placement, node);
  const nodes = [...view.all('node')];
  const unfit = nodes.filter((node) => !canRun(node, imagePin) && isAllowed(node));
  const [first] = unfit;
  if (first === undefined) {
    return [];
  }
  const fact = `image ${image} is for ${processorName(imagePin.architecture)}`;
  const remedy = `Build or load the image for ${processorOf(first)}`;
  const home = unfitHome(view, stored, changed, unfit);
  if (home !== undefined) {
    throw precondition(
      `${fact}, but ${dataText(home.name)} has its home on ${nodesText(view, [home.node])}. Build or load the image for ${processorOf(home.node)}`,
    );
  }
  const fitting = nodes.filter((node) => canRun(node, imagePin) && isAllowed(node));
  if (fitting.length > 0) {
    return [
      `${fact}, so it runs on ${counted(fitting.length, 'node')}, and not on ${nodesText(view, unfit)}`,
    ];
  }
  const problem = `${fact}, and no node that the service may use can run it: ${nodesText(view, unfit)}. ${remedy}`;
  if (stored === undefined ? isPerNode(mode) : nodes.some((node) => suitsTask(stored.spec.task, node))) {
    throw precondition(problem);
  }
  return [problem];
}

/** A home that could not run the earlier image either does not count, because the change makes nothing worse there. */
function unfitHome(
  view: ReadView,
  stored: Service | undefined,
  changed: Service,
  unfit: readonly Node[],
): { readonly name: string; readonly node: Node } | undefined {
  const lost = new Map(
    unfit.filter((node) => canRun(node, stored?.spec.task.container.imagePin)).map((node) => [node.id, node]),
  );
  for (const task of nextTasks(view, changed)) {
    for (const claim of homeClaims(view, task, changed.spec)) {
      const node = homesOf(view, task, claim, changed.spec)
        .map(({ nodeId }) => lost.get(nodeId))
        .find((one) => one !== undefined);
      if (node !== undefined) {
        return { name: claim.name, node };
      }
    }
  }
  return undefined;
}

/** `h2 (arm64), h3 (arm64), h4 (arm64) and 2 more` */
function nodesText(view: ReadView, nodes: readonly Node[]): string {
  const named = nodes
    .slice(0, NAMED_MAX)
    .map((node) => `${siteOf(view, node.id).hostname} (${processorOf(node)})`);
  return named.join(', ') + (nodes.length > NAMED_MAX ? ` and ${nodes.length - NAMED_MAX} more` : '');
}
