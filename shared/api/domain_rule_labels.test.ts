import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { loginWarnings, readPage, readUsers } from './domain_rule_data.ts';
import { problemText, readRules } from './domain_rule_labels.ts';
import { shownRules } from './domain_rule_text.ts';
import { readFront } from './front_labels.ts';

const RUNS = { seed: 1, numRuns: 1_000 };

const read = (labels: Record<string, string>) => readRules({ 'skein.domain': 'a.test', ...labels });
const ofRules = (rules: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(rules).map(([name, value]) => [`skein.domain.${name}`, value]));
const bytes = (text: string) => new TextEncoder().encode(text);

it('reads every rule, and its own form unchanged', () => {
  const shown = {
    'redirect-from': 'www.a.test,xn--bcher-kva.test',
    login: 'users',
    allow: '192.0.2.7/32,2001:db8::/32',
    'strip-prefix': 'true',
    sticky: 'true',
    'plain-http': 'true',
    protocol: 'grpc',
    page: 'sorry',
    log: 'false',
    'header.Server': '',
    'header.X-Note': '%[src] "$x" \\ #',
  };
  const loose = { ...shown, 'redirect-from': 'WWW.a.test., Bücher.test', allow: '192.0.2.7, 2001:DB8::/32' };
  expect([loose, shown].map((one) => shownRules(read(ofRules(one)).rules))).toEqual([shown, shown]);
});

it("the service's own label wins over its container's, rule by rule", () => {
  const { rules } = readRules(ofRules({ login: 'new' }), {
    'skein.domain': 'a.test',
    ...ofRules({ login: 'old', sticky: 'true' }),
  });
  expect(shownRules(rules)).toEqual({ login: 'new', sticky: 'true' });
});

it.each([
  ['skein.login', 'skein.domain.login'],
  ['skein.allow', 'skein.domain.allow'],
  ['skein.domains.login', 'skein.domain.login'],
  ['skein.domain-login', 'skein.domain.login'],
  ['skein.domainlogin', 'skein.domain.login'],
  ['skein.domian.login', 'skein.domain.login'],
  ['skien.domain.allow', 'skein.domain.allow'],
  ['SKEIN_DOMAIN_LOGIN', 'skein.domain.login'],
  ['skein.domain.Login', 'skein.domain.login'],
  ['skein.domain.logn', 'skein.domain.login'],
  ['skein.domain.login ', 'skein.domain.login'],
  ['skein.domain.basic-auth', 'skein.domain.login'],
  ['skein.domain.whitelist', 'skein.domain.allow'],
  ['skein.domain.logs', 'skein.domain.log'],
  ['skein.domain.strip_prefix', 'skein.domain.strip-prefix'],
  ['skein.domain.headers.X-User', 'skein.domain.header.X-User'],
  ['skein.domain.header', 'skein.domain.header.NAME'],
  ['skein.domains', 'skein.domain'],
  ['skein.domian', 'skein.domain'],
])('takes %j for %s', (label, meant) => {
  const [problem] = read({ [label]: 'x' }).problems;
  expect(problem).toMatchObject({ label, text: expect.stringContaining(`Did you mean ${meant}?`) });
  expect(problem?.closes).toBe(/login|allow/.test(meant));
});

it.each(['mein.domain.name', 'skein.drain', 'skein.depends-on', 'com.example.domain.login', 'domain'])(
  'leaves the label %s alone',
  (label) => expect(read({ [label]: 'x' })).toMatchObject({ labels: {}, problems: [] }),
);

it.each([
  ['login', '', 'it is empty'],
  ['allow', ' , ', 'it is empty'],
  ['allow', '192.0.2.7/3', 'write 192.0.0.0/3, or the address alone'],
  ['allow', '192.0.2', 'is no address or range'],
  ['sticky', 'yes', 'write true or false'],
  ['protocol', 'h2c', 'write http, grpc or https'],
  ['redirect-from', 'b.test/old', 'whole hosts'],
  ['redirect-from', 'A.test', 'is a domain of this service too'],
  ['header.Content-Length', '1', 'would break answers'],
  ['header.transfer-encoding', '', 'would break answers'],
  ['header.X A', '1', 'letters, digits and hyphens'],
  ['header.X', 'a\r\nSet-Cookie: b', 'one line'],
  ['header.X', 'a'.repeat(10_000), 'let the application set the rest'],
  ['colour', 'red', 'comes one of redirect-from, login'],
])('refuses %s with mistake %#', (name, value, advice) => {
  expect(read(ofRules({ [name]: value })).problems.map(problemText)).toEqual([
    expect.stringContaining(advice),
  ]);
});

it('refuses a rule without a domain, and a redirect to a wildcard', () => {
  expect(readRules(ofRules({ sticky: 'true' })).problems[0]?.text).toContain('needs a domain');
  const wild = { 'skein.domain': '*.a.test', ...ofRules({ 'redirect-from': 'b.test' }) };
  expect(readRules(wild).problems[0]?.text).toContain('put a plain host first');
});

