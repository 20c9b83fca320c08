import { expect, test } from 'vitest';
import { node } from '../../test/support/objects.ts';
import { upgradeProblem } from './features.ts';

test('a node that has never connected is not called an earlier release', () => {
  const { description: _, ...silent } = node({ id: 'n7' });
  expect(upgradeProblem([silent], 'root-rotation', 'a new root')).toBe(
    'a new root needs this release on every node, but node n7 has joined and not connected yet: wait for it, or remove it with "skein node rm --force n7"',
  );
});
