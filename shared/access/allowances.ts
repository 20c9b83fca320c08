// The things outside a stack that an admin can allow the role `deploy`: their kinds, their values, and what each covers. Pure.
import { matchesStack } from '../api/access.ts';
import { readDomains } from '../api/domain_label.ts';
import { capabilityOf } from '../container/capabilities.ts';
import type { Allowance } from '../model/access.ts';
import { cidrHasCidr, parseCidr } from '../model/networks/cidr.ts';
import { cleanTarget } from '../mount_target.ts';

/** Of a value. A path can be this long. */
const MAX_VALUE_LENGTH = 4_096;
const MAX_PORT = 65_535;
/** Whoever writes in or above one of these, or reaches a socket or a key there, is root on the host. */
const HOST_FOLDERS = [
  '/bin',
  '/boot',
  '/dev',
  '/etc',
  '/home',
  '/lib',
  '/lib64',
  '/proc',
  '/root',
  '/run',
  '/sbin',
  '/sys',
  '/usr',
  '/var/lib/docker',
  '/var/lib/skein',
  '/var/run',
  '/var/spool',
];
/** These give nothing but a share of the host's resources. */
const MILD_CAPABILITIES = ['CAP_IPC_LOCK', 'CAP_NET_BROADCAST', 'CAP_SYS_NICE', 'CAP_SYS_RESOURCE'];

interface Kind {
  /** How people write a value. Absent: the kind has none. */
  readonly form?: string;
  readonly isValid?: (value: string) => boolean;
  /** Absent: only an equal value is covered. */
  readonly covers?: (allowed: string, used: string) => boolean;
  /** True if it lets a container take over its host, and so the cluster. */
  readonly isRoot?: (value: string) => boolean;
}

const always = () => true;
const NAME: Kind = {
  form: 'a name, or its beginning with * at the end',
  isValid: (value) => /^[^*]*\*?$/.test(value),
  covers: matchesStack,
};
const HOST: Kind = {
  form: 'a host such as shop.example.com, or *.example.com for all below it',
  isValid: (value) => readDomains(value).domains[0]?.host === value,
  covers: (allowed, used) =>
    allowed === used || (allowed.startsWith('*.') && used.endsWith(allowed.slice(1))),
};

const KINDS = {
  // A container can put a link into a folder that it writes, and a bind follows links. So nothing below is covered.
  bind: {
    form: 'an absolute path such as /srv/shop, or /srv/shop/* for each entry of that folder',
    isValid: (value) => isPath(value) && !value.replace(/\/\*$/, '').includes('*'),
    covers: (allowed, used) => allowed === '/' || allowed === used || allowed === `${parentOf(used)}/*`,
    isRoot: (value) => touchesHost(value.replace(/\/\*$/, '') || '/'),
  },
  'bind-ro': {
    form: 'an absolute path such as /var/log, which covers all below it',
    isValid: (value) => isPath(value) && !value.includes('*'),
    covers: (allowed, used) => allowed === used || isBelow(used, allowed),
    isRoot: touchesHost,
  },
  share: { ...NAME, form: 'SERVER:/PATH of an NFS or CIFS share, or its beginning with * at the end' },
  filesystem: { form: 'the type of a file system, such as ext4', isRoot: always },
  volume: NAME,
  network: { ...NAME, isRoot: (value) => matchesStack(value, 'host') },
  secret: NAME,
  config: NAME,
  service: NAME,
  alias: NAME,
  image: { ...NAME, form: 'the name of an image, or its beginning with * at the end' },
  'image-ro': { ...NAME, form: 'the name of an image, or its beginning with * at the end' },
  download: {},
  backup: {},
  domain: HOST,
  certificate: HOST,
  port: {
    form: 'a port or a range, such as 25, 53/udp or 8000-8100',
    isValid: (value) => portsOf(value) !== undefined,
    covers: coversPort,
  },
  subnet: {
    form: 'a subnet such as 192.168.5.0/24',
    isValid: (value) => parseCidr(value) !== undefined,
    covers: coversSubnet,
  },
  'network-driver': { form: 'bridge, macvlan or ipvlan', isValid: isOneOf('bridge', 'macvlan', 'ipvlan') },
  'network-option': NAME,
  log: { ...NAME, form: 'a log driver such as journald, or the address of a log server' },
  resource: { ...NAME, form: 'the kind of a generic resource, such as gpu' },
  capability: {
    form: 'a capability such as NET_ADMIN',
    isValid: (value) => capabilityOf(value) !== undefined,
    covers: (allowed, used) => ['ALL', capabilityOf(used)].includes(capabilityOf(allowed)),
    isRoot: (value) => !MILD_CAPABILITIES.includes(capabilityOf(value) ?? ''),
  },
  device: {
    form: 'a path such as /dev/dri, or a name such as nvidia.com/gpu=all',
    isValid: (value) => isPath(value) || /^[\w.-]+\/[\w.-]+=[\w.:-]+$/.test(value),
    isRoot: (value) => isPath(value) && !/^\/dev\/(?:dri|net\/tun|snd|tty[A-Z]|video|nvidia)/.test(value),
  },
  privileged: { isRoot: always },
  'host-pid': { isRoot: always },
  'host-ipc': {},
  unconfined: { form: 'seccomp or apparmor', isValid: isOneOf('seccomp', 'apparmor'), isRoot: always },
  'oom-score': {},
} as const satisfies Readonly<Record<string, Kind>>;

