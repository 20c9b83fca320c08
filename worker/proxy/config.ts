// The text of HAProxy's files: the settings, the order of the rules in `rules/`, and the backends.
import { once } from '../../shared/once.ts';
import { LOG_RING, LOG_ROUTER, NOTE_USER } from './access_log/config.ts';
import { backendName, type Entries, FILE, MAP, type MapFile } from './names.ts';
import {
  DROP_ODD_HEADERS,
  HEADERS_MAX_BYTES,
  headerRules,
  OWN_PAGE,
  pageRule,
  TAKE_ODD_ANSWERS,
} from './rules/answers.ts';
import {
  KEEP_GRPC_END,
  NOBODY,
  PORT_80,
  PORT_443,
  PORT_EXIT,
  ROUTER_ENTRANCE,
  ROUTER_EXIT,
  WAYS_TO_ROUTER,
} from './rules/edge.ts';
import { FIND_CLIENT, TELL_REPLICA } from './rules/front.ts';
import { GUARDS } from './rules/guards.ts';
import { CHECK_TARGET, FIND_ROUTE, STRIP_PREFIX } from './rules/routing.ts';
import { CHECK_SPELLING } from './rules/spellings.ts';
import { replicaEntries, STICKY, USE_REPLICA } from './rules/sticky.ts';
import { WELL_KNOWN } from './rules/well_known.ts';
import type { Wanted, WantedRoute } from './wanted.ts';
import { digest } from './words.ts';

/** Limits the headers of a request, and a command with its payload. */
export const BUFFER_BYTES = 65_536;
/** The part of a buffer that is kept for the headers which the proxy adds. */
export const RESERVE_BYTES = HEADERS_MAX_BYTES + 2_048;
const HEADER_LINES_MAX = 500;
/** What a client may upload by HTTP/2 in one round trip. It takes no memory, because TCP holds the client back. */
const UPLOAD_WINDOW_BYTES = 8 * 1024 * 1024;

/** What only a reload can change freely. */
export interface Layout {
  readonly backendCount: number;
  /** The backend of each owner. An owner keeps it until the next reload, also without a route. */
  readonly owners: Entries;
  /** The name for which each file is served. */
  readonly certificates: Entries;
  /** The headers that answers can get, by their keys. */
  readonly headerNames: Entries;
}

const SETTINGS = `  uid ${NOBODY}
  gid ${NOBODY}
  chroot ${FILE.jail}
  stats socket unix@${FILE.workerSocket} mode 600 level admin
  fd-hard-limit 220000
  mworker-max-reloads 50
  # A closed port is known soon after a start.
  max-spread-checks 500ms
  tune.bufsize ${BUFFER_BYTES}
  tune.maxrewrite ${RESERVE_BYTES}
  # The lists of patterns are short, and maps are trees. A cache of matches costs more than it saves.
  tune.pattern.cache-size 0
  tune.http.maxhdr ${HEADER_LINES_MAX}
  .if version_atleast(3.0)
    # Version 2.6 would give replicas this window too. One slow client could then hold up the gRPC calls of all others.
    tune.h2.fe.initial-window-size ${UPLOAD_WINDOW_BYTES}
    # If this is on, version 3.0.11 stops reading an upload that was answered early, and the client hangs.
    tune.h1.zero-copy-fwd-recv off
  .endif
  ssl-load-extra-files none
  ssl-default-bind-options ssl-min-ver TLSv1.2
  ssl-default-bind-ciphers ECDHE+AESGCM:ECDHE+CHACHA20

${LOG_RING}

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
  # Each request in the router is the first of its connection. By default those get no kept connection to a replica.
  http-reuse always
  timeout connect 2s
  timeout check 2s
  timeout http-request 30s
  # A balancer must close first, or its request may meet a closing connection. Cloudflare waits 15 minutes.
  timeout http-keep-alive 16m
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
`;

/** The way of a request, in the router or without it. */
const RULES = `${FIND_CLIENT}
  ${CHECK_TARGET}
  ${WELL_KNOWN}
  ${FIND_ROUTE}
  ${CHECK_SPELLING}
  ${GUARDS}
  ${NOTE_USER}
  ${TELL_REPLICA}
  ${STRIP_PREFIX}
  ${DROP_ODD_HEADERS}
  ${KEEP_GRPC_END}
  ${STICKY}
  ${OWN_PAGE}`;

