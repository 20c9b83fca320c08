// Counts what a new archive removes and replaces in a writable folder, and refuses a large removal. Pure.
import { posix } from 'node:path';
import {
  dataPathsIn,
  FILES_LABEL,
  FILES_ONCE_LABEL,
  FILES_REMOVE_LABEL,
  type FileList,
  isAmong,
  isDatabaseFile,
  largeRemoval,
  PROJECT_PATH_LABEL,
  type ShippedState,
} from '../../../shared/api/shipped_files.ts';
import { readable } from '../../../shared/file_tree/names.ts';
import { counted } from '../../../shared/formats/amount_text.ts';
import type { Mount, ServiceSpec } from '../../client/types.ts';
import { printable } from '../../format/cells.ts';
import { DATA_KEY } from '../compose/project.ts';
import { mountsOf, volumeLabels, withMounts, withVolumeLabels } from '../model.ts';

const EXAMPLES = 3;

/** In one copy of a volume. */
export interface FileChange {
  /** In the project. */
  readonly path: string;
  readonly volume: string;
  readonly hostname: string;
  /** Paths in the volume. */
  readonly removed: readonly string[];
  /** Those of them that make the removal a large one. */
  readonly guarded: readonly string[];
  readonly replaced: number;
  /** Paths that both the project and the application have changed. */
  readonly conflicts: readonly string[];
  readonly total: number;
}

/** The archive that changes the files of this mount's volume. Undefined if there is none. */
export function mergedArchive(mount: Mount): string | undefined {
  const labels = volumeLabels(mount);
  return mount.Source && labels[FILES_ONCE_LABEL] !== 'true' ? labels[FILES_LABEL] : undefined;
}

/** @param dataPaths in the volume */
export function compareFiles(
  before: Omit<ShippedState, 'Archive'>,
  after: FileList,
  dataPaths: readonly string[],
): Pick<FileChange, 'removed' | 'guarded' | 'replaced' | 'total'> {
  const next = new Map(after);
  const changed = before.Files.filter(
    ([path, content]) => next.get(path) !== content && !isAmong(readable(path), dataPaths),
  );
  const removed = changed
    .filter(([path]) => !next.has(path))
    .map(([path]) => readable(path))
    .sort();
  const pathsOf = (files: FileList) => files.map(([path]) => readable(path));
  return {
    removed,
    guarded: largeRemoval(removed, pathsOf(before.Files), pathsOf(after), before.Total),
    replaced: changed.length - removed.length,
    total: before.Total,
  };
}

/** The files that the project has changed, and that the node no longer has as they were shipped. */
export function conflictsAmong(
  shipped: FileList,
  untouched: FileList,
  after: FileList,
  dataPaths: readonly string[],
): readonly string[] {
  const next = new Map(after);
  const free = new Map(untouched);
  return shipped
    .filter(([path, content]) => !free.has(path) && (next.get(path) ?? content) !== content)
    .map(([path]) => readable(path))
    .filter((path) => !isAmong(path, dataPaths) && !isDatabaseFile(path));
}

export function conflictWarnings({ path, hostname, conflicts }: FileChange): readonly string[] {
  return conflicts.length === 0
    ? []
    : [
        `${path} on ${hostname} keeps the application's version of ${examplesOf(conflicts)}. To replace it, use \`skein cp\``,
      ];
}

function examplesOf(paths: readonly string[]): string {
  return [...paths.slice(0, EXAMPLES).map(printable), ...(paths.length > EXAMPLES ? ['…'] : [])].join(', ');
}

export function changeText({ path, hostname, removed, replaced }: FileChange): string {
  const parts = [
    ...(removed.length === 0 ? [] : [`removes ${counted(removed.length, 'file')} (${examplesOf(removed)})`]),
    ...(replaced === 0 ? [] : [`replaces ${counted(replaced, 'file')}`]),
  ];
  return `${path} on ${hostname}: ${parts.join(', ')}`;
}

/** Says where removed files can be found. */
export function asideTexts(changes: readonly FileChange[]): readonly string[] {
  return changes
    .filter(({ removed }) => removed.length > 0)
    .map(
      ({ path, volume }) =>
        `the node keeps what leaves ${path} in volumes/${volume}/replaced of its data folder. Paths under ${DATA_KEY} lose no file`,
    );
}

export function removalProblems(changes: readonly FileChange[]): readonly string[] {
  return changes
    .filter(({ guarded }) => guarded.length > 0)
    .map(
      ({ path, hostname, removed, guarded, total }) =>
        `${path} on ${hostname} would lose ${removed.length} of its ${total} shipped files. ${removalAdvice(`${path}/${commonFolder(guarded)}`)}`,
    );
}

export function removalAdvice(folder: string): string {
  const key = `${DATA_KEY}: [${JSON.stringify(printable(folder.replace(/\/\.$/, '')))}]`;
  return `To keep them, deploy with \`${key}\` at the top of the compose file. To remove them, add --remove-files`;
}

/** Names the paths into which an earlier release shipped files, and which have become data since. */
export function laterDataWarnings(
  earlier: readonly ServiceSpec[],
  sent: readonly ServiceSpec[],
): readonly string[] {
  const dataOf = (specs: readonly ServiceSpec[]) =>
    specs.flatMap(mountsOf).flatMap((mount) => {
      const labels = volumeLabels(mount);
      const path = labels[PROJECT_PATH_LABEL] ?? '';
      return labels[FILES_ONCE_LABEL] === 'true' ? path : dataPathsIn(labels).map((one) => `${path}/${one}`);
    });
  const known = new Set(dataOf(earlier));
  return [...new Set(dataOf(sent))]
    .filter((path) => !known.has(path))
    .map(
      (path) =>
        `${path} is data now, so its earlier files do not return. Copy those that you need with \`skein cp\``,
    );
}

/** Without this label, a node removes no large number of files. */
export function withRemovalAllowed(spec: ServiceSpec): ServiceSpec {
  const allowed = (mount: Mount) =>
    mergedArchive(mount) === undefined ? mount : withVolumeLabels(mount, { [FILES_REMOVE_LABEL]: 'true' });
  return withMounts(spec, mountsOf(spec).map(allowed));
}

/** The top folder that has all of the paths, or `.`. The users' next files may lie beside a deeper one. */
function commonFolder(paths: readonly string[]): string {
  const [top = '.', other] = new Set(paths.map((path) => posix.dirname(path).split('/')[0]));
  return other === undefined ? top : '.';
}
