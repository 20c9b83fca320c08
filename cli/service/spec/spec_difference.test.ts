import { expect, it } from 'vitest';
import { specDifference } from './spec_difference.ts';

it('names each field that differs, in units for people', () => {
  const before = {
    Labels: { a: '1' },
    TaskTemplate: { ContainerSpec: { Env: ['A=1', 'B=2'], Args: ['x', 'y'] } },
  };
  const after = {
    TaskTemplate: {
      ContainerSpec: { Env: ['B=2', 'A=3'], Args: ['y', 'x'] },
      Resources: { Limits: { MemoryBytes: 2 ** 30 } },
    },
    UpdateConfig: { Delay: 5e9 },
  };
  expect(specDifference(before, before)).toEqual([]);
  expect(specDifference(before, after)).toEqual([
    '- Labels.a: 1',
    '- Env: A=1',
    '+ Env: A=3',
    '~ Args: ["x","y"] -> ["y","x"]',
    '+ Resources.Limits.MemoryBytes: 1GiB',
    '+ UpdateConfig.Delay: 5s',
  ]);
});
