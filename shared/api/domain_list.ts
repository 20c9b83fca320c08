// The JSON of `GET /skein/domains`. The manager finds the faults, so the command, the doctor, `top` and the web page agree.
// It never holds a key. Times are epoch milliseconds.
import { namesText } from '../formats/amount_text.ts';
import type { ShownRules } from './domain_rule_text.ts';

export interface DomainCertificate {
  readonly Source: 'acme' | 'local' | 'secret';
  readonly Issuer: string;
  readonly NotAfter: number;
  /** Why the name is not ordered although ACME is set up. */
  readonly Note?: string;
}

export interface ListedDomain {
  /** The host, and the path if there is one. */
  readonly Name: string;
  readonly URL: string;
  readonly ServiceID: string;
  readonly Service: string;
  /** Of the container. 0: unknown. */
  readonly Port: number;
  /** Replicas that get requests. */
  readonly Replicas: number;
  /** Further replicas that do not listen on the port yet. Absent if there is none. */
  readonly StartingReplicas?: number;
  readonly WantedReplicas: number;
  /** Absent without rules. */
  readonly Rules?: ShownRules;
  /** Only for a host that redirects: the host to which it does. It has no port and no replicas. */
  readonly RedirectTo?: string;
  readonly Certificate: DomainCertificate | null;
  /** Set while the CA owes a certificate. `Error` is empty until a try has failed. */
  readonly Order: { readonly Error: string; readonly RetryAt: number } | null;
}

export interface EntryNode {
  readonly ID: string;
  readonly Name: string;
  readonly Address: string;
  readonly State: 'serving' | 'starting' | 'failed' | 'down';
}

export interface DomainFault {
  /** `critical`: clients fail now. */
  readonly Severity: 'critical' | 'warning';
  /** Tells apart the faults of one domain. Absent for a fault of entry nodes. */
  readonly Kind?: 'port' | 'closed' | 'rival' | 'certificate' | 'rule' | 'release' | 'leader';
  /** Names of the domains that have it. Empty: all. */
  readonly Domains: readonly string[];
  /** The entry nodes that have it, and on which to run the command. Empty: run it on a manager. */
  readonly Nodes: readonly EntryNode[];
  readonly Problem: string;
  /** For a shell. It never holds text that a node or a CA wrote. */
  readonly Command: string;
}

export interface DomainList {
  readonly Domains: readonly ListedDomain[];
  /** Empty while there is no domain. */
  readonly Nodes: readonly EntryNode[];
  readonly Faults: readonly DomainFault[];
}

export const NO_DOMAINS: DomainList = { Domains: [], Nodes: [], Faults: [] };

/** Some of the domains, with the faults that concern them. */
export function partOf({ Nodes, Faults }: DomainList, domains: readonly ListedDomain[]): DomainList {
  const names = new Set(domains.map(({ Name }) => Name));
  const own = Faults.flatMap((fault) => {
    const Domains = fault.Domains.filter((name) => names.has(name));
    return Domains.length > 0 || fault.Domains.length === 0 ? { ...fault, Domains } : [];
  });
  return domains.length === 0 ? NO_DOMAINS : { Domains: domains, Nodes, Faults: own };
}

export function subjectOf({ Domains, Nodes }: DomainFault): string {
  return namesText([...Domains, ...Nodes.map(({ Name }) => Name)]) || 'all domains';
}

export function certificateText({ Certificate, Order }: ListedDomain): string {
  const issuer = Certificate?.Source === 'local' ? 'local CA' : Certificate?.Issuer;
  const served =
    Certificate && `${issuer}, until ${new Date(Certificate.NotAfter).toISOString().slice(0, 10)}`;
  const order = Order && (Order.Error === '' ? 'ordering' : 'order failed');
  return [served, order].filter(Boolean).join(', ') || 'none yet';
}
