// The names of HAProxy's files. They are relative to the proxy's directory, in which HAProxy runs.

export const FILE = {
  config: 'haproxy.cfg',
  pid: 'haproxy.pid',
  masterSocket: 'master.sock',
  workerSocket: 'worker.sock',
  routes: 'routes.map',
  owners: 'owners.map',
  pages: 'pages.map',
  headerNames: 'header_names.map',
  certificates: 'certificates.list',
  fallbackCertificate: 'fallback.crt',
  /** Has the path of the network namespace. */
  sandbox: 'sandbox',
  /** The root directory of the workers. */
  jail: 'jail',
} as const;

/** The maps that the rules read, besides the routes. `rules/` explains their entries. */
export const MAP = {
  acme: 'acme.map',
  front: 'front.map',
  logins: 'logins.map',
  allowed: 'allowed.map',
  guarded: 'guarded.map',
  headers: 'headers.map',
  replicas: 'replicas.map',
} as const;

export type MapFile = (typeof MAP)[keyof typeof MAP];
export type Entries = ReadonlyMap<string, string>;

export function backendName(index: number): string {
  return `b${index}`;
}
