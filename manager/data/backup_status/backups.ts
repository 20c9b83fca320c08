// Says how each home is backed up, and how that last went. It reads only the store, so every manager can answer. Pure.
import type {
  BackupFacts,
  BackupStatus,
  DataBackup,
  LeftOutData,
  Soundness,
} from '../../../shared/api/backups.ts';
import type { Mount } from '../../../shared/model/container.ts';
import type { Service } from '../../../shared/model/service.ts';
import { PAUSED_FOR_BACKUP } from '../../../shared/model/task.ts';
import { hasFeature, managerUpgradeProblem } from '../../../shared/model/features.ts';
import { type BackupOutcome, type ClusterBackups, NO_OUTCOME } from '../../../shared/model/volumes/backup.ts';
import { nameFor, sourceOf } from '../../../shared/task_data.ts';
import { withLastGood } from './backup_outcomes.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { gapsOfService, MAX_GAPS } from './backup_gaps.ts';
import { type Method, wishOf } from './backup_labels.ts';
import { lastBackupOf } from '../homes/last_backup.ts';
import { isNodeAway } from '../homes/absent_nodes.ts';
import { type CopyRecord, isCopyRecord, writerOf } from '../homes/records.ts';

/** The web page shows the data of so many replicas of a service. */
const MAX_SHOWN_SLOTS = 100;

function isLocalHome({ copy }: Pick<CopyRecord, 'copy'>): boolean {
  return copy.state === 'home' && copy.storage === 'local';
}

export function localHomes(view: ReadView): readonly CopyRecord[] {
  return [...view.all('volume')].filter(isCopyRecord).filter(isLocalHome);
}

/** If the writers disagree, the method that saves most wins. */
export function methodOf(view: ReadView, { spec, copy }: CopyRecord): Method {
  const wishes = copy.writers.flatMap(({ service: name, slot }) =>
    view.byName('service', name).map((service) => wishOf(service, mountOf(view, service, slot, spec.name))),
  );
  const [files, ...others] = wishes.filter((wish) => wish.kind === 'files');
  if (files === undefined) {
    return wishes.find(({ kind }) => kind === 'dump') ?? wishes[0] ?? { kind: 'files', without: [] };
  }
  const node = view.get('node', copy.nodeId);
  // A node of 1.1.0 saves everything.
  const isAble = node === undefined || hasFeature(node, 'backup-rules');
  const isAgreed = (path: string) => isAble && others.every(({ without }) => without.includes(path));
  return { kind: 'files', without: files.without.filter(isAgreed) };
}

export function mountOf(view: ReadView, service: Service, slot: number, name: string): Mount | undefined {
  return service.spec.task.container.mounts.find((mount) => nameOf(view, service, slot, mount) === name);
}

export function backupStatus(view: ReadView): BackupStatus {
  const backups = clusterOf(view)?.backups;
  const data = localHomes(view).map((home) => dataBackup(view, home));
  return {
    ...(backups && {
      Cluster: {
        Repository: backups.settings.target.repository,
        ...(backups.repositoryId !== undefined && { RepositoryID: backups.repositoryId }),
        Schedule: backups.settings.schedule,
        Keep: backups.settings.keep,
        KeepHourly: backups.settings.periods?.hourly ?? 0,
        KeepDaily: backups.settings.periods?.daily ?? 0,
        KeepWeekly: backups.settings.periods?.weekly ?? 0,
        KeepMonthly: backups.settings.periods?.monthly ?? 0,
        AppendOnly: backups.settings.isAppendOnly === true,
        Paused: backups.isPaused,
        NextAt: backups.dueAt,
        PruneError: backups.pruneError,
        ...factsOf(backups.outcome),
        ...(managersKnowChecks(view) && soundnessOf(backups)),
      },
    }),
    Data: data,
    LeftOut: [...view.all('service')]
      .flatMap((service) => leftOutOfService(view, service))
      .slice(0, MAX_GAPS),
    PausedTasks: backups === undefined ? [] : pausedTasks(view),
  };
}

