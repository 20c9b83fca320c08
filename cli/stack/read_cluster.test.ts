import { expect, it } from 'vitest';
import { requireRollouts } from './read_cluster.ts';

const manager = (Description?: object) => ({ ID: 'n1', Spec: { Role: 'manager' }, Description }) as never;

it('asks for the upgrade of a manager that has told an earlier release', () => {
  expect(() => requireRollouts([manager({ Hostname: 'h1' })])).toThrow('upgrade h1 first');
});

it('takes no manager that has just joined for one of an earlier release', () => {
  expect(() => requireRollouts([manager(), manager({})])).not.toThrow();
});
