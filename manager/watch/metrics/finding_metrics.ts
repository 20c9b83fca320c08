// The leader's list of findings as metrics. Pure.
import type { FindingList } from '../../../shared/api/findings.ts';
import { SEVERITIES } from '../../../shared/doctor/finding.ts';
import { labelText, metric, type Series } from '../../../shared/metrics/exposition.ts';

/** Each finding is a series in Prometheus. The worst come first, and `skein_findings` counts all. */
export const MAX_FINDING_SERIES = 500;

/** @param list undefined if the leader could not make it in time */
export function findingMetrics(list: FindingList | undefined): string {
  const findings = list?.Findings ?? [];
  const counts = SEVERITIES.map(
    (severity): Series => [
      labelText({ severity }),
      findings.filter(({ Severity }) => Severity === severity).length,
    ],
  );
  // Two findings may differ only in their texts, and Prometheus refuses equal series.
  const labels = new Set(
    findings.map(({ Severity, Kind, Subject, Title }) =>
      labelText({
        severity: Severity,
        kind: Kind,
        subject_kind: Subject.Kind,
        subject: Subject.Name,
        title: Title,
      }),
    ),
  );
  const series = [...labels].slice(0, MAX_FINDING_SERIES).map((text): Series => [text, 1]);
  return [
    metric('skein_findings_known', '1 if the leader could list its findings.', Number(list !== undefined)),
    metric('skein_findings', 'Findings of the doctor.', list === undefined ? [] : counts),
    metric('skein_finding', 'A finding of the doctor.', series),
  ].join('');
}
