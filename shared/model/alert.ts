// What the store keeps for alerts: the channels, the messages that some channel still waits for, and what the leader has
// seen and told. docs/design/alerts.md explains them. Times are whole epoch milliseconds.
import type { Id, Meta } from './meta.ts';

export const CHANNEL_KINDS = ['ntfy', 'mail', 'webhook', 'slack', 'discord', 'heartbeat'] as const;
export type ChannelKind = (typeof CHANNEL_KINDS)[number];

/** What a finding, an alert or a mute is about. */
export interface Subject {
  /** `cluster`, `node`, `stack`, `service`, `domain`, `port`, `data` or `channel`. A later release may know more. */
  readonly kind: string;
  /** Empty for the cluster. */
  readonly name: string;
}

export const WHOLE_CLUSTER: Subject = { kind: 'cluster', name: '' };

export interface ChannelSpec {
  readonly name: string;
  readonly type: ChannelKind;
  /** A URL with its passwords. No answer, error or log line has it. */
  readonly address: string;
  /** The roots that the server's certificate must have. Empty: the public ones. */
  readonly rootPem: string;
}

export interface Channel extends ChannelSpec {
  /** The serial number of the last message that it has taken, or that was left out. */
  readonly delivered: number;
  /** Why the last try has failed. Empty if it has not. */
  readonly error: string;
  readonly failingSince: number;
  /** Messages up to `delivered` that it never got, and of which it was not told yet. Absent: none. */
  readonly missed?: number;
  /** Numbers of the alerts of which it has got no message. Absent: none. */
  readonly unheard?: readonly number[];
}

/** A finding of the doctor, cut to the size of a message. */
export interface AlertFinding {
  readonly isCritical: boolean;
  readonly check: string;
  /** Where to run the first command. Empty: on any manager. */
  readonly node: string;
  readonly problem: string;
  /** Each further one is for the case that those before it cannot help. */
  readonly commands: readonly string[];
}

/** What a message says about its alert. */
export interface AlertReport {
  /** All messages of one alert have the same. */
  readonly number: number;
  readonly title: string;
  readonly subject: Subject;
  readonly isCritical: boolean;
  readonly since: number;
  readonly findings: readonly AlertFinding[];
  /** The findings that did not fit. */
  readonly omitted: number;
  /** Those that ran on the node that is down. */
  readonly services: readonly string[];
}

export type AlertEvent = 'begin' | 'worse' | 'reminder' | 'end' | 'test';

export interface Notice {
  readonly event: AlertEvent;
  /** For an end: since when all is well. */
  readonly at: number;
  readonly report: AlertReport;
}

export interface AlertMessage extends Notice {
  readonly serial: number;
}

/** A finding that the leader follows. */
export interface Fault {
  readonly id: string;
  /** Its absence says nothing while one of these nodes gives no facts, or while this site only starts. */
  readonly witnesses: readonly string[];
}

/** A fault that nobody was told of yet. */
export interface Suspect extends Fault {
  readonly since: number;
  /** When it becomes an alert. 0 while it is muted, or work that may cause it goes on. */
  readonly dueAt: number;
}

/** The faults that one message has told of. It ends when all of them are gone, or all that are about sites. */
export interface Alert {
  readonly report: AlertReport;
  readonly faults: readonly Fault[];
  readonly toldAt: number;
  /** 0 while one of its faults is there. */
  readonly clearSince: number;
  /** How often its faults have come back soon after an end. */
  readonly relapses: number;
}

export interface EndedFault {
  readonly id: string;
  readonly endedAt: number;
  readonly relapses: number;
}

/** The end of a mute that has none: the year 9999. Earlier releases keep such a mute too. */
export const NEVER_ENDS = Date.UTC(9999, 0);

export interface Mute {
  /** The name of a stack may be a pattern. */
  readonly subject: Subject;
  readonly until: number;
}

export interface Watch {
  readonly suspects: readonly Suspect[];
  readonly alerts: readonly Alert[];
  readonly ended: readonly EndedFault[];
  readonly mutes: readonly Mute[];
  readonly lastNumber: number;
  readonly lastSerial: number;
  /** The end of the last time without a leader that was told. */
  readonly outageEndedAt: number;
}

export const NEW_WATCH: Watch = {
  suspects: [],
  alerts: [],
  ended: [],
  mutes: [],
  lastNumber: 0,
  lastSerial: 0,
  outageEndedAt: 0,
};

export type AlertingDetails =
  | { readonly kind: 'channel'; readonly channel: Channel }
  | { readonly kind: 'message'; readonly message: AlertMessage }
  | { readonly kind: 'watch'; readonly watch: Watch };

/** The table is empty while no channel exists. */
export type Alerting = { readonly id: Id; readonly meta: Meta } & AlertingDetails;

export function isSameSubject(one: Subject, other: Subject): boolean {
  return one.kind === other.kind && one.name === other.name;
}

export function subjectText({ kind, name }: Subject): string {
  return name === '' ? `the ${kind}` : `${kind} ${name}`;
}
