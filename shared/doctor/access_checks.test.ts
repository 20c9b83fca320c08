import { expect, it } from 'vitest';
import { grantOf } from '../../test/support/grant_of.ts';
import { checkGrants } from './access_checks.ts';
import { DAY_MS } from './finding.ts';

it.each([
  [0, 1_000, []],
  [90, 75, []],
  [90, 80, ['warning: Grant ci ends in 10 days. To renew it, remove it and add it again.']],
  [5, 1, []],
  [90, 93, ['note: Grant ci ended 3 days ago.']],
])('a grant for %d days, on day %d', (days, today, expected) => {
  const findings = [...checkGrants([grantOf('ci', { endsAt: days * DAY_MS })], today * DAY_MS)];
  expect(findings.map(({ severity, problem }) => `${severity}: ${problem}`)).toEqual(expected);
});
