// skein domain ls: a line for each route. Entry nodes and faults follow on standard error, so a pipe gets only the table.
import { certificateText, type DomainList, type ListedDomain, partOf } from '../../shared/api/domain_list.ts';
import { rulesSummary, ruleTexts } from '../../shared/api/domain_rule_text.ts';
import { defineCommand } from '../command.ts';
import { text, toggle } from '../flags/flag.ts';
import { cellsOf, printable, widthOf, wrapped } from '../format/cells.ts';
import { printList } from '../format/list.ts';
import { alignColumns } from '../format/table.ts';
import { fetchDomains } from './read.ts';
import { entryLines, faultLines } from './text.ts';

const COLUMNS = { headers: { Name: 'DOMAIN', Status: 'CERTIFICATE' }, table: [], quiet: 'Name' };
const HEADERS = ['DOMAIN', 'SERVICE', 'REPLICAS', 'CERTIFICATE'];

export const command = defineCommand({
  usage: 'domain ls [OPTIONS]',
  summary: 'List domains with their services, certificates and rules',
  aliases: ['domain ls', 'domain list'],
  examples: [
    ['domain ls', 'what is served, and why something is not'],
    ["domain ls --format 'table {{.Name}}\\t{{.Status}}'", 'only the certificates'],
    ['domain ls --format json', 'a line for each domain, with its faults and entry nodes'],
  ],
  flags: {
    format: text("Format output using a custom template, 'table' or 'json'"),
    quiet: toggle('Only display names', 'q'),
  },
  args: { min: 0, max: 0 },
  async run({ api, stdout, stderr }, { flags }) {
    const list = await fetchDomains(api);
    if (flags.quiet || (flags.format || 'table') !== 'table') {
      const rows = list.Domains.map((domain) => {
        const { Nodes, Faults } = partOf(list, [domain]);
        return { ...domain, Status: certificateText(domain), Nodes, Faults };
      });
      printList(stdout, COLUMNS, flags, rows);
      return 0;
    }
    stdout.write(tableOf(list, widthOf(stdout)));
    const notes = [
      ...entryLines(list, widthOf(stderr)),
      ...unorderedLines(list, widthOf(stderr)),
      ...faultLines(list, widthOf(stderr)),
    ];
    stderr.write(notes.length === 0 ? '' : `\n${notes.join('\n')}\n`);
    return 0;
  },
});

/** Each reason once. That of a wildcard is among the faults. */
function unorderedLines({ Domains }: DomainList, width: number): readonly string[] {
  const notes = Domains.filter(({ Name }) => !Name.startsWith('*.')).flatMap(
    ({ Certificate }) => Certificate?.Note ?? [],
  );
  return [...new Set(notes)].flatMap((note) => wrapped(`${note}.`, width));
}

/** A narrow terminal gets a block for each domain, because a cut name is of no use. */
function tableOf({ Domains }: DomainList, width: number): string {
  const hasRules = Domains.some(({ Rules, RedirectTo }) => Rules ?? RedirectTo);
  const rows = Domains.map((domain) => [
    domain.Name,
    targetOf(domain),
    domain.RedirectTo === undefined ? replicasOf(domain) : '-',
    certificateText(domain),
    ...(hasRules ? [redirectText(domain) ?? (rulesSummary(domain.Rules ?? {}) || '-')] : []),
  ]);
  const headers = hasRules ? [...HEADERS, 'RULES'] : HEADERS;
  const table = alignColumns([headers, ...rows].map((cells) => cells.map(printable).join('\t')));
  return table.split('\n').every((line) => cellsOf(line) <= width)
    ? table
    : Domains.flatMap((domain) => blockOf(domain, width))
        .map((line) => `${line}\n`)
        .join('');
}

function blockOf(domain: ListedDomain, width: number): readonly string[] {
  const target = `${targetOf(domain)}, ${redirectText(domain) ?? `${replicasOf(domain)} replicas`}`;
  return [
    ...wrapped(domain.Name, width),
    ...wrapped(target, width, '  Service:     '),
    ...wrapped(certificateText(domain), width, '  Certificate: '),
    ...ruleTexts(domain.Rules ?? {}).flatMap((rule) => wrapped(rule, width, '  Rule:        ')),
  ];
}

function targetOf({ Service, Port, RedirectTo }: ListedDomain): string {
  return RedirectTo === undefined ? `${Service}:${Port || '?'}` : Service;
}

function replicasOf({ Replicas, WantedReplicas }: ListedDomain): string {
  return `${Replicas}/${WantedReplicas}`;
}

function redirectText({ RedirectTo }: ListedDomain): string | undefined {
  return RedirectTo && `redirects to ${RedirectTo}`;
}
