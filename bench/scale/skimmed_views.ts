// The views of the played nodes. A real node decodes each view once. The one process that plays all nodes would decode it
// for each of them, and the bench would measure that process. So they share a view, and only the first reads more than its head.
import { BoundedMap } from '../../shared/bounded_map.ts';
import { assert } from '../../shared/errors.ts';
import type { NetworkView } from '../../shared/model/view.ts';
import { revisedView, type ViewRevision } from '../../shared/model/view_revision.ts';
import { FieldReader } from '../../shared/wire/field_reader.ts';
import { written } from '../../shared/wire/field_writer.ts';
import { messages } from '../../shared/wire/messages.ts';
import { dispatcherMethods } from '../../shared/wire/methods/dispatcher.ts';
import type { AssignmentSet } from '../../worker/agent/assignment_set.ts';

/** Field numbers of objects.proto. */
const VIEW = { networkId: 1, version: 2 };
/** Shorter messages are not worth a second pass. */
const LARGE_BYTES = 4_096;
/** Far more versions than lie between the fastest and the slowest node. */
const SHARED_VIEWS_MAX = 256;

const toAgent = messages.message('DispatcherMessage');
const revisions = messages.message('ViewRevision');
const { session } = dispatcherMethods;
const shared = new BoundedMap<string, NetworkView>(SHARED_VIEWS_MAX);

export const skimmingMethods: typeof dispatcherMethods = {
  session: {
    ...session,
    decodeResponse: (bytes) => session.decodeResponse(bytes.length < LARGE_BYTES ? bytes : skimmed(bytes)),
  },
};

/** The whole view, also if the session has read only its head. */
export function sharedView(view: NetworkView): NetworkView {
  const whole = shared.get(keyOf(view)) ?? view;
  shared.set(keyOf(view), whole);
  return whole;
}

/** @param known the node's view, which an earlier leader may have numbered */
export function sharedRevised(known: NetworkView | undefined, revision: ViewRevision): NetworkView {
  const view =
    shared.get(keyOf(revision.view)) ??
    (known && revisedView({ ...known, version: revision.base }, revision));
  assert(view !== undefined, 'a played node has the view that a revision changes');
  return sharedView(view);
}

/** Among the nodes that have a view of the network with this name. */
export function fewestServing(nodes: readonly Pick<AssignmentSet, 'views'>[], name: string): number {
  const views = new Set(
    nodes.flatMap((node) => [...node.views.values()].filter((view) => view.name === name)),
  );
  const serving = ({ services }: NetworkView) =>
    services.flatMap(({ endpoints }) => endpoints).filter(({ state }) => state === 'serving').length;
  return Math.min(...Array.from(views, serving));
}

function keyOf({ networkId, version }: Pick<NetworkView, 'networkId' | 'version'>): string {
  return `${networkId} ${version}`;
}

function skimmed(bytes: Buffer): Buffer {
  const message = toAgent.decode(bytes);
  let hasViews = false;
  for (const change of message.assignments?.changes ?? []) {
    if (change.revise !== undefined) {
      const revision = revisions.decode(change.revise);
      change.revise = revisions.encode({ ...revision, view: headIfShared(revision.view) });
      hasViews = true;
    } else if (change.update?.view !== undefined) {
      change.update.view = headIfShared(change.update.view);
      hasViews = true;
    }
  }
  return hasViews ? toAgent.encode(message as Parameters<typeof toAgent.encode>[0]) : bytes;
}

function headIfShared(view: Buffer): Buffer {
  const reader = new FieldReader(view);
  const head = { networkId: reader.text(VIEW.networkId), version: reader.integer(VIEW.version) };
  if (!shared.has(keyOf(head))) {
    return view;
  }
  return written((writer) => {
    writer.text(VIEW.networkId, head.networkId);
    writer.unsigned(VIEW.version, head.version);
  });
}
