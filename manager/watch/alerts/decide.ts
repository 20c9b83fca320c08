// Decides which messages one look at the cluster gives. All that it remembers is in the record, so any leader can go on
// with it. It knows no store, no clock and no channel. Pure.
import { matchesStack } from '../../../shared/api/access.ts';
import { DAY_MS, isAboutSite, type Finding } from '../../../shared/doctor/finding.ts';
import {
  type Alert,
  type Fault,
  isSameSubject,
  type Mute,
  type Notice,
  type Subject,
  type Suspect,
  subjectText,
  type Watch,
  WHOLE_CLUSTER,
} from '../../../shared/model/alert.ts';
import { reportOf } from './report.ts';

/** A finding becomes an alert when it has lasted so long, ms. */
export const LASTING_MS = 60_000;
export const REMINDER_MS = DAY_MS;
/** How long all must be well before the end is told, by the number of relapses, ms. */
const CALM_MS = [30_000, 5 * 60_000, 30 * 60_000, 2 * 3_600_000] as const;
/** A fault that comes back within this time after its end is a relapse, ms. */
export const RELAPSE_MS = 6 * 3_600_000;
/** When a site is back, the other faults of its alert get so long to end too, ms. Then they are an alert of their own. */
export const AFTERMATH_MS = 5 * 60_000;
/** More subjects than these in one look share one message. */
const MAX_MESSAGES_AT_ONCE = 5;
/** These keep the record within one entry of the log. Further findings wait for room, and critical ones go first. */
const MAX_ALERTS = 100;
const MAX_FAULTS = 1_000;
const MAX_ENDED = 300;

export interface Sighting extends Fault {
  readonly finding: Finding;
  /** Findings of one group share a message. It is the finding's subject, or its likely cause. */
  readonly group: Subject;
  /** A mute of one of these silences it. */
  readonly scopes: readonly Subject[];
  /** A deploy, move or restore that may cause it goes on. */
  readonly isExcused: boolean;
  /** The witnesses of the sites whose outage it is a part of. While the alert of one is open, it needs no message. */
  readonly sites: readonly string[];
  /** Of a node that is down. */
  readonly services: readonly string[];
}

export interface Look {
  /** Each id once. */
  readonly sightings: readonly Sighting[];
  /** The witnesses that prove nothing now: nodes that gave no facts, and sites that only start. */
  readonly unexamined: ReadonlySet<string>;
  /** False while nodes still find a new leader. Such a look proves neither a fault nor its end. */
  readonly isSettled: boolean;
}

export interface Decision {
  readonly watch: Watch;
  readonly notices: readonly Notice[];
}

interface Scene extends Look {
  readonly now: number;
  readonly mutes: readonly Mute[];
  readonly byId: ReadonlyMap<string, Sighting>;
}

export function decide(watch: Watch, look: Look, now: number): Decision {
  const mutes = watch.mutes.filter(({ until }) => until > now);
  const scene = { ...look, now, mutes, byId: new Map(look.sightings.map((one) => [one.id, one])) };
  const followed = withFurtherFaults(watch.alerts, scene).map((alert) => follow(alert, scene));
  const over = followed.filter(({ notice }) => notice?.event === 'end').map(({ alert }) => alert);
  const open = followed.map(({ alert }) => alert).filter((alert) => !over.includes(alert));
  const ended = [
    ...watch.ended.filter(({ endedAt }) => now - endedAt < RELAPSE_MS),
    ...over.flatMap((alert) =>
      decisiveFaults(alert).map(({ id }) => ({ id, endedAt: now, relapses: alert.relapses })),
    ),
  ].slice(-MAX_ENDED);
  const left = over.flatMap(({ faults, report }) =>
    faults.map((fault) => ({ ...fault, since: report.since, dueAt: now + AFTERMATH_MS })),
  );
  const suspects = suspectsOf([...watch.suspects, ...left], idsOf(open), scene);
  const begun = ripeGroups(suspects, scene)
    .slice(0, MAX_ALERTS - open.length)
    .map((group, index) => begin(group, watch.lastNumber + index + 1, ended, now));
  const told = idsOf(begun);
  return {
    watch: {
      ...watch,
      suspects: suspects.filter(({ id }) => !told.has(id)),
      alerts: [...open, ...begun],
      ended: ended.filter(({ id }) => !told.has(id)),
      mutes,
      lastNumber: watch.lastNumber + begun.length,
    },
    notices: [
      ...begun.map(({ report }): Notice => ({ event: 'begin', at: now, report })),
      ...followed.map(({ notice }) => notice).filter((notice) => notice !== undefined),
    ],
  };
}

export function calmMs(relapses: number): number {
  return CALM_MS[Math.min(relapses, CALM_MS.length - 1)] ?? 0;
}

export function isMuted(mutes: readonly Mute[], scopes: readonly Subject[]): boolean {
  return mutes.some(({ subject }) => [WHOLE_CLUSTER, ...scopes].some((scope) => covers(subject, scope)));
}

/** The mute of stacks may have a pattern, as a grant has. */
function covers(muted: Subject, scope: Subject): boolean {
  const areStacks = muted.kind === 'stack' && scope.kind === 'stack';
  return areStacks ? matchesStack(muted.name, scope.name) : isSameSubject(muted, scope);
}

/** An alert with a site in its title ends when its sites are back, also if the dead host stays dead. */
function decisiveFaults({ faults }: Alert): readonly Fault[] {
  const ofSites = faults.filter(({ id }) => isAboutSite(id));
  return ofSites.length > 0 ? ofSites : faults;
}

