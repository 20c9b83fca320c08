// Turns the faults that the manager has found in the domains into findings. Pure.
import { type DomainList, subjectOf } from '../api/domain_list.ts';
import type { Finding } from './finding.ts';

export function checkDomains({ Faults }: DomainList): readonly Finding[] {
  return Faults.flatMap((fault) => {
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
