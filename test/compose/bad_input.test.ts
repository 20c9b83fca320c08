// Mistakes get a message with file, line and key, and without values. Files that explode are refused at a limit.
import { describe, expect, it } from 'vitest';
import { load, type Texts, web } from './memory_disk.ts';

const lines = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_item, index) => `${line(index)}\n`).join('');
const withEnv = (text: string | Buffer) => ({ 'compose.yaml': web(), '.env': text });

describe('a mistake is named with its place', () => {
  it.each([
    ['enviroment: {}', 'enviroment: unknown key. Did you mean "environment"?'],
    ['replicas: 2', 'replicas: unknown key. It belongs directly under "deploy:"'],
    [
      'volumes: [{type: volume, target: /a, labels: {a: b}}]',
      'volumes[0].labels: unknown key. It belongs directly under "volume:"',
    ],
    ['db: {image: a}', 'db: unknown key. A service belongs directly under "services:"'],
    ['constructor: 1', 'constructor: unknown key'],
    ['__proto__: 1', '__proto__: unknown key'],
    ['ports: [{targt: 1}]', 'ports[0].targt: unknown key. Did you mean "target"?'],
    ['ports: [{published: 1}]', 'ports[0]: needs a value for "target"'],
    ['ports: [{target: 1, mode: host.}]', 'ports[0].mode: must be ingress or host'],
    ['ports: 80:80', 'ports: must be a list, not text'],
    ['ports: ["70000:80"]', 'ports[0]: must look like 80'],
    ['ports: ["1-2:1-3"]', 'ports[0]: both ranges must have the same number'],
    ['ports: ["localhost:1:1"]', 'ports[0]: must be bound to an IP address'],
    ['user: 1000', 'user: must be text, not a number. Put it in quotes'],
    ['image: again', 'image: this key is already in line 3'],
    ['hostname: {{.Task.Slot}}', 'hostname: a key must be text'],
    ['stop_grace_period: 10', 'stop_grace_period: must be a duration with a unit'],
    ['cgroup: hots', 'cgroup: must be one of host, private. Did you mean "host"?'],
    [
      'volumes: ["$DATA:/a"]',
      'volumes[0]: must look like SOURCE:TARGET or SOURCE:TARGET:ro. The variable DATA has no value',
    ],
    [
      'volumes: ["a/b:/a"]',
      'volumes[0]: "a/b" is not defined under the top-level "volumes:". Begin a path with ./',
    ],
    ['networks: [toString]', 'networks[0]: "toString" is not defined'],
    [
      'depends_on: [wbe]',
      'depends_on[0]: "wbe" is not defined under the top-level "services:". Did you mean "web"?',
    ],
    ['depends_on: [web]', 'depends_on[0]: services depend on each other in a circle: web -> web'],
    ['extends: web', 'extends: services extend each other in a circle'],
    ['labels: &a {b: *a}', 'labels.b: this alias is inside its own anchor'],
    ['env_file: a.env', 'env_file: cannot read a.env: no such file'],
    [`user: \${A:?ask the admin}`, 'user: the variable A needs a value: ask the admin'],
    ['healthcheck: {test: [curl]}', 'healthcheck.test: the list must begin with CMD'],
  ])('%s', async (line, message) => {
    await expect(load(web(line))).rejects.toThrow(`compose.yaml:4: services.web.${message}`);
  });

  it.each<[string, Texts | string]>([
    ['no compose.yaml or docker-compose.yml in /shop or above it', {}],
    ['compose.yaml:4: invalid YAML: this line has no-break spaces', web('user:\u00a0a', 'tty: true')],
    ['web: this line has no-break spaces', 'services:\n\u00a0\u00a0web: {}'],
    ['which belong to Markdown', `\`\`\`yaml\n${web()}`],
    ['compose.yaml is empty', '# nothing\n'],
    ['compose.yaml:1: must be a mapping, not a list', '- a'],
    ['compose.yaml:2: invalid YAML: indent with spaces', 'services:\n\tweb: {}'],
    ['compose.yaml:4: invalid YAML: a closing quote', web('user: "a', 'hostname: "b"')],
    ['compose.yaml:2: services.a b: a name may only have', 'services:\n  a b: {image: a}'],
    ['compose.yaml:2: services.web: needs "image" or "build"', 'services:\n  web:'],
    ['compose.yaml:4: services.web.scale: differs from', web('scale: 1', 'deploy: {replicas: 2}')],
    ['compose.yaml:4: secrets.a: needs exactly one of', `${web()}secrets: {a: }`],
    ['no profile of "db" is active', `${web('depends_on: [db]')}  db: {image: a, profiles: [a]}`],
    ['include[0]: skein reads no files from git or a registry', 'include: ["oci://example.test/a"]'],
    [
      'compose.override.yml:4: services.web.tty: must be true or false',
      { 'compose.yaml': web(), 'compose.override.yml': web('tty: a') },
    ],
    [
      'a.yml:1: include[0]: files include each other in a circle: compose.yaml -> a.yml -> compose.yaml',
      { 'compose.yaml': 'include: [a.yml]', 'a.yml': 'include: [compose.yaml]' },
    ],
    [
      'services extend each other in a circle',
      {
        'compose.yaml': web('extends: {file: a.yml, service: web}'),
        'a.yml': web('extends: {file: compose.yaml, service: web}'),
      },
    ],
    ['.env:3: B: the closing " is missing', withEnv('A="a\nb"\nB="c')],
    ['.env contains invalid utf8 bytes at line 2', withEnv(Buffer.from('A=a\nB=é', 'latin1'))],
  ])('%s', async (message, files) => {
    await expect(load(files)).rejects.toThrow(message);
  });
});

