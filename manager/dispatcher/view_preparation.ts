// Compares and encodes the views that a session gets next, in slices. Views and the codecs keep the results, so the session's
// flush is short however large its networks are. It changes nothing in the session.
import type { Sliced } from '../../shared/async/slices.ts';
import type { NetworkView } from '../../shared/model/view.ts';
import { revisionToBytes } from '../../shared/wire/assignment.ts';
import { networkViewToBytes } from '../../shared/wire/view.ts';
import type { Session } from './session.ts';
import type { Views } from './views.ts';

/** Commits may come in between, but no view may be built. */
export function* prepareViews(session: Session, views: Views): Sliced<void> {
  const { nodeId, needsFull, takesRevisions } = session;
  const heldViews = new Map(session.heldViews.map((held) => [held.networkId, held]));
  for (const networkId of needsFull ? views.networksOf(nodeId) : session.marks.views) {
    const view = views.viewFor(nodeId, networkId);
    if (view !== undefined) {
      const held = heldViews.get(networkId);
      const known = needsFull ? held && (yield* views.recognise(held)) : session.sentView(networkId);
      yield* encode(views, view, takesRevisions ? known : undefined);
    }
  }
}

function* encode(views: Views, view: NetworkView, known: NetworkView | undefined): Sliced<Buffer> {
  const revision = known && (yield* views.revisionOf(known));
  return yield* revision === undefined ? networkViewToBytes(view) : revisionToBytes(revision);
}