const ROUTER = `frontend router
  ${ROUTER_ENTRANCE}
  ${LOG_ROUTER}
  # No rule uses these maps. skeind reads them after its own restart.
  acl noted str(),map(${FILE.owners}),map(${FILE.pages}),map(${FILE.headerNames}) -m found`;

/** All but the backends of services. Each frontend has the same rules, and they share their maps. */
function fixedText(headerNames: readonly string[]): string {
  const frontend = (entrance: string, exit: string) =>
    `${entrance}\n  ${RULES}\n  ${headerRules(headerNames)}\n  ${exit}\n`;
  return [
    SETTINGS,
    frontend(PORT_80, PORT_EXIT),
    frontend(PORT_443, PORT_EXIT),
    frontend(ROUTER, ROUTER_EXIT),
    WAYS_TO_ROUTER,
  ].join('\n');
}

const BACKEND = `  ${TAKE_ODD_ANSWERS}\n  ${USE_REPLICA}\n`;

/** HAProxy reports it, so a skeind of another release knows that it must reload. */
export const configVersion = once(() => digest(fixedText(['name']) + BACKEND));

/** All files but the certificates, by name. The routes come last, because HAProxy cannot start without them. */
export function configFiles(wanted: Wanted, layout: Layout): ReadonlyMap<string, string> {
  const config = [
    `global\n  description ${configVersion()}`,
    fixedText([...layout.headerNames.values()]),
    backendsText(wanted, layout),
  ];
  const certificates = Array.from(layout.certificates, ([file, name]) => [certificateLine(file, name)]);
  const pages = [...wanted.backends].flatMap(([owner, { page }]) => (page ? { owner, ...page } : []));
  return new Map([
    ...pages.map(({ file, html }) => [file, html] as const),
    [FILE.pages, linesOf(pages.map(({ owner, file }) => [owner, file]))],
    [FILE.config, config.join('\n')],
    [FILE.owners, linesOf(layout.owners)],
    [FILE.headerNames, linesOf(layout.headerNames)],
    [FILE.certificates, linesOf(certificates)],
    ...Array.from(mapEntries(wanted, layout.owners), ([file, entries]) => [file, linesOf(entries)] as const),
    [FILE.routes, linesOf(routeEntries(wanted.routes, layout.owners))],
  ]);
}

export function certificateLine(file: string, name: string): string {
  return file.endsWith('.h2.pem') ? `${file} [alpn h2,http/1.1] ${name}` : `${file} ${name}`;
}

export function routeEntries(routes: Iterable<readonly [string, WantedRoute]>, owners: Entries): Entries {
  return new Map(
    Array.from(routes, ([key, { owner, value }]) => [key, `${owners.get(owner) ?? '-'}|${value}`]),
  );
}

export function mapEntries({ maps, backends }: Wanted, owners: Entries): ReadonlyMap<MapFile, Entries> {
  const replicas = [...backends].flatMap(([owner, { isSticky, servers }]) => {
    const names = isSticky ? [...servers].filter(([, { checked }]) => checked).map(([name]) => name) : [];
    return [...replicaEntries(owners.get(owner) ?? '', names)];
  });
  return new Map([...maps, [MAP.replicas, new Map(replicas)]]);
}

function backendsText({ backends }: Wanted, { owners, backendCount }: Layout): string {
  const byName = new Map([...owners].map(([owner, name]) => [name, backends.get(owner)]));
  const lines: string[] = [];
  for (let index = 0; index < backendCount; index += 1) {
    lines.push(`backend ${backendName(index)}\n${BACKEND}`);
    const { page, servers = [] } = byName.get(backendName(index)) ?? {};
    if (page !== undefined) {
      lines.push(`  ${pageRule(page)}\n`);
    }
    for (const [name, { settings }] of servers) {
      lines.push(`  server ${name} ${settings}\n`);
    }
  }
  return lines.join('');
}

function linesOf(entries: Iterable<readonly string[]>): string {
  return Array.from(entries, (words) => `${words.join(' ')}\n`).join('');
}
