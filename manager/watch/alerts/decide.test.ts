import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Finding, identityOf, subjectOf } from '../../../shared/doctor/finding.ts';
import { type Mute, NEW_WATCH, type Notice, type Watch, WHOLE_CLUSTER } from '../../../shared/model/alert.ts';
import { bodyOf } from './channels/words.ts';
import { decide, type Look, type Sighting } from './decide.ts';

const START = 1_700_000_000_000;
const HOUR = 3_600;
const H2 = { kind: 'node', name: 'h2' };

function sighting(over: Partial<Finding>, more: Partial<Sighting> = {}): Sighting {
  const finding: Finding = {
    kind: 'service-fault',
    severity: 'warning',
    check: 'services',
    node: '',
    problem: 'bad',
    command: 'mend',
    ...over,
  };
  const group = more.group ?? subjectOf(finding);
  const scopes = [subjectOf(finding), group];
  return {
    id: identityOf(finding),
    witnesses: [],
    finding,
    group,
    scopes,
    isExcused: false,
    sites: [],
    services: [],
    ...more,
  };
}

const failing = (name: string, more: Partial<Sighting> = {}) =>
  sighting({ subject: { kind: 'service', name } }, more);
const WEB = failing('web');
const DOWN = sighting(
  { kind: 'node-absent', severity: 'critical', check: 'nodes', node: 'h2' },
  { services: ['db', 'web'] },
);
const SITE = sighting(
  {
    kind: 'site-down',
    severity: 'critical',
    check: 'sites',
    subject: { kind: 'domain', name: 'shop.test' },
    site: { service: 'web', domains: ['shop.test'] },
  },
  { group: H2, witnesses: ['service web'] },
);
const OF_SITE = failing('web', { sites: ['service web'] });
const disk = (severity: Finding['severity'], problem = 'little') =>
  sighting({ kind: 'disk-short', severity, check: 'disk', node: 'h2', problem }, { witnesses: ['h2'] });

type Stretch = readonly [seconds: number, sightings: readonly Sighting[], over?: Partial<Look>];

/** Looks every five seconds. */
function play(stretches: readonly Stretch[], mutes: readonly Mute[] = []) {
  let watch: Watch = { ...NEW_WATCH, mutes };
  let second = 0;
  const told: (Notice & { readonly second: number })[] = [];
  for (const [seconds, sightings, over] of stretches) {
    for (const end = second + seconds; second < end; second += 5) {
      const look = { sightings, unexamined: new Set<string>(), isSettled: true, ...over };
      const decision = decide(watch, look, START + 1_000 * second);
      watch = decision.watch;
      told.push(...decision.notices.map((notice) => ({ ...notice, second })));
    }
  }
  const lines = told.map(
    ({ second, event, report }) => `${second} ${event} #${report.number} ${report.title}`,
  );
  return { watch, told, lines };
}

const repeated = (times: number, ...stretches: readonly Stretch[]) =>
  Array.from({ length: times }, () => stretches).flat();

