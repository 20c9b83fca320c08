// Random parts of compose files and env files.
import * as fc from 'fast-check';

export const VARIABLES = { SET: 'a $b', EMPTY: '' };

const joined = (part: fc.Arbitrary<string>) =>
  fc.array(part, { maxLength: 5 }).map((parts) => parts.join(''));
const madeOf = (...parts: string[]) => joined(fc.constantFrom(...parts));
const some = <T>(...items: T[]) => fc.shuffledSubarray(items, { minLength: 1 });
/** At most one of each group, because one list does not name the same thing twice. */
const oneOfSome = (...groups: unknown[][]) =>
  some(...groups).chain((chosen) => fc.tuple(...chosen.map((group) => fc.constantFrom(...group))));
const name = fc.constantFrom('SET', 'EMPTY', 'UNSET');

export function template(depth = 2): fc.Arbitrary<string> {
  const parts = [
    fc.constantFrom('a', ' ', '$$', '-', ':', '?', 'é', '$1', '$ ', `\${SET:?a}`, `\${EMPTY?a}`),
    name.map((variable) => `$${variable}`),
    name.map((variable) => `\${${variable}}`),
  ];
  if (depth > 0) {
    const operator = fc.constantFrom('-', ':-', '+', ':+');
    parts.push(fc.tuple(name, operator, template(depth - 1)).map((words) => `\${${words.join('')}}`));
  }
  return joined(fc.oneof(...parts));
}

const quotable = madeOf('a', ' ', '#', '\n', '\\n', '\\\\', '\\$', '\\"', "\\'", '\\q', '$SET', '$$', '=');

/** What follows a name in an env file. */
export const assignment = fc
  .tuple(
    fc.constantFrom('=', ' = ', ': '),
    fc.oneof(
      madeOf('a', ' ', '\t', '#', 'a"', "a'", '\\', '=', '$SET', '$$', `\${UNSET:-b}`),
      quotable.map((text) => `"${text}"`),
      quotable.map((text) => `'${text}'`),
    ),
    fc.constantFrom('', ' ', ' # note', '\n\n# note'),
  )
  .map((parts) => parts.join(''));

export const commandLine = madeOf(
  'a',
  '2',
  ' ',
  '\n',
  '\\ ',
  '\\n',
  '""',
  `"b 'c' \\" ;"`,
  `'d \\ "e"'`,
  '`f g`',
  '$$(h i)',
  ' && ',
  '>',
  '#',
);

const pairs = fc.oneof(
  some('A=1', 'B=2', 'SET', 'C='),
  fc.dictionary(fc.constantFrom('A', 'B', 'SET'), fc.constantFrom('x', 3, true, null)),
);

/** It may name the service `db`, the networks `a` and `b`, and the secret `key`. */
export const service = fc.record(
  {
    image: fc.constantFrom('one', 'two'),
    build: fc.constantFrom('./a', { target: 'b' }, { context: 'c', args: ['A=1'] }),
    command: fc.constantFrom('a b', ['c'], [], null),
    environment: pairs,
    labels: pairs,
    ports: oneOfSome(
      [80],
      ['81:80/udp'],
      ['127.0.0.1:81:80'],
      ['81:80', { target: 80, published: '81', mode: 'host' }],
    ),
    volumes: oneOfSome(['./a:/a', '/b:/a:ro'], ['/cache', { type: 'tmpfs', target: '/cache' }]),
    secrets: oneOfSome(['key', { source: 'key', uid: '1' }], [{ source: 'key', target: '/key' }]),
    networks: fc.constantFrom(
      ['a'],
      ['b', 'a'],
      { a: { aliases: ['x'] } },
      { a: { aliases: ['y'] }, b: null },
    ),
    depends_on: fc.constantFrom(['db'], {
      db: { condition: 'service_healthy', restart: true, required: false },
    }),
    dns: fc.constantFrom('10.0.0.1', ['10.0.0.2', '10.0.0.1']),
    cap_add: some('A', 'B'),
    extra_hosts: fc.constantFrom(['a=10.0.0.1'], { a: '10.0.0.2' }, { b: ['10.0.0.3'] }),
    healthcheck: fc.constantFrom({ test: 'a' }, { test: ['CMD', 'b'], retries: 1 }, { interval: '61s' }),
    logging: fc.constantFrom({ driver: 'a', options: { a: 1 } }, { driver: 'b' }, { options: { c: 2 } }),
    ulimits: fc.constantFrom({ nofile: 1 }, { nofile: { soft: 2, hard: 3 } }, { nproc: 4 }),
    deploy: fc.constantFrom({ replicas: 0 }, { labels: ['a=b'] }, { placement: { constraints: ['a==b'] } }),
    tty: fc.boolean(),
  },
  { requiredKeys: ['image'] },
);

export function fileOf(services: readonly object[]): string {
  return JSON.stringify({
    services: {
      db: { image: 'db' },
      ...Object.fromEntries(services.map((one, index) => [`s${index}`, one])),
    },
    networks: { a: null, b: null },
    secrets: { key: { external: true } },
  });
}
