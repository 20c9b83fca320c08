// What the doctor reports, and the words that its checks share.
import { counted } from '../formats/amount_text.ts';
import { type Subject, WHOLE_CLUSTER } from '../model/alert.ts';
import type { Kind } from './kinds.ts';

/** Worst first. `critical`: broken now. `warning`: will break. `note`: worth knowing, and no alarm. */
export const SEVERITIES = ['critical', 'warning', 'note'] as const;
export type Severity = (typeof SEVERITIES)[number];

export type Check =
  | 'access'
  | 'alerts'
  | 'backups'
  | 'certificates'
  | 'clocks'
  | 'data'
  | 'disk'
  | 'domains'
  | 'images'
  | 'kernel'
  | 'managers'
  | 'memory'
  | 'mirrors'
  | 'nodes'
  | 'ports'
  | 'services'
  | 'settings'
  | 'sites'
  | 'stacks';

export interface Finding {
  readonly kind: Kind;
  readonly severity: Severity;
  readonly check: Check;
  /** Host name of the node on which to run the command. Empty: any manager. */
  readonly node: string;
  readonly problem: string;
  /** For a shell. It mends the problem, or shows its cause where no one command can. */
  readonly command: string;
  /** For any manager, if that command cannot help. Each keeps less data than the one before. */
  readonly otherwise?: readonly string[];
  /** Absent: its node, or else the cluster. */
  readonly subject?: Subject;
  /** Tells apart the findings of one check about one subject. It stays the same while the problem's text changes. */
  readonly aspect?: string;
  /** Only for a site, whose subject is its first domain or port: its service, and all its domains that suffer. */
  readonly site?: { readonly service: string; readonly domains: readonly string[] };
  /** Host names of the nodes whose facts show it. */
  readonly witnesses?: readonly string[];
  /** Nothing is broken, and a drain or a join may cause it. It never becomes an alert. */
  readonly isAdvice?: true;
}

export function subjectOf({ subject, node }: Finding): Subject {
  return subject ?? (node === '' ? WHOLE_CLUSTER : { kind: 'node', name: node });
}

/** Equal for two findings of the same fault, whenever they were made. */
export function identityOf(finding: Finding): string {
  const { kind, name } = subjectOf(finding);
  return [finding.check, finding.aspect ?? '', kind, name].join('/');
}

/** @param identity as `identityOf` gives it */
export function isAboutSite(identity: string): boolean {
  return identity.startsWith('sites/');
}

export interface Report {
  /** `node`: this node alone was examined, because it is no working manager. */
  readonly scope: 'cluster' | 'node';
  readonly examinedNodes: number;
  readonly findings: readonly Finding[];
}

export const READ_LOG = 'journalctl -u skeind -n 50';
export const START_DAEMON = 'systemctl start skeind && skein doctor';
export const SET_CLOCK = 'timedatectl set-ntp true';
export const DAY_MS = 86_400_000;
export const BEHIND_CAUSE =
  "The manager's raft log does not fit the leader's, as after a manager has returned to a snapshot of its disk. If another manager did, the cluster may have lost its last changes, so check them. This manager stays off until it joins again. The node's containers and data stay.";

/** The node deletes its raft log, and joins under a fresh raft id. */
export function rejoinCommand(node: string): string {
  return `skein node demote ${node} && skein node promote ${node}`;
}

export function spanText(ms: number): string {
  const units = [
    ['day', DAY_MS],
    ['hour', 3_600_000],
    ['minute', 60_000],
  ] as const;
  const [unit, size] = units.find(([, size]) => Math.abs(ms) >= 2 * size) ?? ['second', 1_000];
  return counted(Math.round(Math.abs(ms) / size), unit);
}

/** `expires in 3 days`, `expired 2 hours ago` */
export function expiryText(leftMs: number): string {
  return leftMs > 0 ? `expires in ${spanText(leftMs)}` : `expired ${spanText(leftMs)} ago`;
}