export function managersKnowChecks(view: ReadView): boolean {
  return managerUpgradeProblem(view.managers(), 'findings', '') === undefined;
}

function soundnessOf({ check, failedRestore, restoredFrom }: ClusterBackups): Soundness {
  return {
    CheckedAt: check?.checkedAt ?? 0,
    Damage: check?.damage ?? '',
    CorruptFiles: check?.corruptFiles ?? [],
    DamagedBackups: check?.damagedBackups ?? [],
    RestoreError: failedRestore?.error ?? '',
    RestoredFrom: restoredFrom?.id ?? '',
  };
}

/** What the service writes, and no backup saves. */
export function leftOutOfService(view: ReadView, service: Service): readonly LeftOutData[] {
  return gapsOfService(view, service, (name) =>
    view
      .byName('volume', name)
      .filter(isCopyRecord)
      .some((home) => isLocalHome(home) && methodOf(view, home).kind === 'dump'),
  );
}

function pausedTasks(view: ReadView): readonly string[] {
  const nodeIds = new Set(localHomes(view).map(({ copy }) => copy.nodeId));
  return [...nodeIds]
    .filter((nodeId) => !isNodeAway(view, nodeId))
    .flatMap((nodeId) => view.tasksByNode(nodeId))
    .filter(({ status }) => status.state === 'running' && status.errorCode === PAUSED_FOR_BACKUP)
    .map(({ serviceName, slot, nodeId }) => `${serviceName}.${slot || nodeId}`);
}

function factsOf({ goodAt, oldAt, error }: BackupOutcome = NO_OUTCOME): BackupFacts {
  return { GoodAt: goodAt, OldAt: oldAt, Error: error };
}

export function dataBackup(view: ReadView, home: CopyRecord): DataBackup {
  const { spec, copy } = home;
  const method = methodOf(view, home);
  const last = lastBackupOf(view, home);
  const backups = clusterOf(view)?.backups;
  const schedule = backups?.settings.schedule ?? '';
  const failedRestore = backups?.failedRestore;
  return {
    Name: spec.name,
    Node: copy.hostname,
    Method: method.kind,
    ...factsOf(last?.isOwn ? withLastGood(copy.backup, { time: last.time }, schedule) : copy.backup),
    ...(failedRestore?.names.includes(spec.name) && { Error: failedRestore.error }),
    ...(method.kind === 'files' && method.without.length > 0 && { Without: method.without }),
    ...(last?.isOwn === false && { EarlierAt: last.time }),
    ...(last?.holds && { Holds: last.holds }),
    ...(isUnused(view, home) && { Unused: true }),
  };
}

/** A name with a placeholder may be this one again after a scale. */
export function isUnused(view: ReadView, { spec, copy }: CopyRecord): boolean {
  const mounts = copy.writers
    .flatMap(({ service }) => view.byName('service', service))
    .flatMap((service) => service.spec.task.container.mounts);
  return view.servicesByData(spec.name).length === 0 && !mounts.some(({ source }) => source.includes('{{'));
}

/** Of the data that the service writes. */
export function backupsOfService(view: ReadView, service: Service): readonly DataBackup[] {
  const { mode, task, name } = service.spec;
  const slots = mode.kind === 'replicated' ? Math.min(Math.max(1, mode.replicas), MAX_SHOWN_SLOTS) : 1;
  const names = task.container.mounts.flatMap((mount) =>
    Array.from({ length: mount.source.includes('{{') ? slots : 1 }, (_, index) =>
      nameOf(view, service, index + 1, mount),
    ),
  );
  return [...new Set(names)]
    .flatMap((data) => (data === undefined ? [] : view.byName('volume', data)))
    .filter(isCopyRecord)
    .filter((home) => isLocalHome(home) && writerOf(home.copy, name) !== undefined)
    .map((home) => dataBackup(view, home));
}

function nameOf(view: ReadView, { id }: Service, slot: number, mount: Mount): string | undefined {
  const source = sourceOf(mount)?.name;
  const [task] = view.tasksBySlot(id, slot);
  return source === undefined || task === undefined ? source : nameFor(task, source);
}
