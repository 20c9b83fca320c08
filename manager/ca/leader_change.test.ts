// A node that joins while the lead changes does not notice that.
import { expect, it, vi } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { createKey, createRequest } from '../../shared/identity/keys.ts';
import { silentLogger } from '../../shared/log.ts';
import { systemRandom } from '../../shared/random.ts';
import { caMethods } from '../../shared/wire/methods/ca.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import { waitingForLeader } from '../leader/leader_wait.ts';
import { notLeader, proposalDropped } from '../raft/errors.ts';
import { createCluster } from './bootstrap.ts';
import { CaServer } from './server.ts';

/** The first commit fails with this error, and raft then names another leader. */
async function joinAcross(error: Error) {
  const parts = { clock: systemClock, random: systemRandom };
  const { cluster } = await createCluster(parts, { address: '10.0.0.1' });
  const store = memoryStore();
  await store.update((tx) => tx.create('cluster', cluster));
  let leaderId = 2;
  vi.spyOn(store, 'update').mockImplementationOnce(async () => {
    leaderId = 1;
    throw error;
  });
  const raft = { status: () => ({ raftId: 1, leaderId }) } as never;
  const server = new CaServer({ ...parts, store, log: silentLogger });
  const answer = await waitingForLeader(caMethods, server, { ...parts, raft }).issueCertificate(
    {
      csrPem: await createRequest(await createKey()),
      token: cluster.rootCa.joinTokens.worker,
      availability: 'active',
    },
    { peer: { kind: 'local' }, signal: new AbortController().signal },
  );
  return store.view.get('node', answer.nodeId);
}

it('a join that the old leader has refused is made at the new one', async () => {
  expect(await joinAcross(notLeader(undefined))).toMatchObject({ role: 'worker' });
});

it('a join that may have been committed is not repeated', async () => {
  await expect(joinAcross(proposalDropped('leadership lost'))).rejects.toMatchObject({
    code: 'proposal-dropped',
  });
});
