import { expect, it } from 'vitest';
import { adviceAfter } from './advice.ts';

it.each([
  [false, undefined, /^Mend it and deploy again, or go back with `skein stack rollback s`/],
  [true, undefined, /stopped no task. To wait longer, deploy the same files again/],
  [true, 3, /To wait longer, run `skein stack rollback --to 3 s`/],
])('the first advice if late is %s, on the way to release %s', (isLate, rollbackTo, first) => {
  expect(adviceAfter({ stack: 's', isLate, isUndone: false, rollbackTo, canGoBack: true })[0]).toMatch(first);
});

it('after a failed first release, the advice needs no earlier one and no service', () => {
  const setback = { stack: 's', isLate: false, isUndone: true, rollbackTo: undefined, canGoBack: false };
  const [advice] = adviceAfter({ ...setback, isFirst: true });
  expect(advice).toMatch(/^Its services were removed again\. `skein stack logs s`.*`skein stack rm s`\.$/);
});
