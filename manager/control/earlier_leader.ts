// A leader of an earlier release drops or misreads what it does not know. So the manager that forwards a request to it
// checks the request first, against its own copy of the store.
import { isEarlierRelease } from '../../shared/model/features.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ControlService } from '../../shared/protocol/control.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { ReadView } from '../store/api.ts';
import { judgeChange } from './checks/changed_parts.ts';
import { checkHomes } from './checks/constraint_change.ts';
import { checkCertificateRelease } from './calls/certificates.ts';
import { checkClusterChange } from './calls/cluster.ts';
import { checkTemplateRelease } from './calls/data_objects.ts';
import { checkNetworkRelease } from './calls/networks.ts';
import { tryResolve } from './reference.ts';
import { serviceChecks } from './checks/service_values.ts';

export interface EarlierLeaderDependencies {
  readonly store: { readonly view: ReadView };
  /** Empty while there is none. */
  readonly leaderNodeId: () => Id;
}

export function guardEarlierLeader(
  control: ControlService,
  { store, leaderNodeId }: EarlierLeaderDependencies,
): ControlService {
  const checked =
    <Request, Answer>(
      call: (request: Request, context: CallContext) => Promise<Answer>,
      check: (view: ReadView, request: Request) => unknown,
    ) =>
    async (request: Request, context: CallContext): Promise<Answer> => {
      const leader = store.view.get('node', leaderNodeId());
      if (leader !== undefined && isEarlierRelease(leader)) {
        check(store.view, request);
      }
      return await call(request, context);
    };
  return {
    ...control,
    createService: checked(control.createService, (view, { spec }) => {
      judgeChange(serviceChecks(view), [], spec);
      const meta = { version: 0, createdAt: 0, updatedAt: 0 };
      checkHomes({ view }, undefined, { id: '', meta, spec, specVersion: 1 });
    }),
    updateService: checked(control.updateService, (view, { ref, spec, rollback, isTyped }) => {
      const stored = tryResolve(view, 'service', ref);
      if (stored !== undefined && rollback === 'none') {
        judgeChange(serviceChecks(view), [stored.spec, stored.previousSpec ?? stored.spec], spec);
      }
      const next = rollback === 'none' ? spec : stored?.previousSpec;
      if (stored !== undefined && next !== undefined && !(isTyped && rollback === 'none')) {
        checkHomes({ view }, stored, { ...stored, spec: next });
      }
    }),
    updateCluster: checked(control.updateCluster, checkClusterChange),
    createNetwork: checked(control.createNetwork, (view, { spec }) => checkNetworkRelease(view, spec)),
    createSecret: checked(control.createSecret, (view, { spec }) => {
      checkTemplateRelease(view, 'secret', spec);
      checkCertificateRelease(view, spec);
    }),
    updateSecret: checked(control.updateSecret, (view, { spec }) => checkCertificateRelease(view, spec)),
    createConfig: checked(control.createConfig, (view, { spec }) =>
      checkTemplateRelease(view, 'config', spec),
    ),
  };
}
