// Findings as the list that the doctor, `top`, the web page and the metrics show. Pure.
import type { FindingJson, FindingList } from '../api/findings.ts';
import { writeSubject } from './alert_json.ts';
import { type Finding, type Report, SEVERITIES, subjectOf } from './finding.ts';
import { titleOf } from './title.ts';

export function writeFindings({ scope, examinedNodes, findings }: Report): FindingList {
  const rank = ({ severity }: Finding) => SEVERITIES.indexOf(severity);
  const sorted = findings.toSorted(
    (a, b) => rank(a) - rank(b) || a.check.localeCompare(b.check) || a.node.localeCompare(b.node),
  );
  return { Scope: scope, ExaminedNodes: examinedNodes, Findings: sorted.map(writeFinding) };
}

function writeFinding(finding: Finding): FindingJson {
  const { otherwise = [], site } = finding;
  return {
    Severity: finding.severity,
    Check: finding.check,
    Node: finding.node,
    Problem: finding.problem,
    Command: finding.command,
    ...(otherwise.length > 0 && { Otherwise: otherwise }),
    Kind: finding.kind,
    Title: titleOf(finding),
    Subject: writeSubject(subjectOf(finding)),
    ...(site && { Site: { Service: site.service, Domains: site.domains } }),
  };
}
