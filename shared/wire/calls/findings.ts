// Codecs of the calls on findings.
import type { FindingJson, FindingList } from '../../api/findings.ts';
import type { ExamineRequest } from '../../protocol/findings.ts';
import { messages } from '../messages.ts';
import { bytesCodec } from '../schema.ts';

export const examineRequest = bytesCodec(
  messages.message('ExamineRequest'),
  (request: ExamineRequest) => request,
  ({ askerId }): ExamineRequest => ({ askerId }),
);

export const findingList = bytesCodec(
  messages.message('FindingList'),
  ({ ExaminedNodes, Findings }: FindingList) => ({
    examinedNodes: ExaminedNodes,
    findings: Findings.map((finding) => ({
      severity: finding.Severity,
      check: finding.Check,
      kind: finding.Kind,
      title: finding.Title,
      subject: { kind: finding.Subject.Kind, name: finding.Subject.Name },
      node: finding.Node,
      problem: finding.Problem,
      command: finding.Command,
      otherwise: finding.Otherwise ?? [],
      siteService: finding.Site?.Service ?? '',
      siteDomains: finding.Site?.Domains ?? [],
    })),
  }),
  ({ examinedNodes, findings }): FindingList => ({
    Scope: 'cluster',
    ExaminedNodes: examinedNodes,
    Findings: findings.map((wire) => ({
      Severity: severityOf(wire.severity),
      Check: wire.check,
      Node: wire.node,
      Problem: wire.problem,
      Command: wire.command,
      ...(wire.otherwise.length > 0 && { Otherwise: wire.otherwise }),
      Kind: wire.kind,
      Title: wire.title,
      Subject: { Kind: wire.subject?.kind ?? '', Name: wire.subject?.name ?? '' },
      ...(wire.siteService !== '' && { Site: { Service: wire.siteService, Domains: wire.siteDomains } }),
    })),
  }),
);

/** A severity of a later release must not pass for harmless. */
function severityOf(text: string): FindingJson['Severity'] {
  return text === 'critical' || text === 'note' ? text : 'warning';
}
