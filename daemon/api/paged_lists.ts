// Gets all nodes or services from the leader page by page, so that no answer takes long to encode or decode.
import type { Id } from '../../shared/model/meta.ts';
import type { Node } from '../../shared/model/node.ts';
import type { ControlService, Filters, ListedService, Page } from '../../shared/protocol/control.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';

/** The leader encodes this many in about 10 ms. */
const PAGE_OBJECTS = 250;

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

async function allPages<V, R>(
  ask: (page: Page) => Promise<readonly V[]>,
  idOf: (object: V) => Id,
  convert: (object: V) => R,
): Promise<R[]> {
  const pages: R[][] = [];
  let after = '';
  while (true) {
    // A leader of an earlier release answers with the whole list.
    const page = (await ask({ after, limit: PAGE_OBJECTS })).filter((object) => idOf(object) > after);
    pages.push(page.map((object) => convert(object)));
    const last = page.at(-1);
    if (last === undefined || page.length !== PAGE_OBJECTS) {
      return pages.flat();
    }
    after = idOf(last);
  }
}