/** Each means something to YAML or to interpolation. */
const PASSWORDS = [
  '*hunter2',
  '!hunter2',
  '|hunter2',
  '"a"hunter2',
  'a$hunter2',
  'a$HUNTER',
  `\${hunter2`,
  `\${A?$PASSWORD}`,
];

it.each<Texts | string>([
  ...['tty', 'cpus', 'mem_limit', 'cgroup', 'extends', 'stop_grace_period'].map((key) =>
    web(`${key}: $PASSWORD`),
  ),
  ...['ports', 'networks', 'secrets', 'depends_on', 'extra_hosts'].map((key) => web(`${key}: [$PASSWORD]`)),
  ...PASSWORDS.map((value) => web('environment:', `  A: ${value}`)),
  web(`command: a "$PASSWORD`),
  web('environment: ["A =hunter2"]'),
  web('PASSWORD=hunter2: a'),
  withEnv('A="hunter2'),
  withEnv('A hunter2'),
  withEnv('A=a$hunter2'),
])('no error or warning shows a secret: %j', async (files) => {
  const said = await load(files, { env: { PASSWORD: 'hunter2' } }).then(
    ({ warnings }) => warnings.join(),
    String,
  );
  expect(said).toMatch(/:\d+: /);
  expect(said).not.toMatch(/hunter/i);
});

it.each<[string, string | RegExp, () => Texts | string]>([
  ['a large file', 'larger than the limit of 4 MiB', () => '#'.repeat(2 ** 22 + 1)],
  [
    'aliases that double',
    'limit of 1,000,000 values',
    () => `x-0: &a0 a\n${lines(60, (n) => `x-${n + 1}: &a${n + 1} [*a${n}, *a${n}]`)}`,
  ],
  [
    'aliases of a long text',
    'limit of 64 MiB',
    () => `x-a: &a ${'a'.repeat(1e5)}\nx-b: [${'*a, '.repeat(1000)}]`,
  ],
  ['variables that double', 'limit of 64 MiB', () => withEnv(`A=a\n${lines(60, () => 'A=$A$A')}`)],
  ['a dense file', 'limit of 400,000 words and signs', () => '['.repeat(4e6)],
  ['nested lists', 'limit of 100 levels', () => `x-a: ${'['.repeat(200)}${']'.repeat(200)}`],
  ['lists that overflow a stack', /nested/, () => `x-a: ${'['.repeat(10_000)}${']'.repeat(10_000)}`],
  ['block lists that overflow a stack', /nested/, () => `x-a:\n ${'- '.repeat(10_000)}a\nx-b: a`],
  ['nested defaults', 'limit of 100 levels', () => web(`user: ${`\${A:-`.repeat(5000)}${'}'.repeat(5000)}`)],
  [
    'a chain of extends',
    'limit of 100 levels',
    () => `services:\n${lines(200, (n) => `  s${n}: {extends: s${n + 1}}`)}`,
  ],
  [
    'includes that double',
    'limit of 10,000 files',
    () => ({
      ...Object.fromEntries(
        Array.from({ length: 40 }, (_item, n) => [`f${n}`, `include: [f${n + 1}, f${n + 1}]`]),
      ),
      'compose.yaml': 'include: [f0]',
      f40: '',
    }),
  ],
])('a limit stops %s', async (_title, message, files) => {
  await expect(load(files())).rejects.toThrow(message);
});

it('no limit stops 1,000 services that share an anchor and start in a chain', async () => {
  const services = lines(1000, (n) => `  s${n + 1}: {<<: *all, depends_on: [s${n}]}`);
  const { project } = await load(`services:\n  s0: &all {image: a, environment: {A: b}}\n${services}`);
  expect(Object.keys(project.services)).toHaveLength(1001);
});
