// Translates a plan into the words of HAProxy's files and commands. All text of users is checked or encoded here, so the
// other files may put these words anywhere. A bad route is left out, and the rest is served.
import { createHash } from 'node:crypto';
import { isIP } from 'node:net';
import { memo } from '../../shared/memo.ts';
import type { ProxyCertificate, ProxyPlan, ProxyReplica, ProxyRoute } from './api.ts';

const HOST = /^(?:\*\.)?[a-z0-9_][a-z0-9_.-]{0,252}$/;
/** What a client must percent-encode in a path (RFC 3986). */
const NOT_IN_PATH = /[^\w.~!$&'()*+,;=:@/%-]+/g;
const PEM_BLOCK = /-----BEGIN ([A-Z ]+)-----([A-Za-z0-9+/=\s]+)-----END \1-----/g;
/** Far below the length of a command, and of a line in a map. */
const KEY_MAX_LENGTH = 4_096;

/**
 * Half of the idle connections close at this pace. So HAProxy closes them before a replica does, which could lose a POST.
 * In version 2.6, an added server lacks the defaults. Without the size it would open a connection for each request.
 */
const POOL = 'pool-purge-delay 100ms pool-max-conn -1';
/** Failed connections mark a replica as down, and checks bring it back. While it is up, checks are rare. */
const CHECK =
  'check inter 60s fastinter 1s downinter 1s rise 1 fall 2 observe layer4 error-limit 2 on-error mark-down';

export interface WantedServer {
  /** What follows its name, in the file and in `add server`. */
  readonly settings: string;
  readonly checked: boolean;
}

export interface WantedBackend {
  readonly serviceName: string;
  /** By name. A name stands for one task at one address and port. */
  readonly servers: ReadonlyMap<string, WantedServer>;
}

export interface WantedCertificate {
  readonly name: string;
  /** Named after the content, so a renewal is another file. */
  readonly file: string;
  readonly pem: string;
}

export interface Wanted {
  /** By owner, which is one port of one service. */
  readonly backends: ReadonlyMap<string, WantedBackend>;
  /** The owner of each `host/path/`. */
  readonly routes: ReadonlyMap<string, string>;
  /** By name. */
  readonly certificates: ReadonlyMap<string, WantedCertificate>;
  readonly thumbprint: string;
  readonly problems: readonly string[];
}

export const wantedOf = memo((plan: ProxyPlan): Wanted => {
  const backends = new Map<string, WantedBackend>();
  const routes = new Map<string, string>();
  const certificates = new Map<string, WantedCertificate>();
  const problems: string[] = [];
  for (const route of plan.routes) {
    const words = routeWords(route);
    if (words === undefined) {
      problems.push(`the route ${JSON.stringify(route.host + route.path)} is not valid: change its service`);
    } else {
      backends.set(words.owner, words.backend);
      routes.set(words.key, words.owner);
    }
  }
  for (const certificate of plan.certificates) {
    for (const one of certificatesOf(certificate)) {
      certificates.set(one.name, one);
    }
  }
  const thumbprint = /^[\w-]{1,128}$/.test(plan.thumbprint) ? plan.thumbprint : '';
  return { backends, routes, certificates, thumbprint, problems };
});

/** The names of a task's servers begin with this. */
export function serverPrefix(taskId: string): string {
  return `${idWord(taskId)}_`;
}

/** The part that all owners of a service share. */
export function serviceOf(owner: string): string {
  return owner.slice(0, owner.indexOf(':'));
}

const routeWords = memo(({ host, path, serviceId, serviceName, port, replicas }: ProxyRoute) => {
  const key = `${host}${path.replace(NOT_IN_PATH, percentEncoded).replace(/\/?$/, '/')}`;
  const servers = serversByName(replicas);
  const isValid = HOST.test(host) && key.startsWith(`${host}/`) && key.length <= KEY_MAX_LENGTH;
  return isValid && servers !== undefined
    ? { key, owner: `${idWord(serviceId)}:${port}`, backend: { serviceName, servers } }
    : undefined;
});

/** Many routes may share these replicas. Undefined if one is not valid. */
const serversByName = memo((replicas: readonly ProxyReplica[]) => {
  const isValid = ({ address, port }: ProxyReplica) =>
    isIP(address) !== 0 && !address.includes('%') && port > 0 && port < 65_536;
  return replicas.every(isValid) ? new Map(replicas.flatMap(serversOf)) : undefined;
});

/** The backup has no check. If all replicas count as down, HAProxy still tries them, because one may just have begun to listen. */
function serversOf({ taskId, address, port }: ProxyReplica): (readonly [string, WantedServer])[] {
  const name = `${serverPrefix(taskId)}${address}:${port}`;
  const target = `${address.includes(':') ? `[${address}]` : address}:${port} ${POOL}`;
  return [
    [name, { settings: `${target} ${CHECK}`, checked: true }],
    [`${name}_backup`, { settings: `${target} backup`, checked: false }],
  ];
}

/** Writes the blocks anew, because an empty line would end the payload of a command. */
const certificatesOf = memo((certificate: ProxyCertificate): readonly WantedCertificate[] => {
  const blocks = [...certificate.pem.matchAll(PEM_BLOCK)].map(([, label, body = '']) => {
    const lines = body.replace(/\s/g, '').replace(/.{1,64}/g, '$&\n');
    return `-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`;
  });
  const pem = blocks.join('');
  return certificate.names
    .filter((name) => HOST.test(name))
    .map((name) => ({ name, file: `${digest(name + pem)}.pem`, pem }));
});

function percentEncoded(text: string): string {
  return Buffer.from(text).toString('hex').toUpperCase().replace(/../g, '%$&');
}

function idWord(id: string): string {
  return /^[a-z0-9]{1,31}$/.test(id) ? id : digest(id);
}

export function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 32);
}
