// What each field of a service reaches outside its stack. Pure.
import { capabilityOf, DEFAULT_CAPABILITIES } from '../../container/capabilities.ts';
import { sysctlProblem } from '../../container/sysctls.ts';
import { isServerDriver } from '../../logging/log_driver.ts';
import type { LogDriver } from '../../model/cluster.ts';
import type {
  ConfigReference,
  ContainerSpec,
  DnsConfig,
  Privileges,
  SecretReference,
} from '../../model/container.ts';
import { ruleDataNames } from '../../model/networks/domains.ts';
import type { EndpointSpec, PortConfig } from '../../model/networks/endpoint.ts';
import type { GenericResource, ResourceRequirements, ResourceSet } from '../../model/placement/resources.ts';
import type { DataKind } from '../../model/secret.ts';
import type { ServiceSpec, TaskSpec } from '../../model/service.ts';
import { containerLabelsReach, serviceLabelsReach } from './labels.ts';
import { mountReach, pathReach } from './mounts.ts';
import { attachmentReach } from './networks.ts';
import {
  byFields,
  each,
  harmless,
  judgedAbove,
  objectReach,
  type Reach,
  type Rule,
  type Scope,
} from './reach.ts';

/** Lower ports are those of the host's own servers. */
const FIRST_FREE_PORT = 1_024;
/** The usual ports of the Engine API and of the cluster. The manager adds those that this cluster uses. */
const SKEIN_PORTS = [2375, 2376, 2377, 4789, 4790];
/** These shape the lines and their files, or the way in which an allowed server is spoken to. */
const HARMLESS_LOG_OPTIONS = new RegExp(
  `^(?:${[
    'max-(?:size|file|buffer-size)|compress|mode|tag|(?:labels|env)(?:-regex)?',
    'cache-(?:max-size|max-file|compress|disabled)',
    'syslog-(?:facility|format|tls-skip-verify)',
    'gelf-(?:compression-(?:type|level)|tcp-(?:max-reconnect|reconnect-delay))',
    'fluentd-(?:async(?:-connect|-reconnect-interval)?|buffer-limit|max-retries|retry-wait|request-ack)',
    'fluentd-(?:sub-second-precision|(?:read|write)-timeout)',
  ].join('|')})$`,
);
const LOCAL_LOG_DRIVERS = ['', 'json-file', 'k8s-file', 'local', 'none'];

/** Which images a grant may run is decided where a name becomes an image. */
const judgedWithImages = harmless;

const containerReach = byFields<ContainerSpec>({
  image: judgedWithImages,
  imagePin: judgedWithImages,
  registryAuth: judgedWithImages,
  labels: containerLabelsReach,
  command: harmless,
  args: harmless,
  // The manager compares it with the names of other stacks in the service's networks.
  hostname: harmless,
  env: harmless,
  dir: harmless,
  user: harmless,
  groups: harmless,
  tty: harmless,
  openStdin: harmless,
  readOnly: harmless,
  mounts: each(mountReach),
  stopSignal: harmless,
  stopGracePeriodMs: harmless,
  healthcheck: harmless,
  hosts: harmless,
  dnsConfig: byFields<DnsConfig>({ nameservers: harmless, search: harmless, options: harmless }),
  secrets: each<SecretReference>((one, scope) => dataReach('secret', one.secretId, one.secretName, scope)),
  configs: each<ConfigReference>((one, scope) => dataReach('config', one.configId, one.configName, scope)),
  isolation: (value) => (['', 'default'].includes(value) ? [] : [{ text: `has the isolation ${value}` }]),
  init: harmless,
  sysctls: (sysctls) =>
    Object.keys(sysctls)
      .filter((name) => sysctlProblem(name, true) !== undefined)
      .map((name) => ({ text: `sets the host's sysctl ${name}` })),
  capabilityAdd: each(capabilityReach),
  capabilityDrop: harmless,
  ulimits: harmless,
  oomScoreAdj: (score) => (score < 0 ? [{ text: 'has a negative OOM score', kind: 'oom-score' }] : []),
  privileges: byFields<Privileges>({
    noNewPrivileges: harmless,
    seccomp: ({ mode }) => confinementReach('seccomp', mode),
    appArmor: ({ mode }) => confinementReach('apparmor', mode),
  }),
});

