import { expect, it } from 'vitest';
import { subpathProblem } from './mounts.ts';

it.each(['..', '../..', 'a/../../b', '/a'])('the subpath %s leaves its volume and is refused', (subpath) => {
  expect(subpathProblem(subpath)).toContain('subpath must be a relative path within the volume');
});

it.each(['', 'a', 'a/../b', '..a'])('the subpath "%s" stays in its volume', (subpath) => {
  expect(subpathProblem(subpath)).toBeUndefined();
});
