// docs/labels-and-calls.md lists exactly the labels and calls that the source has.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isProduct, readSources, ROOT } from '../rules/sources.ts';

const page = readFileSync(join(ROOT, 'docs/labels-and-calls.md'), 'utf8');
const source = readSources()
  .filter(isProduct)
  .map(({ text }) => text)
  .join('\n');

const sorted = (names: readonly string[]) => [...new Set(names)].sort();
const listed = (form: RegExp) => sorted(page.match(form) ?? []);

/** A literal that ends with a dot is the prefix of several labels. */
function labelsIn(text: string): readonly string[] {
  const literals = text.match(/(?<=')skein\.[a-z.-]+(?=')/g) ?? [];
  return sorted(literals.map((label) => label.replace(/\.$/, '.NAME')));
}

function callsIn(text: string): readonly string[] {
  const routes = text.matchAll(/(?:app\.(\w+)\(|upgrades\.add\(\s*'(\w+)',)\s*'(\/skein\/[^']+)'/g);
  return sorted(
    [...routes].map(
      ([, plain, upgraded = '', path = '']) =>
        `${plain?.toUpperCase() ?? upgraded} ${path.replace(/:(\w+)/g, '{$1}')}`,
    ),
  );
}

it('the page lists the labels of the source', () => {
  expect(listed(/(?<=`)skein\.[\w.-]+(?=`)/g)).toEqual(labelsIn(source));
  expect(labelsIn("labels['skein.new'], 'skein.all.'")).toEqual(['skein.all.NAME', 'skein.new']);
});

it('the page lists the calls of the source', () => {
  expect(listed(/[A-Z]+ \/skein\/[^`]+/g)).toEqual(callsIn(source));
  expect(callsIn("app.put(\n'/skein/new/:id', serve)")).toEqual(['PUT /skein/new/{id}']);
});
