// Gets all nodes, services, secrets or configs from the leader page by page. So no answer takes long to encode or
// decode.
import { SkeinError } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { type Node, type NodeCounts, nodeCounts } from '../../../shared/model/node.ts';
import type { Config, Secret } from '../../../shared/model/secret.ts';
import type { ControlService, Filters, ListedService, Page } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';

/** The leader encodes this many in about 10 ms. */
const PAGE_OBJECTS = 250;
/** Configs come with their data. This many of the largest fit into one answer. */
const PAGE_CONFIGS = 12;

/** @param convert runs as each page arrives */
export function allNodes<R>(
  control: Pick<ControlService, 'listNodes'>,
  filters: Filters,
  context: CallContext,
  convert: (node: Node) => R,
): Promise<R[]> {
  return allPages(
    (page) => control.listNodes({ filters, ...page }, context),
    ({ id }) => id,
    convert,
  );
}

/** Lists the nodes only if the leader is of a release before 1.0.0. */
export async function countNodes(
  control: Pick<ControlService, 'countNodes' | 'listNodes'>,
  context: CallContext,
): Promise<NodeCounts> {
  try {
    return await control.countNodes(context);
  } catch (error) {
    if (!(error instanceof SkeinError) || error.code !== 'method-not-served') {
      throw error;
    }
    const nodes = await allNodes(control, {}, context, (node) => node);
    return nodeCounts(nodes.length, nodes);
  }
}

/** @param convert runs as each page arrives */
export function allServices<R>(
  control: Pick<ControlService, 'listServices'>,
  request: { readonly filters: Filters; readonly status: boolean },
  context: CallContext,
  convert: (listed: ListedService) => R,
): Promise<R[]> {
  return allPages(
    (page) => control.listServices({ ...request, ...page }, context),
    ({ service }) => service.id,
    convert,
  );
}

/** @param convert runs as each page arrives */
export function allSecrets<R>(
  control: Pick<ControlService, 'listSecrets'>,
  filters: Filters,
  context: CallContext,
  convert: (secret: Secret) => R,
): Promise<R[]> {
  return allPages(
    (page) => control.listSecrets({ filters, ...page }, context),
    ({ id }) => id,
    convert,
  );
}

/** @param convert runs as each page arrives */
export function allConfigs<R>(
  control: Pick<ControlService, 'listConfigs'>,
  filters: Filters,
  context: CallContext,
  convert: (config: Config) => R,
): Promise<R[]> {
  return allPages(
    (page) => control.listConfigs({ filters, ...page }, context),
    ({ id }) => id,
    convert,
    PAGE_CONFIGS,
  );
}

/** Pages get shorter when their objects do not fit into one answer. */
async function allPages<V, R>(
  ask: (page: Page) => Promise<readonly V[]>,
  idOf: (object: V) => Id,
  convert: (object: V) => R,
  firstLimit = PAGE_OBJECTS,
): Promise<R[]> {
  const pages: R[][] = [];
  let after = '';
  let limit = firstLimit;
  while (true) {
    const answer = await ask({ after, limit }).catch((error: unknown) => {
      if (limit > 1 && error instanceof SkeinError && error.code === 'message-too-large') {
        return undefined;
      }
      throw error;
    });
    if (answer === undefined) {
      limit = Math.ceil(limit / 4);
      continue;
    }
    // A leader of a release before 1.0.0 answers with the whole list.
    const page = answer.filter((object) => idOf(object) > after);
    pages.push(page.map((object) => convert(object)));
    const last = page.at(-1);
    if (last === undefined || page.length !== limit) {
      return pages.flat();
    }
    after = idOf(last);
  }
}
