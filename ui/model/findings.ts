// What the page shows of the leader's findings: their entries in a list, and the colours of what they are about. Pure.
import type { FindingJson } from '../../shared/api/findings.ts';
import {
  type FindingsReading,
  isAboutDomain,
  isAboutNode,
  isAboutService,
  isFault,
  isWhole,
  runText,
  verdictOf,
} from '../../shared/api/findings_reading.ts';
import type { ListedDomain } from '../../shared/api/domain_list.ts';
import type { ServiceSummary } from '../../shared/api/overview.ts';
import type { Cluster } from './cluster.ts';
import type { Health } from './states.ts';

const TONES = { critical: 'bad', warning: 'warn', note: 'idle' } as const;

export interface FindingEntry {
  readonly health: Health;
  readonly title: string;
  readonly problem: string;
  /** Of the page about its subject. Absent if there is none. */
  readonly route: readonly string[] | undefined;
  readonly advice: readonly { readonly label: string; readonly command: string }[];
}

/** @param skein the words that reach the page's manager, such as `skein -H ssh://h1` */
export function entryOf(finding: FindingJson, skein = 'skein'): FindingEntry {
  const { Title, Problem, Node, Command, Otherwise = [] } = finding;
  const forManager = (command: string) => command.replace(/(?<=^|&& )skein(?= )/g, () => skein);
  return {
    health: severityOf(finding),
    title: Title,
    problem: Problem,
    route: routeOf(finding),
    advice: [
      { label: runText(finding), command: Node === '' ? forManager(Command) : Command },
      ...Otherwise.map((command) => ({ label: 'Or run', command: forManager(command) })),
    ],
  };
}

function routeOf({ Subject: { Kind, Name }, Site }: FindingJson): FindingEntry['route'] {
  if (Site !== undefined) {
    return ['service', Site.Service];
  }
  switch (Kind) {
    case 'node':
    case 'service':
      return [Kind, Name];
    case 'stack':
      return ['stacks'];
    case 'domain':
      return ['domains'];
    default:
      return undefined;
  }
}

function severityOf({ Severity }: FindingJson): Health {
  return { tone: TONES[Severity], word: Severity };
}

/** Undefined if none of them is a fault. @param findings worst first */
export function worstOf(findings: readonly FindingJson[]): Health | undefined {
  const worst = findings.find(isFault);
  return worst && severityOf(worst);
}

export function verdictHealth(reading: FindingsReading): Health {
  const calm = isWhole(reading) ? 'good' : 'warn';
  return { tone: worstOf(reading.Findings)?.tone ?? calm, word: verdictOf(reading) };
}

export function findingsOfService(
  { Findings }: FindingsReading,
  { domains }: Pick<Cluster, 'domains'>,
  service: ServiceSummary,
): readonly FindingJson[] {
  return Findings.filter((finding) => isAboutService(finding, service, domains.Domains));
}

/** The worst fault of each node and service that has one, by id. */
export function faultsById(
  reading: FindingsReading,
  cluster: Pick<Cluster, 'nodes' | 'services' | 'domains'>,
): ReadonlyMap<string, Health> {
  const faults = new Map<string, Health>();
  const note = (id: string, findings: readonly FindingJson[]) => {
    const worst = worstOf(findings);
    if (worst !== undefined) {
      faults.set(id, worst);
    }
  };
  for (const node of cluster.nodes.values()) {
    note(
      node.ID,
      reading.Findings.filter((finding) => isAboutNode(finding, node)),
    );
  }
  for (const service of cluster.services.values()) {
    note(service.ID, findingsOfService(reading, cluster, service));
  }
  return faults;
}

/**
 * The replicas of a domain. Where they are short, a fault of its service is the domain's too.
 * @param ofService the worst fault of that service
 */
export function domainHealth(
  { Findings }: FindingsReading,
  domain: ListedDomain,
  ofService: Health | undefined,
): Health {
  const { Replicas, WantedReplicas, RedirectTo } = domain;
  const own = worstOf(Findings.filter((finding) => isAboutDomain(finding, domain)));
  if (RedirectTo !== undefined) {
    return { tone: own?.tone ?? 'idle', word: 'redirect' };
  }
  const word = `${Replicas} of ${WantedReplicas}`;
  if (Replicas < WantedReplicas) {
    return { tone: (ofService ?? own)?.tone ?? 'busy', word };
  }
  return { tone: own?.tone ?? (Replicas === 0 ? 'idle' : 'good'), word };
}