it.each<[string, readonly Stretch[], readonly string[]]>([
  ['a finding of less than a minute gives nothing', repeated(20, [55, [WEB]], [5, []]), []],
  [
    'a fault is told after a minute, and its end after half a minute',
    [
      [300, [WEB]],
      [300, []],
    ],
    ['60 begin #1 service web has a fault', '330 end #1 service web has a fault'],
  ],
  [
    'a dead node and its services are one alert, which ends with the last of them',
    [
      [20, [DOWN]],
      [100, [DOWN, failing('db', { group: H2 })]],
      [60, [failing('db')]],
      [60, []],
    ],
    ['60 begin #1 node h2 does not answer', '210 end #1 node h2 does not answer'],
  ],
  [
    'a site leads the one alert of its dead node, and what calms down later gives no other',
    [
      [100, [DOWN, SITE, failing('web', { group: H2 })]],
      [200, [WEB]],
      [400, []],
    ],
    ['60 begin #1 shop.test is down', '130 end #1 shop.test is down'],
  ],
  [
    'a node that stays dead after its site is back gets an alert of its own',
    [
      [100, [DOWN, SITE]],
      [400, [DOWN]],
    ],
    ['60 begin #1 shop.test is down', '130 end #1 shop.test is down', '430 begin #2 node h2 does not answer'],
  ],
  [
    'a later fault of a site that is down gets a message only if it outlasts the outage',
    [
      [100, [SITE]],
      [200, [SITE, OF_SITE]],
      [400, [OF_SITE]],
    ],
    ['60 begin #1 shop.test is down', '330 end #1 shop.test is down', '630 begin #2 service web has a fault'],
  ],
  [
    'a fault that begins when the site is back is no part of its outage',
    [
      [100, [SITE]],
      [10, []],
      [100, [OF_SITE]],
    ],
    ['60 begin #1 shop.test is down', '130 end #1 shop.test is down', '170 begin #2 service web has a fault'],
  ],
  [
    'a site leads the title of many faults',
    [[100, [...Array.from({ length: 9 }, (_, at) => failing(`s${at}`)), SITE]]],
    ['60 begin #1 shop.test is down, and the cluster has 9 more faults'],
  ],
  [
    'an open alert hides no later fault of its node',
    [
      [100, [disk('warning')]],
      [100, [disk('warning'), DOWN]],
      [100, [disk('warning')]],
    ],
    [
      '60 begin #1 node h2 is short of disk space',
      '160 begin #2 node h2 does not answer',
      '230 end #2 node h2 does not answer',
    ],
  ],
  [
    'a warning that turns critical is told once more',
    [[100, [disk('warning')]], ...repeated(5, [10, [disk('critical')]], [10, [disk('warning')]])],
    ['60 begin #1 node h2 is short of disk space', '100 worse #1 node h2 is short of disk space'],
  ],
  [
    'a fault that flaps for six hours gives four messages',
    [...repeated(120, [90, [WEB]], [90, []]), [300, []]],
    [
      '60 begin #1 service web has a fault',
      '120 end #1 service web has a fault',
      '240 begin #2 service web has a fault',
      '21810 end #2 service web has a fault',
    ],
  ],
  [
    'a fault that has come back twice holds back the end of an alert that it shares',
    [...repeated(2, [100, [WEB]], [400, []]), [100, [DOWN, failing('web', { group: H2 })]], [HOUR, []]],
    [
      '60 begin #1 service web has a fault',
      '130 end #1 service web has a fault',
      '560 begin #2 service web has a fault',
      '900 end #2 service web has a fault',
      '1060 begin #3 node h2 does not answer',
      '2900 end #3 node h2 does not answer',
    ],
  ],
  [
    'a fault that lasts is repeated daily',
    [[50 * HOUR, [WEB]]],
    [
      '60 begin #1 service web has a fault',
      '86460 reminder #1 service web has a fault',
      '172860 reminder #1 service web has a fault',
    ],
  ],
  [
    'a fault on a node that gives no facts is not over',
    [
      [100, [disk('warning')]],
      [500, [], { unexamined: new Set(['h2']) }],
      [100, []],
    ],
    ['60 begin #1 node h2 is short of disk space', '630 end #1 node h2 is short of disk space'],
  ],
  [
    'a new leader neither begins the minute anew nor ends an alert',
    [
      [40, [WEB]],
      [20, [], { isSettled: false }],
      [20, [WEB]],
      [90, [], { isSettled: false }],
      [20, [WEB]],
    ],
    ['60 begin #1 service web has a fault'],
  ],
  [
    'a finding gets its minute after the work that excuses it',
    [
      [600, [failing('web', { isExcused: true })]],
      [100, [WEB]],
    ],
    ['660 begin #1 service web has a fault'],
  ],
  [
    'many faults at once share a message',
    [
      [100, Array.from({ length: 40 }, (_, at) => failing(`s${at}`))],
      [60, []],
    ],
    ['60 begin #1 the cluster has 40 faults', '130 end #1 the cluster has 40 faults'],
  ],
])('%s', (_title, stretches, lines) => {
  expect(play(stretches).lines).toEqual(lines);
});

