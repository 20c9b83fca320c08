// Compose files with Traefik's labels. What the plan prints goes back into a file, and through the reader of labels.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { readDomains } from '../../../shared/api/domain_label.ts';
import { readRules } from '../../../shared/api/domain_rule_labels.ts';
import { makePlan } from '../plan/plan.ts';
import { deployed, EMPTY, wantedOf } from '../test/project_bed.ts';
import { traefikAdvice, traefikLines } from './advice.ts';
import { domainsOfRule } from './router_rule.ts';

/** Each line is a label without `traefik.http.`. */
function labelled(text: string) {
  const lines = text.trim().split('\n');
  return { labels: lines.map((line) => `traefik.http.${line.trim()}`) };
}

async function printed(services: Readonly<Record<string, object>>): Promise<readonly string[]> {
  const plan = makePlan(await wantedOf(services), EMPTY, { prune: false });
  return traefikLines('s', traefikAdvice(plan, false), Number.POSITIVE_INFINITY).slice(1);
}

const SHOP = labelled(`
  routers.plain.rule=Host(\`www.shop.test\`) || Host(\`shop.test\`)
  routers.plain.entrypoints=web
  routers.plain.middlewares=secure
  routers.shop.rule=Host(\`www.shop.test\`) || Host(\`shop.test\`)
  routers.shop.entryPoints=websecure
  routers.shop.tls.certresolver=le
  routers.shop.middlewares=apex,guards@docker,hard,compress,crowdsec@file
  services.shop.loadbalancer.server.port=8080
  services.shop.loadBalancer.sticky.cookie.name=lb
  services.shop.loadbalancer.healthcheck.path=/up
  middlewares.apex.redirectregex.regex=^https?://www\\.(.+)
  middlewares.apex.redirectregex.replacement=https://$\${1}
  middlewares.guards.chain.middlewares=office,staff
  middlewares.office.ipwhitelist.sourcerange=192.0.2.0/24, 198.51.100.7
  middlewares.staff.basicauth.users=anna:$$apr1$$H6uskkkW$$IgXLP6ewTrSuBkTrqE8wj/
  middlewares.hard.headers.stsSeconds=31536000
  middlewares.hard.headers.stsIncludeSubdomains=true
  middlewares.hard.headers.frameDeny=true
  middlewares.hard.headers.customResponseHeaders.X-Price=5 $$ "net"
  middlewares.hard.headers.customResponseHeaders.Server=
  middlewares.hard.headers.customRequestHeaders.X-Key=hunter2
`);
const TRAEFIK = labelled(`
  routers.board.rule=Host(\`traefik.test\`)
  routers.board.service=api@internal
  middlewares.secure.redirectscheme.scheme=https
  middlewares.compress.compress=true
`);

it('prints the labels for a site, names the rest, and shows no hash or key', async () => {
  expect(await printed({ web: SHOP, traefik: { deploy: TRAEFIK } })).toEqual([
    '  web:',
    '    skein.domain: "shop.test:8080"',
    '    skein.domain.redirect-from: "www.shop.test"',
    '    skein.domain.header.X-Frame-Options: "DENY"',
    '    skein.domain.header.Strict-Transport-Security: "max-age=31536000; includeSubDomains"',
    '    skein.domain.header.X-Price: "5 $$ \\"net\\""',
    '    skein.domain.header.Server: ""',
    '    skein.domain.allow: "192.0.2.0/24, 198.51.100.7"',
    '    skein.domain.login: "web_users"',
    '    skein.domain.sticky: "true"',
    '    * add the secret web_users to the file, with a line USER:PASSWORD for each user. It takes no hashes',
    '    ! no counterpart: traefik.http.middlewares.hard.headers.customRequestHeaders.X-Key',
    '    ! no counterpart: traefik.http.middlewares.compress.compress',
    '    ! no counterpart: the middleware crowdsec@file, which this file does not define',
    '    ! no counterpart: traefik.http.services.shop.loadbalancer.healthcheck.path',
  ]);
});

it('prints labels that a compose file and the reader of rules take', async () => {
  const lines = await printed({ web: SHOP, traefik: TRAEFIK });
  const labels = parse(lines.filter((line) => line.startsWith('    skein.')).join('\n'));
  const wanted = await wantedOf(
    { web: { deploy: { labels } } },
    { files: { users: 'anna:secret\n' }, top: { secrets: { web_users: { file: 'users' } } } },
  );
  const { rules, problems } = readRules(wanted.services[0]?.Labels ?? {});
  expect([...wanted.problems, ...problems]).toEqual([]);
  expect(rules).toMatchObject({
    redirectFrom: ['www.shop.test'],
    login: expect.stringContaining('web_users'),
    allowed: ['192.0.2.0/24', '198.51.100.7/32'],
    isSticky: true,
    headers: expect.arrayContaining([{ name: 'X-Price', value: '5 $ "net"' }]),
  });
});

