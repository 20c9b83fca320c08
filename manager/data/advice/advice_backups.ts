// The ways of `advice.ts` that go through a backup. They follow what the last good backup holds, because a label says only
// what the next one will hold. Pure.
import { isDatedAhead, restoreRestCommand } from '../../../shared/api/backups.ts';
import { humanDuration } from '../../../shared/formats/units.ts';
import { domainsOf } from '../../../shared/model/networks/domains.ts';
import type { Service } from '../../../shared/model/service.ts';
import { dataText } from '../../../shared/model/volumes/volume.ts';
import type { RestoredData } from '../../../shared/protocol/backup.ts';
import type { Way } from '../../../shared/protocol/data.ts';
import { shellWord } from '../../../shared/text.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import {
  type Case,
  cancelCommands,
  caseOf,
  freeingCommands,
  giveUpWay,
  targetOf,
  withGlobals,
} from './advice_case.ts';
import {
  commandsText,
  MAX_NAMED,
  referenceOf,
  replicasOf,
  scaleCommand,
  way,
  wordsOf,
} from '../words/advice_commands.ts';
import { isLostNode, isNodeAway } from '../homes/absent_nodes.ts';
import { methodOf } from '../backup_status/backups.ts';
import { type LastBackup, lastBackupOf } from '../homes/last_backup.ts';
import { type CopyRecord, hasStarted, usersOn } from '../homes/records.ts';
import { recordOf } from '../homes/spares.ts';
import { listed } from '../words/waits.ts';
import type { Site } from '../homes/whereabouts.ts';

/** @param target absent: the restore chooses */
export function backupWays(on: Case, target?: Site): readonly Way[] {
  const { view, home, names } = on;
  const saved = names
    .flatMap((name) => recordOf(view, name, home) ?? [])
    .filter((record) => lastBackupOf(view, record) !== undefined);
  const dumps = saved.filter(
    (one) => (lastBackupOf(view, one)?.holds ?? methodOf(view, one).kind) === 'dump',
  );
  const files = saved.filter((record) => !dumps.includes(record));
  if (dumps.length > 0) {
    return [dumpWay(on, dumps, files, target)];
  }
  // The state in a backup is older than the record of that backup.
  const backups = clusterOf(view)?.backups;
  if (isLostNode(view, home.nodeId) && backups !== undefined) {
    const commands = [...freeingCommands(on, target), restoreRestCommand(backups.restoredFrom?.id)];
    return [way('restore', 'bring back what the backup has with', commands)];
  }
  if (files.length === 0) {
    return [];
  }
  const commands = restoreCommands(on, files, target);
  const what = savedText(on, files, files.length === names.length);
  return [{ kind: 'restore', text: `restore ${what}: ${commandsText(commands)}`, commands }];
}

/** For a restore that finds no files of this record. */
export function adviceWithoutFiles(view: ReadView, record: CopyRecord): NonNullable<RestoredData['advice']> {
  const on = caseOf({ view }, record.copy, [record.spec.name]);
  return { dump: dumpWay(on, [record], []).text, giveUp: giveUpWay(on).text };
}

/** `the data, whose last backup is 2 hours old`. Of several backups, the oldest counts. */
function savedText({ view, now }: Case, records: readonly CopyRecord[], isAll: boolean): string {
  const backups = records.flatMap((record): LastBackup | [] => lastBackupOf(view, record) ?? []);
  const names = listed(records.map(({ spec }) => dataText(spec.name)));
  const own = isAll ? 'the data' : names;
  const other = isAll ? 'other data of that name' : `other data of the name of ${names}`;
  const what = backups.every(({ isOwn }) => isOwn) ? own : other;
  if (now === undefined) {
    return what;
  }
  const time = Math.min(...backups.map((backup) => backup.time));
  const span = humanDuration(Math.abs(now - time)).toLowerCase();
  return `${what}, whose last backup is ${isDatedAhead(time, now) ? `dated ${span} ahead` : `${span} old`}`;
}

function restoreCommand(view: ReadView, names: readonly string[], target: Site | undefined): string {
  const node = target === undefined ? '' : `--node ${referenceOf(view, target)} `;
  return `skein volume restore ${node}${wordsOf(names)}`;
}

