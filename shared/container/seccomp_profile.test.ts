// Docker's profile format against the rules as its documentation has them, written down here a second time.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseSeccompProfile, type SeccompSubject, seccompFor } from './seccomp_profile.ts';

const HOST: SeccompSubject = {
  machine: 'x86_64',
  kernelRelease: '5.10.0-8-amd64',
  capabilities: ['CAP_KILL'],
};

const evaluated = (profile: object, host: Partial<SeccompSubject> = {}) =>
  seccompFor(parseSeccompProfile(JSON.stringify(profile)), { ...HOST, ...host });

const rule = (more: object = {}) => ({
  defaultAction: 'SCMP_ACT_ERRNO',
  syscalls: [{ names: ['mount'], action: 'SCMP_ACT_ALLOW', ...more }],
});

describe('a seccomp profile', () => {
  it.each([
    [{}, true],
    [{ includes: { caps: ['CAP_SYS_ADMIN'] } }, false],
    [{ includes: { caps: ['CAP_KILL'] } }, true],
    [{ includes: { caps: ['CAP_KILL', 'CAP_SYS_ADMIN'] } }, false],
    [{ excludes: { caps: ['CAP_SYS_ADMIN'] } }, true],
    [{ excludes: { caps: ['CAP_SYS_ADMIN', 'CAP_KILL'] } }, false],
    [{ includes: { arches: ['arm64'] } }, false],
    [{ includes: { arches: ['arm64', 'amd64'] } }, true],
    [{ excludes: { arches: ['arm64', 'amd64'] } }, false],
    [{ includes: { minKernel: '5.10' } }, true],
    [{ includes: { minKernel: '5.11' } }, false],
    [{ includes: { minKernel: '4.20' } }, true],
    [{ excludes: { minKernel: '5.9' } }, false],
    [{ excludes: { minKernel: '6.0' } }, true],
    [{ includes: null, excludes: {} }, true],
  ])('with %j holds: %s', (condition, holds) => {
    expect(evaluated(rule(condition)).syscalls).toHaveLength(holds ? 1 : 0);
  });

  it('takes the architectures that archMap has for this machine', () => {
    const archMap = [
      { architecture: 'SCMP_ARCH_AARCH64', subArchitectures: ['SCMP_ARCH_ARM'] },
      { architecture: 'SCMP_ARCH_X86_64', subArchitectures: ['SCMP_ARCH_X86'] },
      { architecture: 'SCMP_ARCH_S390X', subArchitectures: null },
    ];
    const on = (machine: string) => evaluated({ ...rule(), archMap }, { machine }).architectures;
    expect(on('x86_64')).toEqual(['SCMP_ARCH_X86_64', 'SCMP_ARCH_X86']);
    expect(on('s390x')).toEqual(['SCMP_ARCH_S390X']);
    expect(on('riscv64')).toBeUndefined();
  });

  it('in the OCI form stays as it is, with 64-bit values', () => {
    const text =
      '{"defaultAction":"SCMP_ACT_ALLOW","defaultErrnoRet":38,"architectures":["SCMP_ARCH_X86"],' +
      '"flags":["SECCOMP_FILTER_FLAG_LOG"],"syscalls":[{"names":["clone"],"action":"SCMP_ACT_ERRNO","errnoRet":1,' +
      '"args":[{"index":0,"value":18446744073709551615,"valueTwo":1,"op":"SCMP_CMP_MASKED_EQ"}]}]}';
    expect(seccompFor(parseSeccompProfile(text), HOST)).toEqual({
      defaultAction: 'SCMP_ACT_ALLOW',
      defaultErrnoRet: 38,
      architectures: ['SCMP_ARCH_X86'],
      flags: ['SECCOMP_FILTER_FLAG_LOG'],
      syscalls: [
        {
          names: ['clone'],
          action: 'SCMP_ACT_ERRNO',
          errnoRet: 1,
          args: [{ index: 0, value: 18446744073709551615n, valueTwo: 1, op: 'SCMP_CMP_MASKED_EQ' }],
        },
      ],
    });
  });

  it.each([
    ['{', 'is not JSON'],
    ['[]', 'cannot read array into field seccomp profile'],
    ['{}', 'has no "defaultAction"'],
    ['{"defaultAction":"ALLOW"}', 'unknown defaultAction "ALLOW": use one of SCMP_ACT_ALLOW'],
    [
      JSON.stringify({ ...rule(), architectures: ['a'], archMap: [{ architecture: 'b' }] }),
      'both "architectures"',
    ],
    [JSON.stringify(rule({ name: 'mount' })), 'both "name" (mount) and "names"'],
    [JSON.stringify(rule({ includes: { minKernel: '4' } })), 'invalid kernel version "4"'],
    [JSON.stringify(rule({ args: [{ index: 6, op: 'SCMP_CMP_EQ' }] })), 'argument 6'],
    [JSON.stringify(rule({ args: [{ index: 0, op: '==' }] })), 'unknown op "=="'],
    [JSON.stringify(rule({ errnoRet: 'EPERM' })), 'syscalls[0].errnoRet'],
  ])('%s is refused', (text, words) => {
    expect(() => parseSeccompProfile(text)).toThrow(words);
  });

  it('follows the documented rules for random conditions', async () => {
    const some = <T>(...words: T[]) => fc.uniqueArray(fc.constantFrom(...words));
    const condition = fc.record(
      {
        caps: some('CAP_KILL', 'CAP_CHOWN', 'CAP_BPF'),
        arches: some('amd64', 'arm64', 's390x'),
        minKernel: fc.constantFrom('3.18', '4.8', '5.10', '5.11', '6.1'),
      },
      { requiredKeys: [], noNullPrototype: true },
    );
    const host = fc.record({
      machine: fc.constantFrom('x86_64', 'aarch64'),
      kernelRelease: fc.constantFrom('4.8.1', '5.10.0-8-amd64', '6.18'),
      capabilities: some('CAP_KILL', 'CAP_CHOWN', 'CAP_BPF'),
    });
    const number = (version: string): number => {
      const [major = 0, minor = 0] = version.split(/[.-]/).map(Number);
      return major * 1000 + minor;
    };
    await fc.assert(
      fc.property(condition, condition, host, (includes, excludes, subject) => {
        const name = subject.machine === 'x86_64' ? 'amd64' : 'arm64';
        const facts = ({ caps = [], arches = [], minKernel }: typeof includes) => ({
          capabilities: caps.map((one) => subject.capabilities.includes(one)),
          architecture: arches.length === 0 ? undefined : arches.some((one) => one === name),
          kernel: minKernel === undefined ? undefined : number(subject.kernelRelease) >= number(minKernel),
        });
        const [wanted, unwanted] = [facts(includes), facts(excludes)];
        const isOut = unwanted.capabilities.includes(true) || unwanted.architecture || unwanted.kernel;
        const isIn =
          !wanted.capabilities.includes(false) && wanted.architecture !== false && wanted.kernel !== false;
        expect(evaluated(rule({ includes, excludes }), subject).syscalls).toHaveLength(
          isIn && !isOut ? 1 : 0,
        );
      }),
      { seed: 7, numRuns: 500 },
    );
  });
});