const taskReach = byFields<TaskSpec>({
  container: containerReach,
  resources: byFields<ResourceRequirements>({
    limits: harmless,
    reservations: byFields<ResourceSet>({
      nanoCpus: harmless,
      memoryBytes: harmless,
      generic: each<GenericResource>(({ kind }) => [
        { text: `takes the resource ${kind}`, kind: 'resource', value: kind },
      ]),
    }),
    swapBytes: harmless,
    swappiness: harmless,
  }),
  restart: harmless,
  placement: harmless,
  networks: each(attachmentReach),
  logDriver: logReach,
  forceUpdate: harmless,
});

const portFieldsReach = byFields<PortConfig>({
  name: harmless,
  protocol: judgedAbove,
  target: harmless,
  published: judgedAbove,
  mode: harmless,
});

const fieldsReach = byFields<ServiceSpec>({
  name: judgedAbove,
  labels: serviceLabelsReach,
  task: taskReach,
  mode: harmless,
  update: harmless,
  rollback: harmless,
  endpoint: byFields<EndpointSpec>({
    mode: harmless,
    ports: each<PortConfig>((port, scope) => [
      ...portFieldsReach(port, scope),
      ...(isReserved(port.published) ? [portReach(port)] : []),
    ]),
  }),
});

export const serviceReach: Rule<ServiceSpec> = (spec, scope) => [
  ...fieldsReach(spec, scope),
  ...ruleDataReach('secret', spec, scope),
  ...ruleDataReach('config', spec, scope),
];

/** The secret of a login, or the config of a page. Each candidate counts, because the first may be removed. */
function ruleDataReach(kind: DataKind, spec: ServiceSpec, scope: Scope): readonly Reach[] {
  const names = ruleDataNames(spec, kind);
  const existing = names.filter((name) => scope.surroundings.data(kind, name) !== undefined);
  return (existing.length > 0 ? existing : names.slice(0, 1)).flatMap((name) =>
    dataReach(kind, name, name, scope),
  );
}

function isReserved(port: number): boolean {
  return port !== 0 && (port < FIRST_FREE_PORT || SKEIN_PORTS.includes(port));
}

export function portReach({ published, protocol }: PortConfig): Reach {
  const value = protocol === 'tcp' ? String(published) : `${published}/${protocol}`;
  return { text: `publishes the port ${value}`, kind: 'port', value };
}

/** The managers look for the name if they do not know the id. */
function dataReach(kind: DataKind, id: string, name: string, scope: Scope): readonly Reach[] {
  const { surroundings } = scope;
  return objectReach(kind, name, surroundings.data(kind, id) ?? surroundings.data(kind, name), scope);
}

function capabilityReach(written: string): readonly Reach[] {
  const name = capabilityOf(written) ?? written;
  const value = name.replace(/^CAP_/, '');
  return DEFAULT_CAPABILITIES.includes(name)
    ? []
    : [{ text: `adds the capability ${value}`, kind: 'capability', value }];
}

function confinementReach(value: string, mode: string): readonly Reach[] {
  return mode === 'default'
    ? []
    : [{ text: `runs without the default ${value} profile`, kind: 'unconfined', value }];
}

/** Options without a driver apply to the node's default driver, so they count by themselves. */
function logReach({ name, options }: LogDriver, scope: Scope): readonly Reach[] {
  const ofOptions = Object.entries(options).flatMap(([key, value]): readonly Reach[] => {
    if (HARMLESS_LOG_OPTIONS.test(key)) {
      return [];
    }
    if (key.endsWith('-address')) {
      return [{ text: `sends its log to ${value || name}`, kind: 'log', value: value || name }];
    }
    return key.startsWith('syslog-tls-')
      ? pathReach(value, true, scope)
      : [{ text: `has the log option ${key}` }];
  });
  const hasAddress = isServerDriver(name) && Boolean(options[`${name}-address`]);
  return LOCAL_LOG_DRIVERS.includes(name) || hasAddress
    ? ofOptions
    : [{ text: `sends its log to ${name}`, kind: 'log', value: name }, ...ofOptions];
}
