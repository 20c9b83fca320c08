// The design page shows the table of changes that the code has.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { HOME_CHANGES } from '../../manager/data/homes/events.ts';
import { ROOT } from '../rules/sources.ts';

it('docs/design/volumes.md has every change of a home, in its order', () => {
  const rows = HOME_CHANGES.map(({ event, from, to, scenario }) => {
    const before = from.length === 4 ? 'any' : from.join(', ');
    return `| \`${event}\` | ${before} | ${to} | ${scenario} |`;
  });
  const page = readFileSync(join(ROOT, 'docs/design/volumes.md'), 'utf8');
  const [, table = ''] = /\| event \| from \| to \| scenario \|\n.*\n((?:\|.*\n)+)/.exec(page) ?? [];
  expect(table.trimEnd().split('\n')).toEqual(rows);
});
