// `swarm init --force-new-cluster`: a manager that lost its majority goes on alone with all its data. If that fails,
// it runs as before.
import { SkeinError } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { InitRequest } from '../api/backend.ts';
import { hostOf, interfacesOf, resolveAddresses } from '../host/addresses.ts';
import { notAManager } from './errors.ts';
import type { ManagerSupervisor } from './manager_supervisor.ts';
import type { Membership } from './membership.ts';

export interface ForceNewClusterDependencies {
  readonly manager: Pick<ManagerSupervisor, 'start' | 'stop' | 'resume'>;
  readonly membership: Membership | undefined;
}

/** @throws SkeinError `not-a-manager`, or the reason why the manager could not start */
export async function forceNewCluster(
  { manager, membership }: ForceNewClusterDependencies,
  request: InitRequest,
): Promise<Id> {
  if (membership?.role !== 'manager') {
    throw notAManager();
  }
  if (request.spec.signingCa !== undefined || request.spec.externalCas !== undefined) {
    throw new SkeinError(
      'invalid',
      'root-refused',
      '--force-new-cluster keeps the certificate authority: change it afterwards with skein swarm ca --rotate',
    );
  }
  const { nodeId, state: before } = membership;
  const hasOwnDataPath = before.dataPathAddress !== hostOf(before.advertiseAddress);
  const addresses = resolveAddresses({
    listenAddr: request.listenAddr || before.listenAddress,
    advertiseAddr: request.advertiseAddr || before.advertiseAddress,
    dataPathAddr: request.dataPathAddr || (hasOwnDataPath ? before.dataPathAddress : ''),
  });
  const managers = [{ nodeId, address: addresses.advertiseAddress }];
  await manager.stop();
  try {
    await membership.move({ ...addresses, interfaces: interfacesOf(addresses), managers });
    return await manager.start(membership.state, { kind: 'force-new-cluster' });
  } catch (error) {
    await membership.move(before).finally(() => manager.resume(before));
    throw error;
  }
}
