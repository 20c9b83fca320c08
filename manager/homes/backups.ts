// Says how each home is backed up, and how that last went. It reads only the store, so every manager can answer. Pure.
import type { BackupFacts, BackupStatus, DataBackup } from '../../shared/api/backups.ts';
import type { Mount } from '../../shared/model/container.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Service } from '../../shared/model/service.ts';
import {
  BACKUP_LABEL,
  type BackupOutcome,
  DUMP_LABEL,
  NO_OUTCOME,
} from '../../shared/model/volumes/backup.ts';
import { labelFlag, nameFor, sourceOf } from '../../shared/task_data.ts';
import type { ReadView } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { type CopyRecord, isCopyRecord, writerOf } from './records.ts';

/** The web page shows the data of so many replicas of a service. */
const MAX_SHOWN_SLOTS = 100;

export type Method =
  | { readonly kind: 'files' | 'excluded' }
  | { readonly kind: 'dump'; readonly serviceId: Id; readonly command: string };

function isLocalHome({ copy }: Pick<CopyRecord, 'copy'>): boolean {
  return copy.state === 'home' && copy.storage === 'local';
}

export function localHomes(view: ReadView): readonly CopyRecord[] {
  return [...view.all('volume')].filter(isCopyRecord).filter(isLocalHome);
}

export function isLostNode(view: ReadView, nodeId: Id): boolean {
  return clusterOf(view)?.lostNodes?.some((lost) => lost.nodeId === nodeId) === true;
}

export function isNodeAway(view: ReadView, nodeId: Id): boolean {
  return (view.get('node', nodeId)?.status.state ?? 'down') === 'down';
}

/** If the writers disagree, the method that saves most wins. */
export function methodOf(view: ReadView, { spec, copy }: CopyRecord): Method {
  const wishes = copy.writers.flatMap(({ service: name, slot }) =>
    view.byName('service', name).map((service) => wishOf(service, mountOf(view, service, slot, spec.name))),
  );
  const first = (kind: Method['kind']) => wishes.find((wish) => wish.kind === kind);
  return first('files') ?? first('dump') ?? first('excluded') ?? { kind: 'files' };
}

export function mountOf(view: ReadView, service: Service, slot: number, name: string): Mount | undefined {
  return service.spec.task.container.mounts.find((mount) => nameOf(view, service, slot, mount) === name);
}

export function backupStatus(view: ReadView): BackupStatus {
  const backups = clusterOf(view)?.backups;
  return {
    ...(backups && {
      Cluster: {
        Repository: backups.settings.target.repository,
        Schedule: backups.settings.schedule,
        Keep: backups.settings.keep,
        Paused: backups.isPaused,
        NextAt: backups.dueAt,
        PruneError: backups.pruneError,
        ...factsOf(backups.outcome),
      },
    }),
    Data: localHomes(view).map((home) => dataBackup(view, home)),
  };
}

function factsOf({ goodAt, oldAt, error }: BackupOutcome = NO_OUTCOME): BackupFacts {
  return { GoodAt: goodAt, OldAt: oldAt, Error: error };
}

export function dataBackup(view: ReadView, home: CopyRecord): DataBackup {
  const { spec, copy } = home;
  return { Name: spec.name, Node: copy.hostname, Method: methodOf(view, home).kind, ...factsOf(copy.backup) };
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

/** A volume's labels go first. */
function wishOf({ id, spec }: Service, mount: Mount | undefined): Method {
  for (const labels of [mount?.volume?.labels, spec.labels, spec.task.container.labels]) {
    const isWanted = labelFlag(BACKUP_LABEL, labels);
    const command = labels?.[DUMP_LABEL];
    if (command && isWanted !== false) {
      return { kind: 'dump', serviceId: id, command };
    }
    if (isWanted !== undefined) {
      return { kind: isWanted ? 'files' : 'excluded' };
    }
  }
  return { kind: 'files' };
}