it.each([
  [
    'a stripped prefix and gRPC',
    `routers.a.rule=Host(\`a.test\`) && PathPrefix(\`/api/\`)
     routers.a.middlewares=s
     middlewares.s.stripprefix.prefixes=/api
     services.a.loadbalancer.server.scheme=h2c`,
    ['skein.domain: "a.test/api"', 'skein.domain.strip-prefix: "true"', 'skein.domain.protocol: "grpc"'],
  ],
  [
    'a site by plain HTTP, with TLS behind it',
    `routers.a.rule=Host(\`a.test\`)
     routers.a.entrypoints=web
     services.a.loadbalancer.server.scheme=https
     services.a.loadbalancer.server.port=8443`,
    ['skein.domain: "a.test:8443"', 'skein.domain.plain-http: "true"', 'skein.domain.protocol: "https"'],
  ],
  [
    'a prefix that is not the path of the domain',
    `routers.a.rule=Host(\`a.test\`)
     routers.a.middlewares=s
     middlewares.s.stripprefix.prefixes=/old`,
    ['skein.domain: "a.test"', '! no counterpart: traefik.http.middlewares.s.stripprefix.prefixes'],
  ],
  [
    'a guard on one of two routers',
    `routers.a.rule=Host(\`a.test\`)
     routers.b.rule=Host(\`a.test\`) && PathPrefix(\`/admin\`)
     routers.b.middlewares=o
     middlewares.o.ipallowlist.sourcerange=10.0.0.0/8`,
    [
      'skein.domain: "a.test, a.test/admin"',
      'skein.domain.allow: "10.0.0.0/8"',
      '* skein.domain.allow would hold for all its domains, but its routers differ in this',
    ],
  ],
  [
    'a redirect that loses the path, and a chain in a circle',
    `routers.a.rule=Host(\`a.test\`)
     routers.a.middlewares=r,c
     middlewares.r.redirectregex.regex=.*
     middlewares.r.redirectregex.replacement=https://b.test/
     middlewares.c.chain.middlewares=c`,
    [
      'skein.domain: "a.test"',
      '! no counterpart: traefik.http.middlewares.r.redirectregex.regex',
      '! no counterpart: traefik.http.middlewares.r.redirectregex.replacement',
    ],
  ],
  [
    'a rule with a header',
    'routers.a.rule=Host(`a.test`) && Header(`X-Key`, `hunter2`)',
    ['! no counterpart: traefik.http.routers.a.rule'],
  ],
])('translates %s', async (_, text, lines) => {
  expect((await printed({ web: labelled(text) })).slice(1).map((line) => line.trim())).toEqual(lines);
});

it('is silent while the labels stay the same, except in a dry run', async () => {
  const cluster = deployed(await wantedOf({ web: SHOP }));
  const adviceFor = async (web: object, isDryRun = false) =>
    traefikAdvice(makePlan(await wantedOf({ web }, { cluster }), cluster, { prune: false }), isDryRun);
  expect(await adviceFor(SHOP)).toEqual([]);
  expect(await adviceFor({ ...SHOP, image: 'a:2', command: 'new' })).toEqual([]);
  expect(await adviceFor(SHOP, true)).toHaveLength(1);
  expect(await adviceFor(labelled('routers.a.rule=Host(`b.test`)'))).toHaveLength(1);
  expect(await adviceFor({ labels: [...SHOP.labels, 'traefik.enable=false'] }, true)).toEqual([]);
});

it.each([
  ['(Host(`a.test`) || Host("B.test")) && PathPrefix(`/x`)', ['a.test/x', 'b.test/x']],
  ['Host(`a.test`,`b.test`) || Host(`c.test`) && PathPrefix(`/`)', ['a.test', 'b.test', 'c.test']],
  ['PathPrefix(`/x`)', undefined],
  ['Host(`a.test`) && !PathPrefix(`/x`)', undefined],
  ['Host(`a.test`) && Host(`b.test`)', undefined],
  ['Host(`a.test`) Host(`b.test`)', undefined],
  ['Host(`a.test,b.test`)', undefined],
  ['('.repeat(3_000), undefined],
])('reads the rule %#', (rule, names) => {
  expect(domainsOfRule(rule)?.map(({ host, path }) => host + path)).toEqual(names);
});

it('makes only valid domains of any rule', async () => {
  const word = fc.constantFrom(
    'Host(`a.test`)',
    'PathPrefix(`/p`)',
    'Host(`',
    '`)',
    '&&',
    '||',
    '(',
    ')',
    ',',
  );
  const rules = fc.array(fc.oneof({ arbitrary: word, weight: 8 }, fc.string()), { maxLength: 7 });
  const isValid = (words: readonly string[]) =>
    (domainsOfRule(words.join('')) ?? []).every(
      ({ host, path }) => readDomains(host + path).domains.length === 1,
    );
  await fc.assert(fc.property(rules, isValid), { seed: 71, numRuns: 2_000 });
});