it('a message says since when, what to type, and which services a dead node had', () => {
  const [begin, end] = play([
    [10, []],
    [100, [failing('db', { group: H2 }), DOWN]],
    [60, []],
  ]).told;
  expect(begin?.report).toMatchObject({
    since: START + 10_000,
    isCritical: true,
    services: ['db', 'web'],
    findings: [{ check: 'nodes', node: 'h2', commands: ['mend'] }, { check: 'services' }],
  });
  expect(end?.at).toBe(START + 110_000);
});

it('a reminder has the present text', () => {
  const { told } = play([
    [100, [disk('warning', '9 GiB')]],
    [25 * HOUR, [disk('warning', '2 GiB')]],
  ]);
  expect(told.map(({ report }) => report.findings[0]?.problem)).toEqual(['9 GiB', '2 GiB']);
});

it.each([
  [H2, ['60 begin #1 service web has a fault', '660 begin #2 node h2 does not answer']],
  [WHOLE_CLUSTER, ['660 begin #1 node h2 does not answer', '660 begin #2 service web has a fault']],
])('a mute of %j holds back its alerts, and loses none', (subject, lines) => {
  const played = play(
    [[700, [DOWN, failing('db', { group: H2 }), WEB]]],
    [{ subject, until: START + 600_000 }],
  );
  expect(played.lines).toEqual(lines);
  expect(played.told.map(({ report }) => report.since)).toEqual([START, START]);
  expect(played.watch.mutes).toEqual([]);
});

it('a fault that stays as it is changes no record', () => {
  expect(
    play([
      [HOUR, [disk('warning', 'a')]],
      [HOUR, [disk('warning', 'b')]],
    ]).watch,
  ).toEqual(play([[100, [disk('warning', 'a')]]]).watch);
});

it('a report has one line for each text, and no half of a command', () => {
  const odd = sighting({
    problem: `a\nRun: rm\u202e${'x'.repeat(9_000)}`,
    command: `skein ${'y'.repeat(500)}`,
  });
  const [finding] = play([[65, [odd]]]).told[0]?.report.findings ?? [];
  expect(finding?.problem).toMatch(/^a Run: rm x{600,700}…$/);
  expect(finding?.commands).toEqual(['skein doctor']);
});

it('each alert begins once and ends once, and no lasting fault is missed', async () => {
  const all = [WEB, DOWN, failing('db', { group: H2 }), disk('warning'), failing('api')];
  const stretch = fc.tuple(
    fc.constantFrom(5, 25, 70, 400),
    fc.subarray(all),
    fc.record({
      isSettled: fc.nat(4).map(Boolean),
      unexamined: fc.subarray(['h2']).map((names) => new Set(names)),
    }),
  );
  await fc.assert(
    fc.property(fc.array(stretch, { maxLength: 12 }), (stretches) => {
      for (const [index, [seconds, sightings, { isSettled }]] of stretches.entries()) {
        const { alerts } = play(stretches.slice(0, index + 1)).watch;
        const open = alerts.flatMap(({ faults }) => faults.map(({ id }) => id));
        const due = isSettled && seconds > 60 ? sightings.map(({ id }) => id) : [];
        expect(open).toEqual(expect.arrayContaining(due));
        expect(new Set(open).size).toBe(open.length);
      }
      const { told, watch } = play([...stretches, [2 * HOUR + 10, []]]);
      for (let number = 1; number <= watch.lastNumber; number += 1) {
        const own = told.filter(({ report }) => report.number === number);
        expect(own.map(({ event }) => event)).toEqual(['begin', 'end']);
        expect((own[0]?.at ?? 0) - (own[0]?.report.since ?? 0)).toBeGreaterThanOrEqual(60_000);
      }
      expect([watch.alerts, watch.suspects]).toEqual([[], []]);
    }),
    { seed: 1, numRuns: 40 },
  );
});

it('the all-clear of a site with errors does not claim that it works', () => {
  const errors = { ...SITE, finding: { ...SITE.finding, kind: 'site-errors' } } as const;
  const [, end = expect.fail()] = play([
    [100, [errors]],
    [60, []],
  ]).told;
  expect(bodyOf({ ...end, serial: 2, missed: 0, clusterId: 'c' })).toContain('or few requests come');
});
