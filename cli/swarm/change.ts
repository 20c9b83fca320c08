// Changes the swarm's spec. The managers also write the swarm, so each try reads it again.
import type { Client } from '../client/client.ts';
import { untilInSequence } from '../client/out_of_sequence.ts';
import type { Swarm } from '../client/types.ts';

/**
 * @param rotations such as `rotateWorkerToken`
 * @returns the spec as it was before
 */
export function changeSwarm(
  api: Client,
  edit: (spec: Swarm['Spec']) => object | Promise<object>,
  rotations: Readonly<Record<string, true>> = {},
): Promise<Swarm['Spec']> {
  return untilInSequence(async () => {
    const { Version, Spec } = await api.get<Swarm>('/swarm');
    await api.post('/swarm/update', {
      query: { version: Version.Index, ...rotations },
      body: await edit(Spec),
    });
    return Spec;
  });
}