function idsOf(alerts: readonly Alert[]): ReadonlySet<string> {
  return new Set(alerts.flatMap(({ faults }) => faults.map(({ id }) => id)));
}

/** The alert of a site takes in what else goes wrong in that outage, also under a new name of its service. */
function withFurtherFaults(alerts: readonly Alert[], { sightings }: Scene): readonly Alert[] {
  const told = new Set(idsOf(alerts));
  return alerts.map((alert) => {
    const ofSites = alert.faults.filter(({ id }) => isAboutSite(id));
    const sites = new Set(ofSites.flatMap(({ witnesses }) => witnesses));
    const further = sightings
      .filter((one) => !told.has(one.id) && one.sites.some((site) => sites.has(site)))
      // The site is back, and its all-clear may wait for hours. Only its relapse belongs to the alert then.
      .filter(({ id }) => alert.clearSince === 0 || isAboutSite(id))
      .slice(0, Math.max(0, MAX_FAULTS - told.size))
      .map(({ id, witnesses }) => ({ id, witnesses }));
    for (const { id } of further) {
      told.add(id);
    }
    return { ...alert, faults: [...alert.faults, ...further] };
  });
}

function isUnknown({ witnesses }: Fault, { isSettled, unexamined }: Scene): boolean {
  return !isSettled || witnesses.some((name) => unexamined.has(name));
}

function follow(alert: Alert, scene: Scene): { readonly alert: Alert; readonly notice?: Notice } {
  const { now, byId, mutes, isSettled } = scene;
  const present = alert.faults.map(({ id }) => byId.get(id)).filter((one) => one !== undefined);
  const decisive = decisiveFaults(alert);
  const isSeen = decisive.some(({ id }) => byId.has(id));
  if (!isSeen && !decisive.some((fault) => isUnknown(fault, scene))) {
    const clearSince = alert.clearSince || now;
    return now - clearSince < calmMs(alert.relapses)
      ? { alert: { ...alert, clearSince } }
      : { alert, notice: { event: 'end', at: clearSince, report: alert.report } };
  }
  if (!isSettled || (!isSeen && alert.clearSince > 0)) {
    return { alert };
  }
  const lasting = { ...alert, clearSince: 0 };
  const loud = present.filter(({ scopes }) => !isMuted(mutes, scopes));
  const isSilenced = isMuted(mutes, [alert.report.subject]) || (present.length > 0 && loud.length === 0);
  const isWorse = !alert.report.isCritical && loud.some(({ finding }) => finding.severity === 'critical');
  if (isSilenced || (!isWorse && now - alert.toldAt < REMINDER_MS)) {
    return { alert: lasting };
  }
  const { findings, omitted } =
    loud.length === 0
      ? alert.report
      : reportOf({ ...alert.report, findings: loud.map((one) => one.finding) });
  const report = { ...alert.report, isCritical: alert.report.isCritical || isWorse, findings, omitted };
  return {
    alert: { ...lasting, report, toldAt: now },
    notice: { event: isWorse ? 'worse' : 'reminder', at: now, report },
  };
}

/** The findings that no alert has. After a mute or an excuse, a finding gets its minute anew. */
function suspectsOf(before: readonly Suspect[], told: ReadonlySet<string>, scene: Scene): readonly Suspect[] {
  const { now, mutes, sightings, byId } = scene;
  const known = new Map(before.map((suspect) => [suspect.id, suspect]));
  const seen = sightings
    .filter(({ id }) => !told.has(id))
    .toSorted((a, b) => a.finding.severity.localeCompare(b.finding.severity))
    .map(({ id, witnesses, scopes, isExcused }) => ({
      id,
      witnesses,
      since: known.get(id)?.since ?? now,
      dueAt: isExcused || isMuted(mutes, scopes) ? 0 : known.get(id)?.dueAt || now + LASTING_MS,
    }));
  const unseen = before.filter((suspect) => !byId.has(suspect.id) && isUnknown(suspect, scene));
  return [...seen, ...unseen].slice(0, Math.max(0, MAX_FAULTS - told.size));
}

interface Group {
  /** Undefined for many subjects. */
  readonly subject: Subject | undefined;
  readonly members: readonly (Sighting & Suspect)[];
}

/** One finding that is due takes the younger ones of its group along, so that they need no message of their own. */
function ripeGroups(suspects: readonly Suspect[], { byId, isSettled, now }: Scene): readonly Group[] {
  const groups = new Map<string, Group>();
  for (const suspect of isSettled ? suspects : []) {
    const sighting = byId.get(suspect.id);
    if (sighting !== undefined && suspect.dueAt > 0) {
      const key = subjectText(sighting.group);
      const members = [...(groups.get(key)?.members ?? []), { ...sighting, ...suspect }];
      groups.set(key, { subject: sighting.group, members });
    }
  }
  const ripe = [...groups.values()].filter(({ members }) => members.some(({ dueAt }) => dueAt <= now));
  return ripe.length > MAX_MESSAGES_AT_ONCE
    ? [{ subject: undefined, members: ripe.flatMap(({ members }) => members) }]
    : ripe;
}

function begin({ subject, members }: Group, number: number, ended: Watch['ended'], now: number): Alert {
  const earlier = ended.filter(({ id }) => members.some((member) => member.id === id));
  return {
    report: reportOf({
      number,
      subject,
      since: Math.min(...members.map(({ since }) => since)),
      findings: members.map(({ finding }) => finding),
      services: [...new Set(members.flatMap(({ services }) => services))],
    }),
    faults: members.map(({ id, witnesses }) => ({ id, witnesses })),
    toldAt: now,
    clearSince: 0,
    relapses: Math.max(0, ...earlier.map(({ relapses }) => relapses + 1)),
  };
}
