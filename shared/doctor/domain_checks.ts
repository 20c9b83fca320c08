// Turns the faults that the manager has found in the domains into findings. Pure.
import { type DomainList, subjectOf } from '../api/domain_list.ts';
import type { Finding } from './finding.ts';
import { isToldBy } from './site_checks.ts';

/** @param sites the findings about sites, which are not repeated */
export function checkDomains({ Faults }: DomainList, sites: readonly Finding[] = []): readonly Finding[] {
  return Faults.filter((fault) => !isToldBy(sites, fault)).flatMap((fault) => {
    const [name] = fault.Domains;
    const common = {
      kind: 'domain-fault',
      severity: fault.Severity,
      check: 'domains',
      command: fault.Command,
      ...(name !== undefined && { subject: { kind: 'domain', name }, aspect: fault.Kind ?? '' }),
    } as const;
    return fault.Nodes.length === 0
      ? { ...common, node: '', problem: `${subjectOf(fault)}: ${fault.Problem}` }
      : fault.Nodes.map(({ Name }) => ({ ...common, node: Name, problem: fault.Problem }));
  });
}
