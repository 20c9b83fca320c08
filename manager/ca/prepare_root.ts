// Makes the root that an update of the cluster asks for. The caller commits it.
import type { Clock } from '../../shared/clock.ts';
import { createRoot, crossSign } from '../../shared/identity/signing.ts';
import type { Cluster } from '../../shared/model/cluster.ts';
import type { Random } from '../../shared/random.ts';

export async function prepareRoot(
  { clock, random }: { readonly clock: Clock; readonly random: Random },
  cluster: Cluster,
): Promise<Cluster> {
  const next = await createRoot(clock.now(), random);
  const crossSignedPem = await crossSign(cluster.rootCa, next.certPem, random);
  return { ...cluster, rootCa: { ...cluster.rootCa, rotation: { ...next, crossSignedPem } } };
}
