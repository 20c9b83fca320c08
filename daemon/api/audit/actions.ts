// Says which calls the audit keeps, and names them in the words of the commands. A new route that is no GET is kept unless
// it is excepted here. Pure.

export interface Route {
  readonly method: string;
  /** Such as `/services/:id/update`. */
  readonly path: string;
}

const CHANGES_NOTHING =
  /^\/skein\/(?:audit|backups\/list|doctor|dry-run|logs|mirrors\/steps|network\/check|volumes\/sizes)|\/(?:wait|resize)$/;
/** Steps of an `exec` or a build, which has its own line. A login only asks a registry. */
const STEPS = /^\/(?:exec\/|session$|auth$|build\/cancel$|skein\/build\/agents\/)/;
/** Reads that reach into a container, or that hand out a key. */
const KEPT_READS = /^\/containers\/:id\/(?:archive|export|attach\/ws)$|^\/swarm\/unlockkey$/;

/** Where the path does not say it. */
const ACTIONS: Readonly<Record<string, string>> = {
  'POST /containers/:id/exec': 'exec',
  'POST /containers/:id/attach': 'attach',
  'GET /containers/:id/attach/ws': 'attach',
  'POST /containers/:id/port-forward': 'port-forward',
  'HEAD /containers/:id/archive': 'cp',
  'GET /containers/:id/archive': 'cp from',
  'PUT /containers/:id/archive': 'cp to',
  'POST /build': 'build',
  'POST /grpc': 'build',
  'POST /commit': 'commit',
  'POST /images/create': 'image pull',
  'GET /swarm/unlockkey': 'swarm unlock-key',
  'GET /skein/audit': 'audit',
  'GET /skein/logs': 'logs',
  'POST /skein/access/grants': 'access add',
  'DELETE /skein/access/grants/:name': 'access rm',
  'POST /skein/access/allowances': 'access allow',
  'DELETE /skein/access/allowances': 'access disallow',
  'POST /skein/alerts/channels': 'alert add',
  'DELETE /skein/alerts/channels/:name': 'alert rm',
  'POST /skein/alerts/channels/:name/test': 'alert test',
  'POST /skein/alerts/mutes': 'alert mute',
  'DELETE /skein/alerts/mutes': 'alert unmute',
  'POST /skein/stacks/:name/rollouts': 'stack deploy',
  'POST /skein/backups/restore': 'volume restore',
  'POST /skein/volumes/moves': 'volume move',
  'DELETE /skein/volumes/moves/:name': 'volume move cancel',
  'POST /skein/mirrors': 'volume mirror',
  'POST /skein/mirrors/promote': 'volume promote',
  'DELETE /skein/services/:id/rebalance': 'service rebalance cancel',
  'PUT /volumes/:name': 'volume update',
  'PUT /skein/node/volumes/:name': 'volume update',
  'POST /skein/volumes/of-stack': 'volume update',
  'DELETE /skein/volumes/of-stack': 'volume rm',
};

export function changesNothing({ method, path }: Route): boolean {
  return method === 'GET' || method === 'HEAD' || CHANGES_NOTHING.test(path);
}

/** Any other call is kept only if it is refused. */
export function isKept(route: Route): boolean {
  return changesNothing(route)
    ? route.method === 'GET' && KEPT_READS.test(route.path)
    : !STEPS.test(route.path);
}

/** @param wildcard the part of the path at `*`. An image's name may be followed by a verb there */
export function actionOf({ method, path }: Route, wildcard = ''): string {
  const known = ACTIONS[`${method} ${path}`];
  if (known !== undefined) {
    return known;
  }
  const parts = path.replace(/^\/(?:skein\/(?:node\/)?)?/, '').split('/');
  const [noun = '', ...others] = parts.filter((part) => /^\w/.test(part) && part !== 'json');
  const verbs =
    method === 'POST' && path.endsWith('*') ? (/(?<=\/)(?:push|tag)$/.exec(wildcard) ?? []) : others;
  const words = [noun.replace(/(?<!s)s$/, ''), ...verbs];
  if (method === 'DELETE') {
    return [...words, 'rm'].join(' ');
  }
  const reading = /[:*]/.test(path) ? 'inspect' : 'ls';
  return (method === 'GET' && words.length === 1 && noun.endsWith('s') ? [...words, reading] : words).join(
    ' ',
  );
}
