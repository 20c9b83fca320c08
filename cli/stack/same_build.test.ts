import { expect, it } from 'vitest';
import { compareBuild, type Recipe, recipeLabel, recipeOf } from './same_build.ts';

const FIRST = { node: 'h1', files: 'a', local: 'sha256:1', pulled: 'sha256:2' };
const recipe = (changes: Partial<typeof FIRST>, siblings = new Map<string, Recipe>()) => {
  const { node, files, local, pulled } = { ...FIRST, ...changes };
  const Images = [
    { ID: local, Digest: local, Pulled: false },
    { ID: pulled, Digest: pulled, Pulled: true },
  ];
  return recipeOf({ Digest: files, Images }, node, siblings);
};
const running = (of: Recipe) => ({ reference: 'web:1', recipe: recipeLabel('web:1', of) });

it.each([
  ['another manager', { node: 'h2' }, false, 'same'],
  ['other files', { node: 'h2', files: 'b' }, false, 'changed'],
  ['another base that no registry has', { node: 'h2', local: 'sha256:3' }, false, 'changed'],
  ['a base that was pulled again', { pulled: 'sha256:3' }, false, 'changed'],
  ["another manager's version of the base", { node: 'h2', pulled: 'sha256:3' }, false, 'other-base'],
  ['a newer base that the file asks for', { node: 'h2', pulled: 'sha256:3' }, true, 'changed'],
])('compares a build with %s', (_title, changes, wantsNewest, verdict) => {
  expect(compareBuild(running(recipe({})), recipe(changes), wantsNewest)).toBe(verdict);
});

it('trusts no label that is missing, or is about another image', () => {
  expect(compareBuild({ reference: 'web:1' }, recipe({}), false)).toBe('changed');
  expect(compareBuild({ ...running(recipe({})), reference: 'web:0' }, recipe({}), false)).toBe('changed');
});

it("knows a base that the project builds by that one's sources", () => {
  const on = (id: string, files: string) => recipe({ local: id }, new Map([[id, recipe({ files })]]));
  expect(compareBuild(running(on('sha256:7', 'x')), on('sha256:8', 'x'), false)).toBe('same');
  expect(compareBuild(running(on('sha256:7', 'x')), on('sha256:8', 'y'), false)).toBe('changed');
});