export type AllowanceKind = keyof typeof KINDS;
export const ALLOWANCE_KINDS: readonly string[] = Object.keys(KINDS);

function kindOf(name: string): Kind | undefined {
  const kinds: Readonly<Record<string, Kind>> = KINDS;
  return Object.hasOwn(kinds, name) ? kinds[name] : undefined;
}

/** What is wrong with the kind or the value, and what to write. */
export function allowanceProblem({ kind: name, value }: Omit<Allowance, 'stack'>): string | undefined {
  const kind = kindOf(name);
  if (kind === undefined) {
    return `unknown kind of allowance: use one of ${ALLOWANCE_KINDS.join(', ')}`;
  }
  if (kind.form === undefined) {
    return value === '' ? undefined : `${name} takes no value`;
  }
  const isText = value !== '' && value.length <= MAX_VALUE_LENGTH && !/\p{Cc}/u.test(value);
  return isText && (kind.isValid?.(value) ?? true) ? undefined : `write ${name}=VALUE with ${kind.form}`;
}

export function amountsToRoot({ kind, value }: Omit<Allowance, 'stack'>): boolean {
  return kindOf(kind)?.isRoot?.(value) ?? false;
}

/** @param wanted with the name of one stack, and a value without a pattern */
export function isAllowed(allowances: readonly Allowance[], wanted: Allowance): boolean {
  return allowances.some(
    ({ stack, kind, value }) =>
      matchesStack(stack, wanted.stack) &&
      (kind === wanted.kind || (kind === 'bind' && wanted.kind === 'bind-ro')) &&
      (kindOf(kind)?.covers?.(value, wanted.value) ?? value === wanted.value),
  );
}

/** The allowed bind, of any stack, in which containers could replace a part of the path by a link. */
export function writableAbove(allowances: readonly Allowance[], path: string): Allowance | undefined {
  return allowances.find(
    ({ kind, value }) =>
      kind === 'bind' &&
      value !== '/' &&
      (value.endsWith('/*') ? isBelow(parentOf(path), parentOf(value) || '/') : isBelow(path, value)),
  );
}

function isOneOf(...words: readonly string[]): (value: string) => boolean {
  return (value) => words.includes(value);
}

function isPath(value: string): boolean {
  return value.startsWith('/') && cleanTarget(value) === value;
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}

function isBelow(path: string, folder: string): boolean {
  return path !== folder && path.startsWith(folder === '/' ? folder : `${folder}/`);
}

function touchesHost(path: string): boolean {
  return (
    path.endsWith('.sock') ||
    HOST_FOLDERS.some((folder) => folder === path || isBelow(path, folder) || isBelow(folder, path))
  );
}

function portsOf(text: string) {
  const [, from = '0', to = from, protocol = 'tcp'] =
    /^(\d{1,5})(?:-(\d{1,5}))?(?:\/(tcp|udp|sctp))?$/.exec(text) ?? [];
  const ports = { first: Number(from), last: Number(to), protocol };
  return ports.first >= 1 && ports.first <= ports.last && ports.last <= MAX_PORT ? ports : undefined;
}

function coversPort(allowed: string, used: string): boolean {
  const range = portsOf(allowed);
  const port = portsOf(used);
  if (range === undefined || port === undefined) {
    return false;
  }
  return range.protocol === port.protocol && range.first <= port.first && port.last <= range.last;
}

function coversSubnet(allowed: string, used: string): boolean {
  const outer = parseCidr(allowed);
  const inner = parseCidr(used);
  return outer !== undefined && inner !== undefined && cidrHasCidr(outer, inner);
}
