// Judges where the cluster's data is: copies that were left behind, and services that share a name but not the files. Pure.
import { namesText } from '../formats/amount_text.ts';
import type { Service } from '../model/service.ts';
import { dataText, isFolder, nameBeforeAside } from '../model/volumes/volume.ts';
import { type DataCopy, isAway } from '../protocol/data.ts';
import { shellWord } from '../text.ts';
import { type Finding, START_DAEMON } from './finding.ts';

/** People paste the doctor's commands, so these findings have one that deletes nothing. */
const SHOWN = { check: 'data', node: '', command: 'skein volume ls --cluster' } as const;

export function checkData(copies: readonly DataCopy[]): readonly Finding[] {
  const left = copies.filter(({ state, users }) => state === 'left' && users.length === 0);
  // Two homes of one name tell of each other. One finding is enough.
  const split = new Map(copies.filter(({ apart }) => apart.length > 0).map((copy) => [copy.name, copy]));
  const drained = copies.filter(({ state, absence }) => state === 'home' && absence === 'drained');
  const aside = copies.filter(
    ({ name, state, users }) => state === 'copy' && users.length === 0 && nameBeforeAside(name) !== undefined,
  );
  const shared = new Map(copies.filter(({ state }) => state === 'shared').map((copy) => [copy.name, copy]));
  const local = copies.filter(({ name, state }) => !isFolder(name) && (state === 'home' || state === 'copy'));
  return [
    ...copies.flatMap(abandoned),
    ...left.map(leftBehind),
    ...(aside.length === 0 ? [] : [setAside(aside)]),
    ...drained.flatMap(onDrainedNode),
    ...Array.from(split.values(), runApart),
    ...local.flatMap((copy) => besideShared(copy, shared.get(copy.name))),
  ];
}

/** For a node that is not ready. @param copies undefined if the leader cannot list them */
export function removalAdvice(nodeId: string, copies: readonly DataCopy[] | undefined): string {
  const removal = `remove it: skein node rm --force ${nodeId}`;
  if (copies === undefined) {
    return `Its removal gives up the data in its volumes. If it is gone for good, ${removal}`;
  }
  const used = copies
    .filter((copy) => copy.nodeId === nodeId)
    .filter(({ state, users }) => state === 'home' || (state !== 'shared' && users.length > 0));
  const names = (some: readonly DataCopy[]) => namesText(some.map(({ name }) => dataText(name)));
  const kept = used.filter(({ outlivesNode }) => outlivesNode);
  const lost = used.filter(({ outlivesNode }) => !outlivesNode);
  return [
    ...(kept.length > 0
      ? [`A backup or a copy has ${names(kept)}, so tasks wait for that also after its removal.`]
      : []),
    ...(lost.length > 0 ? [`Its removal gives up ${names(lost)}.`] : []),
    `If it is gone for good, ${removal}`,
  ].join(' ');
}

/** The commands for a service that waits for its data. Giving up is never among them. Empty if no way has a command. */
export function waitCommands(service: string, copies: readonly DataCopy[]): Partial<Finding> {
  const home = copies.find(
    ({ state, users, replicas, ways }) =>
      state === 'home' && users.includes(service) && replicas.length > 0 && ways,
  );
  const lines = (home?.ways ?? [])
    .filter(({ kind, commands }) => kind !== 'give-up' && commands.length > 0)
    .map(({ commands }) => commands.join(' && '));
  const [first] = home?.ways ?? [];
  if (first?.commands.length === 0 && home?.absence === 'down') {
    return { node: home.hostname, command: START_DAEMON, otherwise: lines };
  }
  const [command, ...otherwise] = lines;
  // A disk that comes back keeps more than a backup, and no command of skein brings it.
  const needsHands = first?.commands.length === 0 && home?.absence !== 'removed';
  return command === undefined || needsHands ? { otherwise: lines } : { command, otherwise };
}

/** A global service has no task on a node that is away, so no task tells of its wait. */
export function globalWait({ spec }: Service, copies: readonly DataCopy[]): readonly Finding[] {
  const homes =
    spec.mode.kind === 'global' ? copies.filter(({ replicas }) => replicas.includes(spec.name)) : [];
  return homes
    .filter(isAway)
    .slice(0, 1)
    .map(({ name, hostname, absence, ways = [] }) => ({
      ...SHOWN,
      kind: 'data-awaited',
      severity: 'critical',
      subject: { kind: 'service', name: spec.name },
      problem: `${spec.name} waits for ${hostname} (${absence}), the home of ${dataText(name)}: ${ways.map(({ text }) => text).join(', or ')}.`,
      ...waitCommands(spec.name, copies),
    }));
}

function abandoned({ name, hostname, abandonment }: DataCopy): readonly Finding[] {
  if (abandonment === undefined) {
    return [];
  }
  return [
    {
      ...SHOWN,
      kind: 'data-abandoned',
      severity: abandonment.isDatabase ? 'critical' : 'warning',
      subject: { kind: 'data', name },
      aspect: `left on ${hostname}`,
      problem: abandonment.text,
    },
  ];
}

/** The leader names a removal only where that loses nothing. */
function leftBehind({ name, hostname, ways: [removal] = [] }: DataCopy): Finding {
  const advice =
    removal === undefined ? 'It may have data that no other copy has' : `If nobody needs it, ${removal.text}`;
  return {
    ...SHOWN,
    kind: 'data-unused',
    severity: 'note',
    problem: `A copy of ${dataText(name)} was left behind on ${hostname}. ${advice}.`,
  };
}

function setAside(copies: readonly DataCopy[]): Finding {
  const names = namesText(copies.map(({ name, hostname }) => `${name} on ${hostname}`));
  return {
    ...SHOWN,
    kind: 'data-unused',
    severity: 'note',
    problem: `Moves or restores have set aside ${names}. Such a volume takes room, and may have data that no other copy has. To go back to one, give its name to \`skein volume use\`.`,
  };
}

function onDrainedNode({ name, hostname, ways = [] }: DataCopy): readonly Finding[] {
  return ways
    .filter(({ kind }) => kind === 'move' || kind === 'restore')
    .map(({ text }) => ({
      ...SHOWN,
      kind: 'data-drained',
      severity: 'note',
      problem: `The home of ${dataText(name)} is ${hostname}, which is drained. Before you retire that node, ${text}.`,
    }));
}

function besideShared({ name, hostname }: DataCopy, shared: DataCopy | undefined): readonly Finding[] {
  if (shared === undefined) {
    return [];
  }
  return [
    {
      ...SHOWN,
      kind: 'data-split',
      severity: 'warning',
      subject: { kind: 'data', name },
      aspect: `local on ${hostname}`,
      problem: `The volume ${name} is local on ${hostname}, but ${shared.hostname} has it from a plugin or a file server. Their files differ: keep one of the two.`,
    },
  ];
}

function runApart({ name, hostname, users, apart }: DataCopy): Finding {
  return {
    ...SHOWN,
    kind: 'data-split',
    severity: 'warning',
    subject: { kind: 'data', name },
    aspect: 'apart',
    problem: `The ${dataText(name)} has other files for ${namesText(apart)} than for ${namesText(users)} on ${hostname}. If all should use the files on ${hostname}, run \`skein volume use --node ${shellWord(hostname)} ${shellWord(name)}\`. If not, give each its own name.`,
  };
}
