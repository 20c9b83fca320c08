// An alert as JSON. The API and the webhook share this form.
import type { AlertJson, SubjectJson } from '../api/alerts.ts';
import type { AlertReport, Subject } from '../model/alert.ts';

export function writeAlert(report: AlertReport): AlertJson {
  return {
    Number: report.number,
    Title: report.title,
    Severity: severityOf(report),
    Subject: writeSubject(report.subject),
    Since: new Date(report.since).toISOString(),
    Services: report.services,
    Findings: report.findings.map((finding) => ({
      Severity: severityOf(finding),
      Check: finding.check,
      Node: finding.node,
      Problem: finding.problem,
      Commands: finding.commands,
    })),
    OmittedFindings: report.omitted,
  };
}

export function writeSubject({ kind, name }: Subject): SubjectJson {
  return { Kind: kind, Name: name };
}

function severityOf({ isCritical }: { readonly isCritical: boolean }): AlertJson['Severity'] {
  return isCritical ? 'critical' : 'warning';
}
