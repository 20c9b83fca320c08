// crun before 1.20 leaves a command without a terminal in process group 0, so tools cannot end it together with its children.
// The image's `setsid` mends that: it makes a session, and then becomes the command.
import { stat } from 'node:fs/promises';
import { posix } from 'node:path';
import { resolveInRoot } from '../bundle/rootfs.ts';
import type { OciProcess } from '../spec/oci_spec.ts';

const SETSID = ['/usr/bin/setsid', '/bin/setsid'];
/** Folders of PATH that are searched. */
const MAX_FOLDERS = 64;

/**
 * Leaves a command that may not start as it is, so that the runtime says why.
 * @param root the container's root with its mounts
 */
export async function inOwnSession(process: OciProcess, root: string): Promise<OciProcess> {
  const [program = ''] = process.args;
  const path = process.env.find((line) => line.startsWith('PATH='))?.slice('PATH='.length);
  const folders = program.includes('/') ? [''] : (path?.split(':', MAX_FOLDERS) ?? []);
  const [setsid, found] = await Promise.all([
    firstProgram(root, SETSID),
    firstProgram(
      root,
      folders.map((folder) => posix.resolve(process.cwd, folder, program)),
    ),
  ]);
  return setsid === undefined || found === undefined || /^-|setsid$/.test(program)
    ? process
    : { ...process, args: [setsid, ...process.args] };
}

/** The first one that every user may run. */
async function firstProgram(root: string, paths: readonly string[]): Promise<string | undefined> {
  const files = await Promise.all(
    paths.map((path) =>
      resolveInRoot(root, path)
        .then((real) => stat(real))
        .catch(() => undefined),
    ),
  );
  return paths[files.findIndex((file) => file?.isFile() === true && (file.mode & 0o111) === 0o111)];
}
