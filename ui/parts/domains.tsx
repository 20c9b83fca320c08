// Domains with their replicas and certificates, and their faults with what to type.
import {
  certificateText,
  type DomainFault,
  type DomainList,
  type ListedDomain,
  subjectOf,
} from '../../shared/api/domain_list.ts';
import { ruleTexts } from '../../shared/api/domain_rule_text.ts';
import { href } from '../live/route.ts';
import { CommandLine } from './command_line.tsx';
import { Section, Table } from './layout.tsx';
import { ServiceLink, Status } from './marks.tsx';

function rulesText({ Rules = {}, RedirectTo }: ListedDomain): string {
  return RedirectTo === undefined ? ruleTexts(Rules).join(', ') : `redirects to ${RedirectTo}`;
}

export function DomainSection({ title, list }: { readonly title: string; readonly list: DomainList }) {
  return (
    <Section title={title}>
      <Table
        rows={list.Domains.map((domain) => ({ ...domain, ID: `${domain.Name} ${domain.ServiceID}` }))}
        empty="No service has a domain."
        columns={[
          [
            'Domain',
            ({ Name, URL }) => (
              <a href={URL} target="_blank" rel="noreferrer">
                {Name}
              </a>
            ),
            'prose',
          ],
          [
            'Leads to',
            ({ ServiceID, Port, RedirectTo }) => (
              <span class="target">
                <ServiceLink id={ServiceID} />
                {RedirectTo === undefined && <span class="muted">:{Port || '?'}</span>}
              </span>
            ),
            'extra',
          ],
          [
            'Replicas',
            ({ Replicas, WantedReplicas, RedirectTo }) =>
              RedirectTo ? '' : `${Replicas} of ${WantedReplicas}`,
            'extra',
          ],
          ['Certificate', certificateText, 'prose'],
          ...(list.Domains.some(rulesText) ? [['Rules', rulesText, 'prose'] as const] : []),
        ]}
      />
    </Section>
  );
}

export function DomainFaults({ list }: { readonly list: DomainList }) {
  return list.Faults.length === 0 ? null : (
    <Section title="Faults of domains">
      <Table
        rows={list.Faults.map((fault, at) => ({ ...fault, ID: String(at) }))}
        empty=""
        columns={[
          ['Severity', ({ Severity }) => <Status health={{ tone: 'bad', word: Severity }} />, 'extra'],
          [
            'Problem',
            (fault) => (
              <>
                <b>{subjectOf(fault)}</b>: {fault.Problem}
              </>
            ),
            'prose',
          ],
        ]}
        detail={({ Nodes, Command }) =>
          Nodes.length === 0 ? (
            <CommandLine words={Command.replace(/^skein /, '')} />
          ) : (
            <>
              Run there: <code>{Command}</code>
            </>
          )
        }
      />
    </Section>
  );
}

/** For the map's list of faults. */
export function DomainFaultItem({ fault }: { readonly fault: DomainFault }) {
  return (
    <li>
      <a href={href('domains')}>{subjectOf(fault)}</a>
      <Status health={{ tone: 'bad', word: 'domain' }} />
      <span>{fault.Problem}</span>
    </li>
  );
}
