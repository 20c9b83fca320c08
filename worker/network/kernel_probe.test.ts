import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { kernelError } from '../../shared/system_calls/errors.ts';
import { isNamespace } from '../kernel/namespace.ts';
import { tunnelRefused } from './errors.ts';
import { hasVxlan, networkWarnings, probeKernel } from './kernel_probe.ts';

const whole = { vxlan: true, ipvs: true, ipv6: true, nftProblem: '' };

describe('the kernel probe', () => {
  it.runIf(process.getuid?.() === 0)('tries everything, and leaves nothing behind', async () => {
    const directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    const path = join(directory, 'probe');
    try {
      const support = await probeKernel(systemClock, path);
      expect(support).toMatchObject({ vxlan: true, ipv6: true, nftProblem: '' });
      expect(hasVxlan(path)).toBe(true);
      expect(isNamespace(path)).toBe(false);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });

  it.runIf(process.getuid?.() === 0)('reports a missing nft with the package to install', async () => {
    const directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    const before = process.env['PATH'];
    process.env['PATH'] = '/nonexistent';
    try {
      const { nftProblem } = await probeKernel(systemClock, join(directory, 'probe'));
      expect(nftProblem).toContain('install the package nftables');
    } finally {
      process.env['PATH'] = before;
      rmSync(directory, { recursive: true, force: true });
    }
  });

  it('recognizes a kernel without VXLAN by its answer', () => {
    const answer = kernelError('netlink', constants.errno.EOPNOTSUPP, 'link vxlan0');
    expect(answer.kind).toBe('not-implemented');
    expect(tunnelRefused(answer, 4097, 4789)).toMatchObject({ code: 'vxlan-missing' });
  });

  it.each([
    [{}, []],
    [{ vxlan: false }, [/No VXLAN.*overlay networks/]],
    [{ ipvs: false }, [/No IPVS.*nftables/]],
    [{ ipv6: false }, [/No IPv6/]],
    [{ nftProblem: 'cannot run nft' }, [/published ports.*\(cannot run nft\)/]],
  ])('%j: the warning says what will not work', (lack, told) => {
    const warnings = networkWarnings({ ...whole, ...lack });
    expect(warnings).toHaveLength(told.length);
    warnings.forEach((line, index) => {
      expect(line).toMatch(told[index] ?? /^$/);
    });
  });
});
