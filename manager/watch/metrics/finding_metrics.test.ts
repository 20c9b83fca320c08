import { expect, it } from 'vitest';
import type { Finding } from '../../../shared/doctor/finding.ts';
import { writeFindings } from '../../../shared/doctor/finding_list.ts';
import { findingMetrics, MAX_FINDING_SERIES } from './finding_metrics.ts';

const DISK: Finding = {
  kind: 'disk-short',
  severity: 'warning',
  check: 'disk',
  node: 'h1',
  problem: 'The disk is nearly full.',
  command: 'skein system df',
};

function linesOf(findings: readonly Finding[] | undefined): readonly string[] {
  const list = findings && writeFindings({ scope: 'cluster', examinedNodes: 1, findings });
  return findingMetrics(list)
    .split('\n')
    .filter((line) => line.startsWith('skein'));
}

it('findings with one title share a series, and are all counted', () => {
  expect(linesOf([DISK, { ...DISK, problem: 'It lacks inodes.' }])).toEqual([
    'skein_findings_known 1',
    'skein_findings{severity="critical"} 0',
    'skein_findings{severity="warning"} 2',
    'skein_findings{severity="note"} 0',
    'skein_finding{severity="warning",kind="disk-short",subject_kind="node",subject="h1",title="node h1 is short of disk space"} 1',
  ]);
});

it('of too many findings, the worst have a series', () => {
  const many = Array.from({ length: MAX_FINDING_SERIES }, (_, index) => ({ ...DISK, node: `n${index}` }));
  const lines = linesOf([...many, { ...DISK, severity: 'critical' }]);
  const series = lines.filter((line) => line.startsWith('skein_finding{'));
  expect(series).toHaveLength(MAX_FINDING_SERIES);
  expect(series[0]).toContain('severity="critical"');
});

it('without a list, no count says that all is well', () => {
  expect(linesOf(undefined)).toEqual(['skein_findings_known 0']);
});
