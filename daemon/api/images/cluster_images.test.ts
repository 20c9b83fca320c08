// What the API says of the images that nodes have made.
import { expect, it, onTestFinished, vi } from 'vitest';
import { apiBed } from '../../../test/support/api/api_bed.ts';
import { choosePin } from '../../../worker/image/cluster/pin_choice.ts';

function claimOf(nodeId: string, namedAt: number) {
  const pin = { id: `sha256:${nodeId}`, likeness: nodeId, architecture: 'amd64', nodeId, namedAt };
  return { pin, hostname: nodeId, isManager: true, isPulled: false };
}

it('lists first the image that a service would get, although this manager has an older one', async () => {
  const bed = await apiBed();
  onTestFinished(() => bed.close());
  const claims = [claimOf('own', 1000), claimOf('other', 2000)];
  const found = { claims, silentManager: '', upgradeProblem: '', keepsOwnImages: true };
  vi.spyOn(bed.backend.clusterImages.pinner, 'claims').mockResolvedValue(found);

  const answer = await bed.app.inject({ url: '/skein/images/makers?name=wiki:1' });

  expect(answer.json()).toMatchObject([{ NodeID: 'other' }, { NodeID: 'own' }]);
  expect(choosePin(found, undefined)).toMatchObject({ claim: { hostname: 'other' } });
});
