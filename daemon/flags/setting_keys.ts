// The keys of the settings file, and the flags that each stands for. The keys are dockerd's. This checks the shape of a value,
// and the flag's reader checks its meaning. Pure.

/** @returns words of a command line. @throws Error that says what the key takes */
type ToFlags = (value: unknown) => readonly string[];

const SAME_NAME = [
  'exec-root',
  'group',
  'docker-paths',
  'pidfile',
  'log-driver',
  'cgroup-parent',
  'runtime',
  'userns-remap',
  'balancer',
  'data-path-port',
  'metrics-addr',
  'default-registry',
  'mtu',
  'image-gc',
  'image-gc-age',
  'image-gc-free',
  'image-names-from',
  'tlscacert',
  'tlscert',
  'tlskey',
];
/** dockerd knows these too. */
const OTHER_LEVELS: ReadonlyMap<string, string> = new Map([
  ['trace', 'debug'],
  ['warning', 'warn'],
  ['panic', 'fatal'],
]);
const PROXIES = ['http-proxy', 'https-proxy', 'no-proxy'];

export const SETTING_KEYS: ReadonlyMap<string, ToFlags> = new Map([
  ...SAME_NAME.map((name) => [name, one(name)] as const),
  ['data-root', one('root')],
  ['hosts', list('host', host)],
  ['log-level', (value) => one('log-level')(logLevel(text(value)))],
  ['debug', (value) => (isOn(value) ? ['--log-level=debug'] : [])],
  ['labels', list('label')],
  ['node-generic-resources', list('node-generic-resource')],
  ['registry-mirrors', list('registry-mirror')],
  ['insecure-registries', list('insecure-registry')],
  ['dns', list('dns')],
  ['dns-search', list('dns-search')],
  ['dns-opts', list('dns-opt')],
  ['default-address-pools', list('default-address-pool', pool)],
  ['log-opts', (value) => entries(value).map(([name, item]) => `--log-opt=${name}=${text(item)}`)],
  ['default-ulimits', (value) => entries(value).map(ulimit)],
  ['proxies', (value) => entries(value, PROXIES).flatMap(([name, item]) => one(name)(item))],
  ['tls', always('skeind serves the network only with TLS')],
  ['tlsverify', always('skeind always verifies clients')],
  ['live-restore', always('containers always outlive skeind')],
]);

/** An empty text means the default, as for dockerd. */
function one(flag: string): ToFlags {
  return (value) => (value === '' ? [] : [`--${flag}=${text(value)}`]);
}

function list(flag: string, itemText = text): ToFlags {
  return (value) => {
    if (!Array.isArray(value)) {
      throw new Error('it takes a list in [ ]');
    }
    return value.map((item) => `--${flag}=${itemText(item)}`);
  };
}

function always(reason: string): ToFlags {
  return (value) => {
    if (value !== true) {
      throw new Error(`it takes only true, because ${reason}`);
    }
    return [];
  };
}

function isOn(value: unknown): boolean {
  if (typeof value !== 'boolean') {
    throw new Error('it takes true or false');
  }
  return value;
}

function logLevel(given: string): string {
  const level = given.toLowerCase();
  return OTHER_LEVELS.get(level) ?? level;
}

/** An address without a port has Docker's port for TLS. */
function host(value: unknown): string {
  const given = text(value).trim();
  return /^tcp:\/\/(?:[^:/]+|\[[^\]]+\]):?$/.test(given) ? `${given.replace(/:$/, '')}:2376` : given;
}

function text(value: unknown): string {
  if (typeof value !== 'string' && typeof value !== 'number') {
    throw new Error('a value must be a text in quotes, or a number');
  }
  return String(value);
}

/** @param names all that are allowed, in lower case */
function entries(value: unknown, names?: readonly string[]): readonly (readonly [string, unknown])[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new Error(`it takes an object in { }${names === undefined ? '' : ` with ${names.join(', ')}`}`);
  }
  const other = Object.keys(value).find((name) => names?.includes(name.toLowerCase()) === false);
  if (other !== undefined) {
    throw new Error(`it takes ${names?.join(', ')}, not "${other}"`);
  }
  return Object.entries(value)
    .filter(([, item]) => item !== null)
    .map(([name, item]) => [names === undefined ? name : name.toLowerCase(), item]);
}

function pool(value: unknown): string {
  return entries(value, ['base', 'size'])
    .map(([name, item]) => `${name}=${text(item)}`)
    .join();
}

function ulimit([key, value]: readonly [string, unknown]): string {
  const { name = key, soft = '', hard = '' } = Object.fromEntries(entries(value, ['name', 'soft', 'hard']));
  return `--default-ulimit=${text(name)}=${text(soft)}:${text(hard)}`;
}
