// The one table of who may call each route. A route without a row is closed to all but admins.
// `docs/checklists/api-call.md` says how to add a row.
import type { Role } from '../../../shared/api/access.ts';
import { type BodyCheck, judgeVolume, refusePrivileged } from './body_checks.ts';
import * as find from './scopes.ts';
import { byLabel, bySpec, byTask, inPart, ownVolumes, type Showing, usableImage } from './shown/answers.ts';
import * as cluster from './shown/cluster.ts';
import * as node from './shown/node.ts';

export interface RouteRule {
  /** The least one. */
  readonly role: Role;
  /**
   * Which objects the role may name. A function finds the object before the request is read or forwarded.
   * `cluster`: all. `manager`: the manager checks the stack. `route`: the route does, and is never forwarded.
   */
  readonly scope: find.Scope | 'cluster' | 'manager' | 'route';
  /** `whole`: the answer has only state, or only what the scope allows. `route`: the route hides as it writes. */
  readonly shows: Showing | 'whole' | 'route';
  /** Runs before the route, and before the request goes to another node. */
  readonly checkBody?: BodyCheck;
}

const ADMIN: RouteRule = { role: 'admin', scope: 'cluster', shows: 'whole' };

function view(scope: RouteRule['scope'], shows: RouteRule['shows'] = 'whole'): RouteRule {
  return { role: 'view', scope, shows };
}

function deploy(scope: RouteRule['scope'], shows: RouteRule['shows'] = 'whole'): RouteRule {
  return { role: 'deploy', scope, shows };
}

const { own } = find;

