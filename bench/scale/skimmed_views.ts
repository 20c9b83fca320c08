// The views of the simulated nodes. A real node decodes each view once. The one process that simulates all nodes would decode it
// for each of them, and the bench would measure that process. So a session reads only the name and version of a view. The
// nodes share the rest, which is decoded when it is needed.
import { BoundedMap } from '../../shared/bounded_map.ts';
import { assert } from '../../shared/errors.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import { revisedHeldView, type ViewRevision } from '../../shared/model/networks/view_revision.ts';
import { once } from '../../shared/once.ts';
import { partitioned } from '../../shared/wire/framing.ts';
import { messages } from '../../shared/wire/messages.ts';
import { dispatcherMethods } from '../../shared/wire/methods/dispatcher.ts';
import { networkViewFromBytes } from '../../shared/wire/calls/view.ts';

export type LazyView = () => NetworkView;
type Head = Pick<NetworkView, 'networkId' | 'version'>;

/** A view begins with its network and its version. */
const HEAD_FIELDS = 2;
/** Shorter messages are not worth a second pass. */
const LARGE_BYTES = 4_096;
/** Far more versions than lie between the fastest and the slowest node. */
const VERSIONS_MAX = 256;

const toAgent = messages.message('DispatcherMessage');
const views = messages.message('NetworkView');
const revisions = messages.message('ViewRevision');
const { session } = dispatcherMethods;
/** The bytes that a session left out. */
const skipped = new BoundedMap<string, Buffer>(VERSIONS_MAX);
const shared = new BoundedMap<string, LazyView>(VERSIONS_MAX);

export const skimmingMethods: typeof dispatcherMethods = {
  session: {
    ...session,
    decodeResponse: (bytes) => session.decodeResponse(bytes.length < LARGE_BYTES ? bytes : skimmed(bytes)),
  },
};

export function lazyView(view: NetworkView): LazyView {
  return share(view, unskimmed(view));
}

/** @param known the node's view, which an earlier leader may have numbered */
export function lazyRevised(known: LazyView | undefined, revision: ViewRevision): LazyView {
  const changes = unskimmed(revision.view, revision.base);
  return share(revision.view, () => {
    assert(known !== undefined, 'a simulated node has the view that a revision changes');
    return revisedHeldView(known(), { ...revision, view: changes() });
  });
}

/** The serving endpoints of the network with this name. Undefined while the nodes have different versions of a view. */
export function servingOn(
  nodes: readonly { readonly views: ReadonlyMap<string, LazyView> }[],
  name: string,
): number | undefined {
  const views = new Set(nodes.flatMap((node) => [...node.views.values()]));
  if (views.size > new Set(nodes.flatMap((node) => [...node.views.keys()])).size) {
    return undefined;
  }
  const view = Array.from(views, (lazy) => lazy()).find((one) => one.name === name);
  return view?.services.flatMap(({ endpoints }) => endpoints).filter(({ state }) => state === 'serving')
    .length;
}

function share(head: Head, decode: LazyView): LazyView {
  const lazy = shared.get(keyOf(head)) ?? once(decode);
  shared.set(keyOf(head), lazy);
  return lazy;
}

function unskimmed(view: NetworkView, base?: number): LazyView {
  const bytes = skipped.get(keyOf(view, base));
  return () => (bytes === undefined ? view : networkViewFromBytes(bytes));
}

/** @param base of a revision */
function keyOf({ networkId, version }: Head, base?: number): string {
  return `${networkId} ${version} ${base}`;
}

function skimmed(bytes: Buffer): Buffer {
  const message = toAgent.decode(bytes);
  let hasViews = false;
  for (const change of message.assignments?.changes ?? []) {
    if (change.revise !== undefined) {
      const revision = revisions.decode(change.revise);
      change.revise = revisions.encode({ ...revision, view: headOf(revision.view, revision.base) });
      hasViews = true;
    } else if (change.update?.view !== undefined) {
      change.update.view = headOf(change.update.view);
      hasViews = true;
    }
  }
  return hasViews ? toAgent.encode(message as Parameters<typeof toAgent.encode>[0]) : bytes;
}

function headOf(view: Buffer, base?: number): Buffer {
  const { chosen } = partitioned('NetworkView', view, (id) => id <= HEAD_FIELDS);
  const head = views.decode(chosen);
  if (!shared.has(keyOf(head))) {
    skipped.set(keyOf(head, base), view);
  }
  return chosen;
}
