// The pages for users hold together: links lead somewhere, the index names every page, and the messages that
// docs/troubleshooting.md explains are those of the source.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { readSources, ROOT } from '../rules/sources.ts';

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');
const pages = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => `docs/${name}`);
const README = 'README.md';
/** The manual without the pages for contributors. */
const usersPages = pages.filter((page) => dirname(page) === 'docs');
/** A manual grows with each feature unless a limit makes its writer cut. Words count as for `wc -w`. */
const MAX_USERS_WORDS = 55_000;
const SOURCE_PATH =
  /`((?:bench|cli|daemon|deploy|manager|proto|shared|test|ui|worker)\/[a-z\d_/.-]+\.[a-z]+)`/g;

/** The anchors of a page's headings, as GitHub makes them. */
function anchors(text: string): readonly string[] {
  return [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\w\- ]/g, '')
      .replaceAll(' ', '-'),
  );
}

function brokenLinks(page: string, text: string): readonly string[] {
  const links = [...text.matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g)];
  return links
    .filter(([, file = '', anchor]) => {
      const target = file === '' ? page : join(dirname(page), file);
      return (
        !existsSync(join(ROOT, target)) || (anchor !== undefined && !anchors(read(target)).includes(anchor))
      );
    })
    .map(([link]) => `${page}: ${link}`);
}

/** Files of the source that a text names in back quotes, and that do not exist. */
function missingPaths(text: string): readonly string[] {
  return [...text.matchAll(SOURCE_PATH)]
    .map(([, path = '']) => path)
    .filter((path) => !existsSync(join(ROOT, path)));
}

/** Words between the variable parts of the messages in the first column. */
function messages(text: string): readonly string[] {
  return [...text.matchAll(/^\| `([^`]+)`/gm)].flatMap(([, message = '']) =>
    message
      .split('…')
      .map((part) => part.trim())
      .filter((part) => part.length > 3),
  );
}

/** The releases that a page names outside its examples. A file's name, such as `skein_1.3.0_amd64.deb`, names none. */
function namedReleases(text: string): readonly string[] {
  const releases = new Set(read('CHANGELOG.md').match(/(?<=^## )\d\S+/gm));
  const prose = text.replace(/^ *```[\s\S]*?^ *```/gm, '');
  const versions = prose.match(/(?<![\w.-])\d+(?:\.\d+)+/g) ?? [];
  return versions.filter((version) => releases.has(version));
}

it('links lead somewhere', () => {
  const all = [README, 'ARCHITECTURE.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', ...pages];
  expect(all.flatMap((page) => brokenLinks(page, read(page)))).toEqual([]);
  expect(brokenLinks(README, '[a](docs/gone.md) [b](#nowhere)')).toHaveLength(2);
});

it('paths of the source exist', () => {
  const all = [README, 'ARCHITECTURE.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', ...pages];
  expect(all.flatMap((page) => missingPaths(read(page)).map((path) => `${page}: ${path}`))).toEqual([]);
  expect(missingPaths('`cli/gone.ts`, `cli/NOUN/VERB.ts`, `cli/main.ts`')).toEqual(['cli/gone.ts']);
});

it('a design page has fewer than 150 lines', () => {
  const design = pages.filter((page) => dirname(page) === 'docs/design');
  expect(design.filter((page) => read(page).trimEnd().split('\n').length >= 150)).toEqual([]);
});

it('the index names every page', () => {
  const index = 'docs/README.md';
  const text = read(index);
  expect(pages.filter((page) => page !== index && !text.includes(`(${relative('docs', page)})`))).toEqual([]);
});

it('only the upgrade notes name releases', () => {
  const others = usersPages.filter((page) => page !== 'docs/upgrade-notes.md');
  const named = others.flatMap((page) => namedReleases(read(page)).map((release) => `${page}: ${release}`));
  expect(named).toEqual([]);
  const example =
    'Needs 1.2.0. Get `skein_1.1.0_amd64.deb` from 10.1.1.0.\n```\nh1  1.0.0\n```\nFrom 0.1.0 on';
  expect(namedReleases(example)).toEqual(['1.2.0', '0.1.0']);
});

it("the users' pages have under 55,000 words", () => {
  const words = usersPages.flatMap((page) => read(page).match(/\S+/g) ?? []);
  expect(words.length).toBeLessThan(MAX_USERS_WORDS);
});

it('explained messages are in the source', () => {
  const sources = readSources().filter(({ path }) => !path.startsWith('test/') && !path.endsWith('.test.ts'));
  // A long message is written in pieces.
  const text = sources.map((source) => source.text.replace(/['`] \+\s+['`]/g, '')).join('\n');
  const explained = messages(read('docs/troubleshooting.md'));
  expect(explained.length).toBeGreaterThan(25);
  expect(explained.filter((part) => !text.includes(part))).toEqual([]);
});