/** A restore takes the whole group of a node that is away. On a node that is up, no task may have the data meanwhile. */
function restoreCommands(
  on: Case,
  records: readonly CopyRecord[],
  target: Site | undefined,
): readonly string[] {
  const { view, home, tasks } = on;
  const names = records.map(({ spec }) => spec.name);
  if (isNodeAway(view, home.nodeId)) {
    const site = targetOf(on, target);
    return [
      ...cancelCommands(on),
      ...freeingCommands(on, site),
      ...withGlobals(on, site, [restoreCommand(view, names.slice(0, 1), site)]),
    ];
  }
  const restore = withGlobals(on, target, [restoreCommand(view, names, target)]);
  const running = tasks.flatMap(({ serviceId }) => view.get('service', serviceId) ?? []).filter(replicasOf);
  // A restore replaces the tasks that only wait for their data.
  const isIdle = records.every(
    ({ spec, copy }) => copy.trouble !== undefined && !usersOn(view, spec.name, home.nodeId).some(hasStarted),
  );
  return running.length === 0 || (isIdle && target === undefined)
    ? [...cancelCommands(on), ...restore]
    : [...cancelCommands(on), scaleCommand(running, () => 0), ...restore, scaleCommand(running, replicasOf)];
}

/**
 * Only its program can load a dump, so that starts empty first. A visitor could then run its application's installer.
 * So the commands end before the release unless one of them stops the application.
 * @param files what the backup has of the same group as files
 */
function dumpWay(on: Case, dumps: readonly CopyRecord[], files: readonly CopyRecord[], target?: Site): Way {
  const servers = dumps.flatMap(({ copy }) => copy.writers.map(({ service }) => service));
  const existing = servers.find((name) => on.view.byName('service', name).length > 0);
  const database = existing ?? on.asker?.serviceName ?? servers[0] ?? 'data';
  const saves = dumps.slice(0, MAX_NAMED).map(({ spec }, index) => {
    const file = `${database}${dumps.length === 1 ? '' : `-${index + 1}`}.dump`;
    return `skein volume restore --stdout ${shellWord(spec.name)} > ${file}`;
  });
  const applications = applicationsOf(on.view, servers);
  const canStop =
    applications.length > 0 &&
    applications.length <= MAX_NAMED &&
    applications.every(({ spec }) => spec.mode.kind === 'replicated');
  const stop = canStop ? [scaleCommand(applications, () => 0)] : [];
  const emptied = on.names.filter((name) => !files.some(({ spec }) => spec.name === name));
  const tasks = on.tasks.filter(({ serviceId }) => !applications.some(({ id }) => id === serviceId));
  const empty = giveUpWay({ ...on, names: emptied }).commands;
  const restore = (files.length === 0 ? [] : restoreCommands({ ...on, tasks }, files, target)).filter(
    (command) => !empty.includes(command),
  );
  const steps = [
    `save it with ${commandsText(saves)}`,
    `stop its application${canStop ? ` with ${commandsText(stop)}` : ''}, so that no visitor finds an empty database`,
    `start ${database} empty with ${commandsText(empty)}`,
    ...(files.length === 0 ? [] : [`restore ${savedText(on, files, false)}, with ${commandsText(restore)}`]),
    'load the dump, and start the application',
  ];
  return {
    kind: 'dump',
    text: `load a dump of ${savedText(on, dumps, dumps.length === on.names.length)} (${steps.join('; ')})`,
    commands: canStop ? [...saves, ...stop, ...empty, ...restore] : saves,
  };
}

/** The services that share a network with the servers, and that visitors reach, also through a proxy on another network. */
function applicationsOf(view: ReadView, servers: readonly string[]): readonly Service[] {
  const networksOf = ({ spec }: Service) => spec.task.networks.map(({ target }) => target);
  const isPublic = ({ spec }: Service) =>
    domainsOf(spec).length > 0 || (spec.endpoint?.ports.length ?? 0) > 0;
  const back = new Set(servers.flatMap((name) => view.byName('service', name)).flatMap(networksOf));
  const others = [...view.all('service')].filter(
    (service) =>
      !servers.includes(service.spec.name) &&
      (service.spec.mode.kind === 'global' || replicasOf(service) > 0),
  );
  const isNeighbour = (service: Service) => networksOf(service).some((id) => back.has(id));
  const front = new Set(
    others.filter((service) => isPublic(service) && !isNeighbour(service)).flatMap(networksOf),
  );
  return others
    .filter(isNeighbour)
    .filter((service) => isPublic(service) || networksOf(service).some((id) => front.has(id)));
}
