import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { containerSpec } from '../../test/support/objects.ts';
import { hostAccessOf, hostAccessProblems, PRIVILEGES, policyProblem } from './host_access.ts';

it('reads devices as docker run does', () => {
  expect(hostAccessOf({ 'skein.devices': '/dev/a, /dev/b:r,/dev/c:/dev/d:rw,v.com/gpu=0' })).toEqual({
    devices: [
      { source: '/dev/a', target: '/dev/a', access: 'rwm' },
      { source: '/dev/b', target: '/dev/b', access: 'r' },
      { source: '/dev/c', target: '/dev/d', access: 'rw' },
    ],
    cdiNames: ['v.com/gpu=0'],
  });
});

it.each([
  ['privileged', 'yes'],
  ['pid', 'container:db'],
  ['shm-size', '0'],
  ['devices', 'fuse'],
  ['devices', '/dev/a:/..'],
  ['devices', '/dev/a:/dev/b:x'],
])('refuses %s=%s', (name, text) => {
  expect(hostAccessProblems({ [`skein.${name}`]: text }).join()).toContain(`invalid ${name}`);
});

it('the default policy objects exactly when labels give more than a size of /dev/shm', async () => {
  const text = fc.string({
    unit: fc.constantFrom(...'true false host 1 m /dev/a : , rw a/b=c'.split(' ')),
    maxLength: 3,
  });
  await fc.assert(
    fc.property(
      fc.dictionary(fc.constantFrom(...PRIVILEGES.map((name) => `skein.${name}`)), text),
      (labels) => {
        const givesAccess = Object.keys(hostAccessOf(labels)).some((key) => key !== 'shmBytes');
        expect(policyProblem(containerSpec({ labels })) !== undefined).toBe(givesAccess);
      },
    ),
    { seed: 1, numRuns: 500 },
  );
});
