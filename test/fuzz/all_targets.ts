import type { FuzzTarget } from './target.ts';
import { composeTargets } from './targets/compose.ts';
import { diskTargets } from './targets/disk.ts';
import { identityTargets } from './targets/identity.ts';
import { registryTarget, uploadTarget } from './targets/registry.ts';
import { restTarget } from './targets/rest.ts';
import { wireTargets } from './targets/wire.ts';
import { workerTargets } from './targets/worker.ts';
import { logTargets } from './targets/logs.ts';

export async function allTargets(): Promise<readonly FuzzTarget[]> {
  return [
    ...diskTargets(),
    ...identityTargets(),
    restTarget(),
    registryTarget(),
    uploadTarget(),
    ...workerTargets(),
    ...logTargets(),
    ...(await wireTargets()),
    ...composeTargets(),
  ];
}
