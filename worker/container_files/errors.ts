// Errors of the files in containers, in Docker's words where its clients know them.
//
// no-such-file          the container has no file of that path
// not-a-directory       an archive can only be unpacked into a directory
// read-only             the container's root, or the volume there, cannot be written to
// container-ended       a task's container has ended, and its files with it
// client-idle           the client neither took nor sent anything for too long
// file-helper-failed    the helper process ended without an answer
// needs-lower-files     the kernel stored a change that a layer cannot hold
import { SkeinError } from '../../shared/errors.ts';
import { readable } from '../../shared/file_tree/names.ts';

export function noSuchFile(path: string, container: string): SkeinError {
  return new SkeinError(
    'not-found',
    'no-such-file',
    `Could not find the file ${readable(path)} in container ${container}`,
  );
}

export function notADirectory(): SkeinError {
  return new SkeinError('invalid', 'not-a-directory', 'extraction point is not a directory');
}

export function readOnly(isRoot: boolean): SkeinError {
  return new SkeinError(
    'denied',
    'read-only',
    isRoot ? 'container rootfs is marked read-only' : 'mounted volume is marked read-only',
  );
}

export function containerEnded(container: string): SkeinError {
  return new SkeinError(
    'conflict',
    'container-ended',
    `container ${container} has ended: the files of a task are removed with it`,
  );
}

export function clientIdle(limitMs: number): SkeinError {
  return new SkeinError(
    'timeout',
    'client-idle',
    `the client neither took nor sent anything for ${limitMs / 1000} seconds`,
  );
}

export function helperFailed(problem: string): SkeinError {
  return new SkeinError(
    'internal',
    'file-helper-failed',
    `the process for the files of containers failed: ${problem.trim() || 'it was killed'}`,
  );
}

export function needsLowerFiles(path: string): SkeinError {
  return new SkeinError(
    'not-implemented',
    'needs-lower-files',
    `not implemented: a layer with ${readable(path)}, which overlayfs stored as a reference (redirect_dir or metacopy): turn both off, and copy the file in the container`,
  );
}
