import { expect, it } from 'vitest';
import type { Finding } from '../../../shared/doctor/finding.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { stackClaim } from '../../../shared/model/operation.ts';
import { service, serviceSpec } from '../../../test/support/objects.ts';
import { sightingsOf } from './sightings.ts';

const DEPLOYED_AT = 1_000_000;
const DEPLOY = {
  kind: 'rollout',
  rollout: { phase: 'watching' },
  state: 'running',
  claims: [stackClaim('shop')],
  meta: { createdAt: DEPLOYED_AT },
};
const FAULT: Finding = {
  kind: 'service-fault',
  severity: 'warning',
  check: 'services',
  node: '',
  subject: { kind: 'service', name: 'web' },
  problem: 'bad',
  command: 'mend',
};
const SITE: Finding = {
  ...FAULT,
  kind: 'site-down',
  check: 'sites',
  subject: { kind: 'domain', name: 'shop.test' },
  site: { service: 'web', domains: ['shop.test'] },
};

it.each([
  ['excuses a site that it has just created', 1, 2, true],
  ['excuses no such site after five minutes', 1, 6, false],
  ['excuses no site that was there before', -1, 2, false],
])('a deploy %s', (_what, afterMs, minutes, isExcused) => {
  const web = {
    ...service({ id: 'web', spec: serviceSpec({ name: 'web', labels: { [STACK_LABEL]: 'shop' } }) }),
    meta: { version: 1, createdAt: DEPLOYED_AT + afterMs, updatedAt: 0 },
  };
  const view = Object({ all: (kind: string) => (kind === 'operation' ? [DEPLOY] : []), byName: () => [web] });
  const sightings = sightingsOf([SITE, FAULT], { view, copies: [], now: DEPLOYED_AT + minutes * 60_000 });
  expect(sightings.map((one) => one.isExcused)).toEqual([isExcused, true]);
});