/** By method and path. An upgrade has the row of its path. After `*`, a row may name the last word of the path. */
export const ROUTE_RULES: Readonly<Record<string, RouteRule>> = {
  'GET /_ping': view('cluster'),
  'HEAD /_ping': view('cluster'),
  'GET /version': view('cluster'),
  'GET /info': view('cluster', inPart(node.INFO)),
  'GET /events': view('cluster', 'route'),
  'GET /plugins': view('cluster'),
  'GET /system/df': ADMIN,
  'GET /metrics': view('cluster'),
  'GET /skein/figures': view('cluster'),
  'GET /skein/figures/history': view('cluster'),
  'GET /skein/history': view('cluster'),
  'GET /skein/overview': view('cluster', 'route'),
  'GET /skein/findings': view('cluster'),
  'POST /skein/doctor': view('cluster'),
  'POST /skein/doctor/facts': ADMIN,

  'GET /skein/access/self': view('cluster'),
  'GET /skein/access': ADMIN,
  'GET /skein/audit': ADMIN,
  'POST /skein/audit/node': ADMIN,
  'POST /skein/access/grants': ADMIN,
  'DELETE /skein/access/grants/:name': ADMIN,
  'POST /skein/access/allowances': ADMIN,
  'DELETE /skein/access/allowances': ADMIN,

  'GET /skein/alerts': view('cluster', inPart(cluster.ALERTS)),
  'POST /skein/alerts/channels': ADMIN,
  'DELETE /skein/alerts/channels/:name': ADMIN,
  'POST /skein/alerts/channels/:name/test': ADMIN,
  'POST /skein/alerts/mutes': deploy('manager'),
  'DELETE /skein/alerts/mutes': deploy('manager'),

  'GET /swarm': view('cluster', inPart(cluster.SWARM)),
  'POST /swarm/init': ADMIN,
  'POST /swarm/join': ADMIN,
  'POST /swarm/leave': ADMIN,
  'POST /swarm/update': ADMIN,
  'GET /swarm/unlockkey': ADMIN,
  'POST /swarm/unlock': ADMIN,
  'POST /skein/swarm/backup': ADMIN,
  'POST /skein/swarm/restore': ADMIN,

  'GET /nodes': view('cluster', inPart(cluster.NODE)),
  'GET /nodes/:id': view('cluster', inPart(cluster.NODE)),
  'POST /nodes/:id/update': ADMIN,
  'DELETE /nodes/:id': ADMIN,
  'POST /skein/nodes/:id/drain': ADMIN,
  'POST /skein/nodes/:id/drain-data': ADMIN,

  'GET /services': view(find.stackFilters, inPart(cluster.SERVICE, bySpec)),
  'GET /services/:id': view('cluster', inPart(cluster.SERVICE, bySpec)),
  'GET /skein/services/:id/history': view(find.service, inPart(cluster.SERVICE_VERSION)),
  'POST /services/create': deploy('manager'),
  'POST /services/:id/update': deploy('manager'),
  'DELETE /services/:id': deploy('manager'),
  'POST /skein/services/:id/promote': deploy('manager'),
  'POST /skein/services/:id/rebalance': deploy('manager'),
  'DELETE /skein/services/:id/rebalance': deploy('manager'),
  'POST /skein/dry-run/rights': deploy('manager'),
  'POST /skein/dry-run/services/create': deploy('manager'),
  'POST /skein/dry-run/services/:id/update': deploy('manager'),
  'GET /tasks': view(find.stackFilters, 'route'),
  'GET /tasks/:id': view('cluster', 'route'),
  'GET /skein/tasks/:id/explain': view('cluster'),

  'GET /services/:id/logs': view(own(find.service)),
  'GET /tasks/:id/logs': view(own(find.task)),
  'GET /skein/logs': view('route'),
  'POST /skein/logs/node': ADMIN,

  'GET /skein/stacks': view('cluster'),
  'GET /skein/stacks/:name': view('cluster'),
  'GET /skein/stacks/:name/releases': view('cluster'),
  'GET /skein/stacks/:name/releases/:number': deploy(own(find.stackInPath)),
  'GET /skein/stacks/:name/rollouts/:id': view('cluster'),
  'POST /skein/stacks/:name/rollouts': deploy(own(find.stackInPath)),
  'DELETE /skein/stacks/:name': deploy(own(find.stackInPath)),
  'GET /skein/operations': view('cluster'),
  'GET /skein/operations/:id': view('cluster'),
  'POST /skein/operations/:id/cancel': deploy('manager'),

  'GET /skein/domains': view('cluster', inPart(cluster.DOMAINS)),
  'GET /skein/domains/ca': view('cluster'),
  'POST /skein/domains/renew': deploy('manager'),

  'GET /networks': view(find.stackFilters, inPart(cluster.NETWORK, byLabel)),
  'GET /networks/:id': view('cluster', inPart(cluster.NETWORK, byLabel)),
  'POST /networks/create': deploy('route'),
  'DELETE /networks/:id': deploy('route'),
  'POST /networks/:id/connect': ADMIN,
  'POST /networks/:id/disconnect': ADMIN,
  'POST /networks/prune': ADMIN,
  'POST /skein/network/check': ADMIN,
  'POST /skein/network/rotate-keys': ADMIN,

  'GET /secrets': view(find.stackFilters, inPart(cluster.DATA_OBJECT, bySpec)),
  'GET /secrets/:id': view('cluster', inPart(cluster.DATA_OBJECT, bySpec)),
  'GET /skein/secrets/:id/history': view('cluster', inPart(cluster.DATA_VERSION)),
  'POST /secrets/create': deploy('manager'),
  'POST /secrets/:id/update': deploy('manager'),
  'DELETE /secrets/:id': deploy('manager'),
  'GET /configs': view(find.stackFilters, inPart(cluster.DATA_OBJECT, bySpec)),
  'GET /configs/:id': view('cluster', inPart(cluster.DATA_OBJECT, bySpec)),
  'GET /skein/configs/:id/history': view(find.config, inPart(cluster.DATA_VERSION)),
  'POST /configs/create': deploy('manager'),
  'POST /configs/:id/update': deploy('manager'),
  'DELETE /configs/:id': deploy('manager'),

  'GET /volumes': view(find.stackFilters, ownVolumes),
  'GET /volumes/:name': view(own(find.volumeHere), inPart(node.VOLUME)),
  'POST /volumes/create': deploy('route'),
  'DELETE /volumes/:name': deploy(own(find.volumeHere)),
  'PUT /volumes/:name': ADMIN,
  'POST /volumes/prune': ADMIN,
  'GET /skein/node/volumes': view(find.stackFilters, ownVolumes),
  'GET /skein/node/volumes/:name': view(own(find.volumeOfNode), inPart(node.VOLUME)),
  'POST /skein/node/volumes/create': { ...deploy(find.nodeInQuery), checkBody: judgeVolume },
  'DELETE /skein/node/volumes/:name': deploy(own(find.volumeOfNode)),
  'PUT /skein/node/volumes/:name': ADMIN,
  'POST /skein/node/volumes/prune': ADMIN,
  'GET /skein/volumes': view('route'),
  'GET /skein/volumes/shipped': deploy(own(find.volumeInQuery)),
  'GET /skein/volumes/of-stack': deploy(own(find.stackInQuery)),
  'POST /skein/volumes/of-stack': deploy(own(find.stackInQuery)),
  'DELETE /skein/volumes/of-stack': deploy(own(find.stackInQuery)),
  'POST /skein/volumes/release': deploy('manager'),
  'POST /skein/volumes/use': deploy('manager'),
  'GET /skein/volumes/moves': view('cluster'),
  'POST /skein/volumes/moves': deploy('manager'),
  'DELETE /skein/volumes/moves/:name': deploy('manager'),
  'POST /skein/volumes/sizes': ADMIN,
  'GET /skein/mirrors': view('cluster'),
  'POST /skein/mirrors': deploy('manager'),
  'POST /skein/mirrors/promote': deploy('manager'),
  'POST /skein/mirrors/steps': ADMIN,
  'POST /skein/volumes/steps/:id': ADMIN,
  'GET /skein/volumes/steps/:id/pipe': ADMIN,

  'GET /skein/backups': view('cluster', inPart(cluster.BACKUP_STATUS)),
  'GET /skein/backups/made/:id': view('cluster'),
  'POST /skein/backups/list': view('cluster'),
  'POST /skein/backups/now': deploy('manager'),
  'POST /skein/backups/restore': deploy('manager'),
  'POST /skein/backups/dump': deploy('route'),
  'POST /skein/backups/set': ADMIN,
  'POST /skein/backups/forget': ADMIN,
  'POST /skein/backups/off': ADMIN,
  'POST /skein/backups/resume': ADMIN,
  'POST /skein/backups/restore-cluster': ADMIN,
  'POST /skein/backups/node/save': ADMIN,
  'POST /skein/backups/node/restore': ADMIN,
  'POST /skein/backups/node/permit': ADMIN,
  'POST /skein/backups/node/unlock': ADMIN,
  'POST /skein/backups/node/unnamed': ADMIN,
  'POST /skein/backups/node/work': ADMIN,

  'GET /containers/json': view(find.publicFilters, inPart(node.LISTED_CONTAINER, byTask)),
  'GET /containers/:id/json': view(find.container, inPart(node.CONTAINER)),
  'GET /containers/:id/stats': view(find.container),
  'GET /containers/:id/figures': view(find.container),
  'GET /containers/:id/logs': view(own(find.container)),
  'GET /containers/:id/top': deploy(find.processes),
  'GET /containers/:id/changes': deploy(find.openContainer),
  'GET /containers/:id/export': deploy(find.openContainer),
  'HEAD /containers/:id/archive': deploy(find.openContainer),
  'GET /containers/:id/archive': deploy(find.openContainer),
  'PUT /containers/:id/archive': deploy(find.openContainer),
  'POST /containers/:id/attach': deploy(find.openContainer),
  'GET /containers/:id/attach/ws': deploy(find.openContainer),
  'POST /containers/:id/port-forward': deploy(find.openContainer),
  'POST /containers/:id/start': deploy(find.openContainer),
  'POST /containers/:id/stop': deploy(find.openContainer),
  'POST /containers/:id/restart': deploy(find.openContainer),
  'POST /containers/:id/kill': deploy(find.openContainer),
  'POST /containers/:id/wait': deploy(own(find.container)),
  'POST /containers/:id/resize': deploy(own(find.container)),
  'DELETE /containers/:id': deploy(find.openContainer),
  'POST /containers/:id/exec': { ...deploy(find.openContainer), checkBody: refusePrivileged },
  'GET /exec/:id/json': deploy(find.ownCommand),
  'POST /exec/:id/start': deploy(find.ownCommand),
  'POST /exec/:id/resize': deploy(find.ownCommand),
  'POST /containers/create': ADMIN,
  'POST /containers/prune': ADMIN,
  'POST /containers/:id/pause': ADMIN,
  'POST /containers/:id/unpause': ADMIN,
  'POST /containers/:id/update': ADMIN,
  'POST /containers/:id/rename': ADMIN,
  'DELETE /containers/:id/:alias': ADMIN,
  'POST /commit': ADMIN,

  'GET /images/json': view(find.publicFilters, inPart(node.LISTED_IMAGE)),
  'GET /images/*/json': view('route', usableImage),
  'GET /images/*': deploy('route'),
  'POST /images/*': deploy('route'),
  'DELETE /images/*': deploy('route'),
  'POST /images/create': deploy('route'),
  'POST /images/load': deploy('route'),
  'GET /images/get': deploy('route'),
  'GET /images/search': deploy('route'),
  'POST /images/prune': ADMIN,
  'GET /distribution/*': deploy('route'),
  'POST /auth': deploy('route'),
  'GET /skein/images/makers': view('cluster'),
  'GET /skein/images/lone': view('cluster'),
  'POST /skein/images/:id/copy': ADMIN,
  'GET /skein/images/volumes': deploy('cluster'),
  'GET /skein/images/shipped': deploy(find.shippedArchive),
  'GET /skein/images/:id/parts/:part': ADMIN,
  'POST /skein/images/prune': ADMIN,

  'POST /build': deploy('route'),
  'POST /build/cancel': deploy('route'),
  'POST /build/prune': ADMIN,
  'POST /grpc': deploy('route'),
  'POST /session': deploy('route'),
  'POST /skein/build/agents/:id': deploy('route'),
};

/** @param wildcard the part of the path at `*` */
export function ruleOf(method: string, route: string, wildcard = ''): RouteRule {
  const key = `${method} ${route}`;
  const verb = route.endsWith('*') ? /\/\w+$/.exec(wildcard)?.[0] : undefined;
  return (verb === undefined ? undefined : ROUTE_RULES[`${key}${verb}`]) ?? ROUTE_RULES[key] ?? ADMIN;
}