it('no slip of one key in a protecting label leaves a site open', async () => {
  const slip = fc.tuple(
    fc.constantFrom('skein.domain.login', 'skein.domain.allow'),
    fc.nat(17),
    fc.constantFrom('drop', 'add', 'replace', 'swap'),
    fc.constantFrom(...'abcdefghijklmnopqrstuvwxyzSDL.-_, '),
  );
  await fc.assert(
    fc.property(slip, ([label, at, kind, key]) => {
      const [head, here, rest] = [label.slice(0, at), label.charAt(at), label.slice(at + 1)];
      const tails = {
        drop: rest,
        add: key + here + rest,
        replace: key + rest,
        swap: rest.charAt(0) + here + rest.slice(1),
      };
      const { rules, problems } = read({ [head + tails[kind]]: '192.0.2.1' });
      expect(rules.login !== '' || rules.allowed.length > 0 || problems[0]?.closes).toBe(true);
    }),
    { ...RUNS, numRuns: 5_000 },
  );
});

it('any value of a protecting label protects, and each problem is one line', async () => {
  await fc.assert(
    fc.property(fc.constantFrom('login', 'allow'), fc.string({ unit: 'binary-ascii' }), (name, value) => {
      const { rules, problems } = read(ofRules({ [name]: value }));
      expect(rules.login !== '' || rules.allowed.length > 0 || problems[0]?.closes).toBe(true);
      expect(problems.map(problemText).join()).not.toMatch(/[\n\r\t]/);
    }),
    RUNS,
  );
});

it('reads users from a file of any system', () => {
  expect(readUsers(bytes('\uFEFFann:a:b\r\n\n# staff\nbö:$5 only')).content).toEqual([
    'ann:a:b',
    'bö:$5 only',
  ]);
});

it.each([
  ['UTF-16', Buffer.from('\uFEFFann:a\r\nbö:b\r\n', 'utf16le'), ['ann:a', 'bö:b']],
  ['carriage returns', bytes('ann:a\rbö:b\r'), ['ann:a', 'bö:b']],
  ['an indented comment', bytes('  # staff: all\nann:a'), ['ann:a']],
  ['a blank after the colon', bytes('ann: a b'), ['ann:a b', 'ann: a b']],
  ['blanks around the line', bytes(' ann :a\t'), ['ann:a', ' ann :a\t']],
])('reads users with %s', (_what, file, logins) => {
  expect(readUsers(file).content).toEqual(logins);
  expect(loginWarnings('staff', file)).toEqual([]);
});

it.each([
  ['ann:rqXexS6ZhobKA', 'htpasswd -d'],
  ['ann:$7$CU..../....salt$hunter2hunter2hunter2', 'a hash'],
  ['ann:{MD5}hunter2', 'a hash'],
  [`ann:realm:${'5f'.repeat(16)}`, 'a hash'],
  ['ann:"hunter2"', 'quotes'],
  ['"ann:hunter2"', 'quotes'],
  ['ann:hunter2 # sales', 'a comment'],
  ['ann:hunter2,bob:hunter3', 'several users'],
])('keeps the login %s, and warns of it', (line, doubt) => {
  expect(readUsers(bytes(line)).content).toEqual([line]);
  const warnings = loginWarnings('staff', bytes(`bob:fine\n${line}`));
  expect(warnings).toEqual([expect.stringMatching(`^in the login staff, line 2 .*${doubt}`)]);
  expect(warnings.join()).not.toContain('hunter2');
});

it('each login is a line of the file, with or without its blanks', async () => {
  const part = fc.stringMatching(/^[a-z ]*[a-z][a-z ]*$/);
  await fc.assert(
    fc.property(part, part, (name, password) => {
      const logins = readUsers(bytes(`${name}:${password}\n`)).content;
      expect(new Set(logins)).toEqual(new Set([`${name}:${password}`, `${name.trim()}:${password.trim()}`]));
    }),
    RUNS,
  );
});

it.each([
  ['ann:ok\nbob:$apr1$hunter2$x', 'line 2 has a hashed password'],
  ['bob:$2y$05$hunter2', 'with the password itself'],
  ['bob:{SHA}hunter2', 'with the password itself'],
  ['hunter2', 'write USER:PASSWORD'],
  ['bob:hunter2\0', 'a zero byte at line 1'],
  ['# hunter2', '1 to 1000 lines'],
])('refuses the users %j without quoting them', (text, advice) => {
  const { problem } = readUsers(bytes(text));
  expect(problem).toContain(advice);
  expect(problem).not.toContain('hunter2');
});

it('refuses a password in the label without quoting it, and a page that is no small text', () => {
  expect(
    read(ofRules({ login: 'bob:hunter2' }))
      .problems.map(problemText)
      .join(),
  ).toMatch(/^(?!.*hunter2).*secret/);
  expect(readPage(new Uint8Array([0xff])).problem).toContain('UTF-8');
  expect(readPage(bytes('a'.repeat(100_000))).problem).toContain('100000 bytes');
});

it('trusts nobody if a label of the front is wrong', () => {
  expect(readFront({ 'skein.trusted-proxies': '192.0.2.1,cdn' })).toMatchObject({
    front: { trusted: [] },
    problem: expect.stringContaining('"cdn"'),
  });
  expect(readFront({ 'skein.proxy-protocol': 'true' }).problem).toContain('needs --trusted-proxy');
});
