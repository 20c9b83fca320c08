// How files of a compose project reach a volume. The deploy packs them into an archive, and labels of the mount name it. The
// node unpacks it before the container starts.

/** The archive's name, which changes with its content. A small archive is the service's config of this name. */
export const FILES_LABEL = 'skein.files';
/** A large archive is the only layer of this image: `NAME@sha256:ID`. */
export const FILES_IMAGE_LABEL = 'skein.files.image';
/** `true`: the archive fills only an empty volume. */
export const FILES_ONCE_LABEL = 'skein.files.once';
/** Paths in the volume, one on each line. They are data: only the first archive fills them. */
export const FILES_DATA_LABEL = 'skein.files.data';
/** `true`: a person has agreed that this archive removes many files. */
export const FILES_REMOVE_LABEL = 'skein.files.remove';
/** The path in the project that the volume stands for. The node creates a missing subpath of such a volume. */
export const PROJECT_PATH_LABEL = 'skein.files.path';

/** The folder in the archive that becomes the volume's top. */
export const ARCHIVE_ROOT = 'files';
/** Every start may have to unpack that much. */
export const MAX_SHIPPED_BYTES = 1024 ** 3;
export const MAX_SHIPPED_FILES = 200_000;

/** Code loses a few files in a release. A checkout that lacks the uploads loses more. */
const MANY_FILES = 10;

/** Files and links, without folders. A path has one character for each byte. Equal contents have equal texts. */
export type FileList = readonly (readonly [path: string, content: string])[];

/** What the last archive has left in a volume. */
export interface ShippedState {
  readonly Archive: string;
  /** The number of its files. */
  readonly Total: number;
  /** Those that the next archive may remove or replace, because the application has not changed them. */
  readonly Files: FileList;
}

/**
 * The removed files that may be users' files which a checkout lacks. Empty for a small removal.
 * @param before the paths of the files in the old version, as far as they are known
 * @param after those of the new version
 * @param total the number of files in the old version
 */
export function largeRemoval(
  gone: readonly string[],
  before: readonly string[],
  after: readonly string[],
  total = before.length,
): readonly string[] {
  const removed = withoutRenamed(gone, before, after);
  if (removed.length >= MANY_FILES || (removed.length > 1 && removed.length > total / 2)) {
    return removed;
  }
  // A checkout often has a hidden file in such a folder, for example .gitkeep.
  const isEmptied = (folder: string) =>
    removed.filter((path) => isAmong(path, [folder])).length > 1 &&
    !after.some((path) => isAmong(path, [folder]) && !/\/\.[^/]*$/.test(path));
  return removed.filter((path) => foldersOf(path).some(isEmptied));
}

/**
 * A build writes app.3c4d.js in place of app.1a2b.js, perhaps in a folder with a new name, and perhaps fewer of them.
 * So files count as renamed if the same place gets at least half as many new files with their ending.
 */
function withoutRenamed(
  gone: readonly string[],
  before: readonly string[],
  after: readonly string[],
): readonly string[] {
  const earlierFolders = new Set(before.flatMap(foldersOf));
  const lastingFolders = new Set(after.flatMap(foldersOf).filter((folder) => earlierFolders.has(folder)));
  const kindOf = (path: string) => {
    const place = foldersOf(path).findLast((folder) => lastingFolders.has(folder)) ?? '';
    const [ending = ''] = /\.[^./]*$/.exec(path) ?? [];
    return `${place}/${ending}`;
  };
  const known = new Set(before);
  const added = countsOf(after.filter((path) => !known.has(path)).map(kindOf));
  const lost = countsOf(gone.map(kindOf));
  return gone.filter((path) => 2 * (added.get(kindOf(path)) ?? 0) < (lost.get(kindOf(path)) ?? 0));
}

function countsOf(kinds: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const kind of kinds) {
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
  }
  return counts;
}

function foldersOf(path: string): readonly string[] {
  return Array.from(path.matchAll(/\//g), ({ index }) => path.slice(0, index));
}

export function fileContent(digest: string): string {
  return `file ${digest}`;
}

export function linkContent(target: string): string {
  return `link ${target}`;
}

/** The paths of `FILES_DATA_LABEL`. */
export function dataPathsIn(labels: Readonly<Record<string, string>>): readonly string[] {
  return labels[FILES_DATA_LABEL]?.split('\n') ?? [];
}

export function isAmong(path: string, folders: readonly string[]): boolean {
  return folders.some((folder) => `${path}/`.startsWith(`${folder}/`));
}

/** The name of the image that carries a large archive. */
export function carrierName(archive: string): string {
  return `localhost/skein-files:${archive}`;
}

/** The target of a config that holds an archive. The container does not get it. */
export function archiveTarget(name: string): string {
  return `/run/skein-files/${name}`;
}

/** True if a file of this name shows that a database owns its whole folder. */
export function marksDatabase(name: string): boolean {
  return /^(?:PG_VERSION|ibdata1|aria_log_control|WiredTiger|appendonlydir|master\.mdf|node\.lock|chunks_head|influxd\.bolt|mnesia|\.minio\.sys|MANIFEST-\d+)$/.test(
    name,
  );
}

export function isDatabaseFile(name: string): boolean {
  return /\.(?:db3?|sqlite3?|duckdb|rdb|aof)(?:[-.](?:wal|shm|journal))?$/.test(name);
}
