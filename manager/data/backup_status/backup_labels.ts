// Reads from the labels of a service and its volumes how they want their data saved. Pure.
import { posix } from 'node:path';
import type { Mount } from '../../../shared/model/container.ts';
import type { Id, Labels } from '../../../shared/model/meta.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { BACKUP_LABEL, DUMP_LABEL, EXCLUDE_LABEL } from '../../../shared/model/volumes/backup.ts';
import { labelFlag, sourceOf } from '../../../shared/task_data.ts';

/** In one label. Each is an argument of restic and a tag. */
const MAX_EXCLUDED = 50;

export type Method =
  | { readonly kind: 'excluded' }
  /** The paths that are left out are relative to the volume or folder. */
  | { readonly kind: 'files'; readonly without: readonly string[] }
  | { readonly kind: 'dump'; readonly serviceId: Id; readonly command: string };

/** A volume's labels go first. */
export function wishOf({ id, spec }: Service, mount: Mount | undefined): Method {
  const sets = [mount?.volume?.labels, spec.labels, spec.task.container.labels];
  if (mount !== undefined && sets.some((set) => entriesOf(set).some((entry) => isWhole(mount, entry)))) {
    return { kind: 'excluded' };
  }
  const files: Method = { kind: 'files', without: mount === undefined ? [] : excludedIn(mount, sets) };
  for (const labels of sets) {
    const isWanted = labelFlag(BACKUP_LABEL, labels);
    const command = labels?.[DUMP_LABEL];
    if (command && isWanted !== false) {
      return { kind: 'dump', serviceId: id, command };
    }
    if (isWanted !== undefined) {
      return isWanted ? files : { kind: 'excluded' };
    }
  }
  return files;
}

/** True if the service's label makes one dump stand for this mount and for another. It may have only one of them. */
export function sharesDump(service: Service, mount: Mount): boolean {
  const commandOf = (one: Mount) => {
    const wish = wishOf(service, one);
    return wish.kind === 'dump' && !one.readOnly && sourceOf(one) !== undefined ? wish.command : undefined;
  };
  const command = mount.volume?.labels[DUMP_LABEL] ? undefined : commandOf(mount);
  return (
    command !== undefined &&
    service.spec.task.container.mounts.some(
      (other) => commandOf(other) === command && sourceOf(other)?.name !== sourceOf(mount)?.name,
    )
  );
}

/** Names the entries that leave nothing out. */
export function excludeWarnings({ labels, task: { container } }: ServiceSpec): readonly string[] {
  const ignored = (set: Labels | undefined, mounts: readonly Mount[]) =>
    entriesOf(set).filter(
      (entry, index) =>
        index >= MAX_EXCLUDED || !mounts.some((mount) => isWhole(mount, entry) || pathIn(mount, entry)),
    );
  const entries = new Set([
    ...[labels, container.labels].flatMap((set) => ignored(set, container.mounts)),
    ...container.mounts.flatMap((mount) => ignored(mount.volume?.labels, [mount])),
  ]);
  return Array.from(
    entries,
    (entry) =>
      `${EXCLUDE_LABEL} ignores "${entry}": name up to ${MAX_EXCLUDED} paths inside a volume or bound folder, without wildcards`,
  );
}

function excludedIn(mount: Mount, sets: readonly (Labels | undefined)[]): readonly string[] {
  const entries = sets.flatMap((set) => entriesOf(set).slice(0, MAX_EXCLUDED));
  return [...new Set(entries.flatMap((entry) => pathIn(mount, entry) ?? []))].sort();
}

function entriesOf(labels: Labels | undefined): readonly string[] {
  return (labels?.[EXCLUDE_LABEL] ?? '')
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
}

/** A bound path has no labels of its own, so a service leaves it out by its target. */
function isWhole({ target }: Mount, entry: string): boolean {
  return entry.startsWith('/') && posix.resolve(entry) === posix.resolve('/', target);
}

/** @param entry as the container sees it, or relative to the mount. @returns undefined unless it is below the mount */
function pathIn({ target, volume }: Mount, entry: string): string | undefined {
  const top = posix.resolve('/', target);
  const path = posix.resolve(top, entry);
  return path.startsWith(`${top}/`) && !/[*?\p{Cc}]/u.test(entry)
    ? posix.join(volume?.subpath ?? '', path.slice(top.length + 1))
    : undefined;
}
