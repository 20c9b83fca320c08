// What a session remembers.
import { expect, it } from 'vitest';
import { Slice } from '../../../shared/async/slices.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { setUpCluster } from '../../../test/support/dispatcher_agent.ts';
import { Marks } from '../assignments/node_assignments.ts';
import { Session } from './session.ts';

function viewOf(networkId: string): NetworkView {
  const empty = { subnets: [], driverOptions: {}, nodes: [], services: [] };
  return { networkId, version: 1, name: networkId, vni: 4097, internal: false, ingress: false, ...empty };
}

it.each(['by a change', 'by a full set'])('forgets a network that its node has left %s', async (way) => {
  const { store, clock } = await setUpCluster(1);
  const views = new Map(['kept', 'left'].map((networkId) => [networkId, viewOf(networkId)]));
  const sources = {
    view: store.view,
    viewFor: (id: string) => views.get(id),
    entryFor: () => undefined,
    recognise: () => undefined,
    revisionOf: () => undefined,
  };
  const all = (): Marks => {
    const marks = new Marks();
    for (const networkId of views.keys()) {
      marks.views.add(networkId);
    }
    return marks;
  };
  const session = new Session({ clock }, { id: 's', nodeId: 'n1', takesRevisions: false });
  session.flush(sources, all, new Slice(clock));
  session.applied.set('kept', 1).set('left', 1);
  views.delete('left');
  if (way === 'by a change') {
    session.marks.views.add('kept').add('left');
  } else {
    session.resync();
  }
  session.flush(sources, all, new Slice(clock));
  expect([...session.applied.keys()]).toEqual(['kept']);
});
