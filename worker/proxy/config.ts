// The text of HAProxy's files. Paths are relative to the proxy's directory, in which HAProxy runs.
import { once } from '../../shared/once.ts';
import { digest, type Wanted } from './wanted.ts';

export const FILE = {
  config: 'haproxy.cfg',
  pid: 'haproxy.pid',
  masterSocket: 'master.sock',
  workerSocket: 'worker.sock',
  routes: 'routes.map',
  owners: 'owners.map',
  acme: 'acme.map',
  certificates: 'certificates.list',
  /** Has the path of the network namespace. */
  sandbox: 'sandbox',
  /** The root directory of the workers. */
  jail: 'jail',
} as const;

/** Limits the headers of a request, and a command with its payload. */
export const BUFFER_BYTES = 32_768;
const NOBODY = 65_534;
/** A worker of release 1.1.0 forwards to this name after a reload. */
const ROUTER_SOCKET = 'successor.sock';

/** What only a reload can change freely. */
export interface Layout {
  readonly backendCount: number;
  /** The backend of each owner. An owner keeps it until the next reload, also without a route. */
  readonly owners: ReadonlyMap<string, string>;
  /** The name for which each file is served. */
  readonly certificates: ReadonlyMap<string, string>;
}

export function backendName(index: number): string {
  return `b${index}`;
}

/** Keys end in a slash, so the longest prefix is a match of whole segments. */
const FIND_ROUTE = `http-request set-var(req.host) req.fhdr(host),field(1,:),rtrim(.),lower
  http-request deny deny_status 400 if { var(req.host) -m sub / }
  http-request set-var(req.path) path
  http-request set-var(req.backend) var(req.host),concat(,req.path,/),map_beg(${FILE.routes})
  acl routed var(req.backend) -m found
  http-request set-var(req.backend) 'var(req.host),regsub("^[^.]+",*),concat(,req.path,/),map_beg(${FILE.routes})' if !routed
  http-request return status 404 content-type text/plain string "No service has this address.\\n" if !routed !{ stopping }`;

const FIXED = `  uid ${NOBODY}
  gid ${NOBODY}
  chroot ${FILE.jail}
  stats socket unix@${FILE.workerSocket} mode 600 level admin
  fd-hard-limit 200000
  mworker-max-reloads 50
  tune.bufsize ${BUFFER_BYTES}
  ssl-load-extra-files none
  ssl-default-bind-options ssl-min-ver TLSv1.2
  ssl-default-bind-ciphers ECDHE+AESGCM:ECDHE+CHACHA20

defaults
  mode http
  balance roundrobin
  option allbackups
  option abortonclose
  option idle-close-on-response
  option redispatch 1
  retries 5
  # A request that may have reached a replica is never sent again.
  retry-on conn-failure
  # Each request is the first of its connection to the router. By default those get no kept connection to a replica.
  http-reuse always
  timeout connect 2s
  timeout check 2s
  timeout http-request 30s
  timeout http-keep-alive 15m
  timeout client 1h
  timeout server 1h
  timeout tunnel 24h
  timeout client-fin 30s
  option clitcpka
  clitcpka-idle 60s
  option srvtcpka
  srvtcpka-idle 10s
  srvtcpka-intvl 5s
  srvtcpka-cnt 3

frontend http
  bind "$LISTENERS_80"
  maxconn 10000
  timeout http-keep-alive 30s
  # No rule uses this map. skeind reads it after its own restart.
  acl owned str(),map(${FILE.owners}) -m found
  acl challenge path_reg ^/[.]well-known/acme-challenge/[-_A-Za-z0-9]+$
  http-request set-var(req.thumbprint) str(thumbprint),map(${FILE.acme}) if challenge
  http-request return status 200 content-type text/plain lf-string %[path,field(-1,/)].%[var(req.thumbprint)] if { var(req.thumbprint) -m found }
  ${FIND_ROUTE}
  http-request redirect code 308 location https://%[var(req.host)]%[pathq]

frontend https
  # If a replica closes during an upload, version 2.6 sends REFUSED_STREAM whatever the rules say. So it has no HTTP/2.
  .if version_atleast(3.0)
    bind "$LISTENERS_443" ssl crt-list ${FILE.certificates} strict-sni alpn h2,http/1.1
  .else
    bind "$LISTENERS_443" ssl crt-list ${FILE.certificates} strict-sni alpn http/1.1
  .endif
  # Clients must leave half of all connections to the router.
  maxconn 45000
  default_backend newest_router

# If a replica closes without an answer, HAProxy may tell the client to repeat its request: by REFUSED_STREAM, or by
# closing a kept connection. It answers 502 only on new connections. So each request reaches the router on a new one.
# After a reload, this also leads the requests of the old worker's clients to the new worker.
backend newest_router
  option http-server-close
  http-reuse never
  server router unix@/${ROUTER_SOCKET} send-proxy-v2

frontend router
  bind unix@${FILE.jail}/${ROUTER_SOCKET} accept-proxy uid ${NOBODY} mode 600
  ${FIND_ROUTE}
  # Many frameworks read an underscore as a hyphen. CGI turns Proxy into HTTP_PROXY.
  http-request del-header ^(x[-_]forwarded|(x[-_]|true[-_])?(real|client)[-_]ip$|forwarded$|proxy$) -m reg
  option forwardfor
  http-request add-header X-Real-IP %[src]
  http-request add-header X-Forwarded-Proto https
  http-request add-header X-Forwarded-Host %[req.fhdr(host)]
  # After a reload the old worker takes no changes, so its routes are stale.
  use_backend newest_router if { stopping }
  use_backend %[var(req.backend)]
`;

/** HAProxy reports it, so a skeind of another release knows that it must reload. */
export const configVersion = once(() => digest(FIXED));

/** All files but the certificates, by name. */
export function configFiles(wanted: Wanted, layout: Layout): ReadonlyMap<string, string> {
  const routes = [...wanted.routes].map(([key, owner]) => [key, layout.owners.get(owner) ?? '']);
  return new Map([
    [FILE.config, `global\n  description ${configVersion()}\n${FIXED}\n${backendsText(wanted, layout)}`],
    [FILE.routes, linesOf(routes)],
    [FILE.owners, linesOf(layout.owners)],
    [FILE.acme, linesOf(acmeEntries(wanted))],
    [FILE.certificates, linesOf(layout.certificates)],
  ]);
}

export function acmeEntries({ thumbprint }: Wanted): ReadonlyMap<string, string> {
  return new Map(thumbprint === '' ? [] : [['thumbprint', thumbprint]]);
}

function backendsText({ backends }: Wanted, { owners, backendCount }: Layout): string {
  const servers = new Map([...owners].map(([owner, name]) => [name, backends.get(owner)?.servers]));
  const lines: string[] = [];
  for (let index = 0; index < backendCount; index += 1) {
    lines.push(`backend ${backendName(index)}\n`);
    for (const [name, { settings }] of servers.get(backendName(index)) ?? []) {
      lines.push(`  server ${name} ${settings}\n`);
    }
  }
  return lines.join('');
}

function linesOf(entries: Iterable<readonly string[]>): string {
  return Array.from(entries, (words) => `${words.join(' ')}\n`).join('');
}
