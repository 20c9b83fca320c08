// The page for users and the page for contributors together list exactly the labels and calls that the source has.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isProduct, readSources, ROOT } from '../rules/sources.ts';

const pages = ['docs/labels-and-calls.md', 'docs/design/internal-labels-and-calls.md'].map((path) =>
  readFileSync(join(ROOT, path), 'utf8'),
);
const source = readSources()
  .filter(isProduct)
  .map(({ text }) => text)
  .join('\n');

const sorted = (names: readonly string[]) => [...new Set(names)].sort();
/** A name that stands on both pages comes twice. */
const listed = (form: RegExp) => pages.flatMap((page) => sorted(page.match(form) ?? [])).sort();

/** A literal that ends with a dot is the prefix of several labels. `skein.sources` is the name of a file. */
function labelsIn(text: string): readonly string[] {
  const literals = text.match(/(?<=')skein\.(?!sources')[a-z.-]+(?=')/g) ?? [];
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

it('each label of the source stands on one of the pages', () => {
  expect(listed(/(?<=`)skein\.[\w.-]+(?=`)/g)).toEqual(labelsIn(source));
  expect(labelsIn("labels['skein.new'], 'skein.all.'")).toEqual(['skein.all.NAME', 'skein.new']);
});

it('each call of the source stands on one of the pages', () => {
  expect(listed(/[A-Z]+ \/skein\/[^`]+/g)).toEqual(callsIn(source));
  expect(callsIn("app.put(\n'/skein/new/:id', serve)")).toEqual(['PUT /skein/new/{id}']);
});
