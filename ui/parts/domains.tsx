// Domains with their replicas and certificates.
import { certificateText, type ListedDomain } from '../../shared/api/domain_list.ts';
import { ruleTexts } from '../../shared/api/domain_rule_text.ts';
import { useWorld } from '../live/world.ts';
import { domainHealth } from '../model/findings.ts';
import { Section, Table } from './layout.tsx';
import { ServiceLink, Status } from './marks.tsx';

function rulesText({ Rules = {}, RedirectTo }: ListedDomain): string {
  return RedirectTo === undefined ? ruleTexts(Rules).join(', ') : `redirects to ${RedirectTo}`;
}

export function DomainSection({
  title,
  domains,
}: {
  readonly title: string;
  readonly domains: readonly ListedDomain[];
}) {
  const { reading, faults } = useWorld();
  return (
    <Section title={title}>
      <Table
        wraps
        rows={domains.map((domain) => ({ ...domain, ID: `${domain.Name} ${domain.ServiceID}` }))}
        empty="No service has a domain."
        columns={[
          [
            'Domain',
            ({ Name, URL }) => (
              <a href={URL} target="_blank" rel="noreferrer">
                {Name}
              </a>
            ),
            'host',
          ],
          [
            'Leads to',
            ({ ServiceID, Port, RedirectTo }) => (
              <span>
                <ServiceLink id={ServiceID} />
                {RedirectTo === undefined && <span class="muted">:{Port || '?'}</span>}
              </span>
            ),
            'extra',
          ],
          [
            'Replicas',
            (domain) => <Status health={domainHealth(reading, domain, faults.get(domain.ServiceID))} />,
          ],
          ['Certificate', certificateText],
          ...(domains.some(rulesText) ? [['Rules', rulesText, 'line'] as const] : []),
        ]}
      />
    </Section>
  );
}
