// The leader's findings as `top` and the web page have read them, and which of them belong to a node or a service.
// Nothing here decides what a fault is. Pure, and it runs in browsers too.
import { counted } from '../formats/amount_text.ts';
import type { ListedDomain } from './domain_list.ts';
import type { FindingJson } from './findings.ts';

export interface FindingsReading {
  /** Worst first. */
  readonly Findings: readonly FindingJson[];
  /** Why the list is missing or incomplete. Empty if it is whole. */
  readonly Unknown: string;
}

interface Named {
  readonly ID: string;
  readonly Name: string;
}

export function isFault({ Severity }: FindingJson): boolean {
  return Severity !== 'note';
}

/** False too while a node has not told the leader its facts, because its disk may be full. */
export function isWhole({ Findings, Unknown }: FindingsReading): boolean {
  return Unknown === '' && !Findings.some(({ Kind }) => Kind === 'node-unexamined');
}

/** `no faults`, `3 faults` or `faults not known` */
export function verdictOf(reading: FindingsReading): string {
  const { length } = reading.Findings.filter(isFault);
  if (length > 0) {
    return counted(length, 'fault');
  }
  return isWhole(reading) ? 'no faults' : 'faults not known';
}

/** A finding names a node by its id where the name is not enough, because two nodes may share one. */
export function isAboutNode({ Subject }: FindingJson, { ID, Name }: Named): boolean {
  return Subject.Kind === 'node' && (Subject.Name === Name || Subject.Name === ID);
}

export function isAboutDomain({ Subject, Site }: FindingJson, { Name }: Pick<ListedDomain, 'Name'>): boolean {
  return Site?.Domains.includes(Name) ?? (Subject.Kind === 'domain' && Subject.Name === Name);
}

/** A finding about a domain or port counts for the service behind it. @param domains all of the cluster */
export function isAboutService(
  finding: FindingJson,
  { ID, Name }: Named,
  domains: readonly ListedDomain[],
): boolean {
  const { Subject, Site } = finding;
  if (Site !== undefined) {
    return Site.Service === Name;
  }
  if (Subject.Kind === 'domain') {
    return domains.some((domain) => domain.ServiceID === ID && isAboutDomain(finding, domain));
  }
  return Subject.Kind === 'service' && Subject.Name === Name;
}

/** The words before a finding's command. */
export function runText({ Node }: FindingJson): string {
  return Node === '' ? 'Run' : `Run on ${Node}`;
}
