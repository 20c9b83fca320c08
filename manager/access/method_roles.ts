// The least role of each gRPC method, for calls that a daemon makes for a client with a grant. Every manager on the call's way
// checks it. A method without a row is closed to all but admins. The calls themselves check what `deploy` changes.
import { needsRole } from '../../shared/access/errors.ts';
import { isAtLeast, type Role } from '../../shared/api/access.ts';
import type { Peer } from '../../shared/protocol/peer.ts';
import type { ReadView } from '../store/api.ts';
import { livingGrant } from './state.ts';

/** The answers are whole. The daemon hides what its client may not see. */
const VIEW = {
  Alerts: 'GetStatus',
  Backup: 'GetStatus',
  Control: `GetCluster GetLocalRoot ListNodes CountNodes GetNode ListData ListDataMoves ListMirrors ListOperations
    GetOperation ListStacks GetStack GetRollout ListServices GetService ListTasks StreamTasks GetTask ExplainTask ListNetworks
    GetNetwork ListSecrets GetSecret ListConfigs GetConfig`,
  Figures: 'Read',
  Findings: 'List',
  ImageCatalog: 'Find ListLone',
  Logs: 'Subscribe',
  Manager: 'GetState',
  Overview: 'Watch ListDomains ReadHistory',
};

const DEPLOY = {
  AccessControl: 'Judge',
  Alerts: 'Mute',
  Backup: 'Begin DescribeData',
  Control: `CreateService UpdateService RemoveService TryCreateService TryUpdateService PromoteService RebalanceService
    CancelRebalance RenewCertificate SubmitRollout RemoveStack CancelOperation MoveData CancelDataMove ReleaseData
    UseData ChangeMirror PromoteMirror CreateNetwork RemoveNetwork CreateSecret UpdateSecret RemoveSecret CreateConfig UpdateConfig RemoveConfig`,
};

function rows(role: Role, services: Readonly<Record<string, string>>): (readonly [string, Role])[] {
  return Object.entries(services).flatMap(([service, methods]) =>
    methods.split(/\s+/).map((method) => [`/skein.v1.${service}/${method}`, role] as const),
  );
}

/** By path. */
export const METHOD_ROLES: ReadonlyMap<string, Role> = new Map([
  ...rows('view', VIEW),
  ...rows('deploy', DEPLOY),
]);

/** @throws SkeinError `grant-ended`, `needs-role` */
export function requireMethodRole(view: ReadView, path: string, peer: Peer, now: number): void {
  if (peer.kind === 'local' && peer.grantId !== undefined) {
    const grant = livingGrant(view, peer.grantId, now);
    const least = METHOD_ROLES.get(path) ?? 'admin';
    if (!isAtLeast(grant.role, least)) {
      throw needsRole(grant, least, `the call ${path}`);
    }
  }
}
