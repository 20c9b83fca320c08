// Keeps local users out of the daemon's root. A container can write a setuid program into its volume, and a user who
// reaches it could run it (CVE-2021-41091). Containers do not need the way there, because all they see is mounted.
import { chmod, mkdir, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** The group root may enter, as with Docker. Others have no access. */
const PRIVATE_MODE = 0o710;
const OTHERS = 0o007;

/** Closes the root and the folders in it, also those that a release before 1.0.0 left open. Containers run on. */
export async function closeRoot(root: string): Promise<void> {
  await close(root);
  // If the first volume made this folder, all users could enter it.
  await mkdir(join(root, 'volumes'), { recursive: true, mode: PRIVATE_MODE });
  for (const entry of await readdir(root, { withFileTypes: true })) {
    if (entry.isDirectory()) {
      await close(join(root, entry.name));
    }
  }
}

async function close(directory: string): Promise<void> {
  const { mode } = await stat(directory);
  if ((mode & OTHERS) !== 0) {
    await chmod(directory, PRIVATE_MODE);
  }
}
