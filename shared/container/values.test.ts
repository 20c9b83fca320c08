import { describe, expect, it } from 'vitest';
import { containerSpec } from '../../test/support/objects.ts';
import type { ContainerSpec } from '../model/container.ts';
import { valueProblems } from './values.ts';

const options = { templates: true, ownNetwork: true };
const custom = (profileJson: string) =>
  ({ privileges: { seccomp: { mode: 'custom', profileJson } } }) as const;

describe('values of a container that work on no node', () => {
  it.each<[Partial<ContainerSpec>, string]>([
    [{ hostname: 'a'.repeat(100) }, 'too long, the kernel takes 64 bytes'],
    [{ hostname: 'a b' }, 'invalid hostname "a b"'],
    [{ user: 'www data' }, 'invalid user or group "www data"'],
    [{ groups: ['audio', '2147483648'] }, 'uids and gids must be in range 0-2147483647'],
    [{ env: ['A=1', '=x'] }, 'invalid environment variable: "=x"'],
    [{ capabilityAdd: ['net_admin', 'FLY'] }, 'invalid CapAdd: unknown capability: "FLY"'],
    [{ capabilityDrop: ['all', 'CAP_'] }, 'invalid CapDrop: unknown capability: "CAP_"'],
    [{ stopSignal: 'SIGNONE' }, 'invalid signal: SIGNONE'],
    [{ oomScoreAdj: 5000 }, 'Invalid value 5000, range for oom score adj is [-1000, 1000]'],
    [{ ulimits: [{ name: 'colour', soft: 1, hard: 1 }] }, 'invalid ulimit type: colour'],
    [{ ulimits: [{ name: 'nofile', soft: -1, hard: 1 }] }, 'less than or equal to hard limit: -1 > 1'],
    [{ ulimits: [{ name: 'nofile', soft: -2, hard: -2 }] }, '-1 means unlimited'],
    [{ sysctls: { 'kernel.panic': '1' } }, 'sysctl "kernel.panic" is not allowed'],
    [{ sysctls: { 'net.ipv4/../x y': '1' } }, 'is not allowed'],
    [custom('{}'), 'has no "defaultAction"'],
  ])('%j: %s', (change, words) => {
    expect(valueProblems(containerSpec(change), options)).toEqual([expect.stringContaining(words)]);
  });

  it('accepts values that work', () => {
    const spec = containerSpec({
      hostname: '{{.Node.Hostname}}-{{.Task.Slot}} of {{.Service.Name}} in some long text',
      env: ['A', 'B='],
      capabilityAdd: ['ALL'],
      stopSignal: 'RTMIN+3',
      oomScoreAdj: -1000,
      ulimits: [{ name: 'core', soft: -1, hard: -1 }],
      sysctls: { 'net.core.somaxconn': '1' },
      ...custom('{"defaultAction":"SCMP_ACT_ALLOW"}'),
      user: '2147483647:web-1_a',
      groups: ['video', '44'],
    });
    expect(valueProblems(spec, options)).toEqual([]);
    expect(valueProblems(spec, { ...options, ownNetwork: false })).toEqual([
      'sysctl "net.core.somaxconn" not allowed in host network namespace',
    ]);
  });
});
