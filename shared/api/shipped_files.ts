// How files of a compose project reach a volume. The deploy packs them into an archive, and labels of the mount name it. The
// node unpacks it before the container starts.

/** The archive's name, which changes with its content. A small archive is the service's config of this name. */
export const FILES_LABEL = 'skein.files';
/** A large archive is the only layer of this image: `NAME@sha256:ID`. */
export const FILES_IMAGE_LABEL = 'skein.files.image';
/** `true`: the archive fills only an empty volume. */
export const FILES_ONCE_LABEL = 'skein.files.once';
/** The path in the project that the volume stands for. The node creates a missing subpath of such a volume. */
export const PROJECT_PATH_LABEL = 'skein.files.path';

/** The folder in the archive that becomes the volume's top. */
export const ARCHIVE_ROOT = 'files';
/** Every start may have to unpack that much. */
export const MAX_SHIPPED_BYTES = 1024 ** 3;
export const MAX_SHIPPED_FILES = 200_000;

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
