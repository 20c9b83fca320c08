// Reads the size limits of a log from the options of its driver. Unknown options are ignored here, because they can only be
// in specs of releases before 1.0.0: new specs with them are refused. Pure.
import {
  isServerDriver,
  storedLogDriverMistake,
  parseLogFiles,
  parseLogFlag,
  parseLogSize,
} from '../../../shared/logging/log_driver.ts';
import type { LogDriver } from '../../../shared/model/cluster.ts';
import { badSpec } from '../errors.ts';

/** Docker's json-file has no limit by default, and so fills disks. Docker's documentation advises these limits. */
const DEFAULT_MAX_BYTES = 10 * 1024 * 1024;
const DEFAULT_MAX_FILES = 3;
/** A smaller file would be rotated after every few lines. */
const MIN_BYTES = 4096;
/**
 * conmon writes files of at least this size. A busy container would fill smaller ones faster than skeind can link them, and
 * lines would be lost. Readers still get no more than the user's limit.
 */
const MIN_FILE_BYTES = 4 * 1024 * 1024;
const BUFFER_OPTIONS = ['max-buffer-size', 'fluentd-buffer-limit'] as const;

export interface LogLimits {
  readonly maxBytes: number;
  /** 0 for the driver `none`, which keeps no log. */
  readonly maxFiles: number;
  /** conmon begins a new file at this size. */
  readonly fileBytes: number;
  /** Whether older files are compressed. */
  readonly isCompressed: boolean;
}

/** @throws SkeinError `bad-container-spec` */
export function logLimits(driver: LogDriver | undefined): LogLimits {
  const { name = '', options = {} } = driver ?? {};
  return isServerDriver(name) ? cacheLimits({ name, options }) : fileLimits({ name, options });
}

/** True if the user has asked for less than the default. Then the lines that rotation drops are not wanted. */
export function isSmallLog({ maxBytes, maxFiles }: LogLimits): boolean {
  return maxBytes * maxFiles < DEFAULT_MAX_BYTES * DEFAULT_MAX_FILES;
}

/** The log is also the buffer for lines that the server has not taken. So it holds at least the buffer that the user asks for. */
function cacheLimits(driver: LogDriver): LogLimits {
  const mistake = storedLogDriverMistake(driver);
  if (mistake !== undefined) {
    throw badSpec(mistake);
  }
  const options = Object.entries(driver.options).map(([key, value]) => [key.replace(/^cache-/, ''), value]);
  const limits = fileLimits({ name: 'local', options: Object.fromEntries(options) });
  const bufferBytes = Math.max(...BUFFER_OPTIONS.map((key) => parseLogSize(driver.options[key] ?? '') ?? 0));
  // One more, because the newest file may be nearly empty.
  return { ...limits, maxFiles: Math.max(limits.maxFiles, Math.ceil(bufferBytes / limits.maxBytes) + 1) };
}

function fileLimits({ name, options }: LogDriver): LogLimits {
  const { 'max-size': size, 'max-file': files, compress = 'false' } = options;
  const heeded = {
    ...(size !== undefined && { 'max-size': size }),
    ...(files !== undefined && { 'max-file': files }),
  };
  const mistake = storedLogDriverMistake({ name, options: heeded });
  if (mistake !== undefined) {
    throw badSpec(mistake);
  }
  const maxBytes = Math.max(parseLogSize(size ?? '') ?? DEFAULT_MAX_BYTES, MIN_BYTES);
  const fileBytes = Math.max(maxBytes, MIN_FILE_BYTES);
  return {
    maxBytes,
    fileBytes,
    // Small logs are read from the middle of a file, which does not work with a compressed one.
    isCompressed: fileBytes === maxBytes && parseLogFlag(compress) === true,
    maxFiles: name === 'none' ? 0 : (parseLogFiles(files ?? '') ?? DEFAULT_MAX_FILES),
  };
}
