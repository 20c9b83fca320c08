// The packages of the present build, with the Node.js that runs the tests. They take 25 seconds of processor time, so the
// first test that needs them makes them for all. The cache holds one set, and a changed input replaces it.
import { spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, open, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { makePackages } from './packages.ts';

const CACHE = '/var/cache/skein-test/packages';
/** The Debian package, the tar archive, and the archive of `npm pack`. */
const FILES = ['skein.deb', 'skein.tar.gz', 'skein.tgz'];
const INPUTS =
  'bin deploy dist docs proto test/install *.md LICENSE package*.json node_modules/.package-lock.json';
/** Stands before npm in PATH. It keeps the archive that deploy/package.sh packs and later removes. */
const KEEPING_NPM = `#!/bin/sh
PATH=\${PATH#*:} npm "$@" || exit
for destination; do :; done
for archive in "$destination"/skein-[0-9]*.tgz; do
  [ ! -e "$archive" ] || cp "$archive" "$(dirname "$0")/skein.tgz"
done
`;

/** Writes `skein.deb`, `skein.tar.gz` and `skein.tgz` into the folder. */
export function copyPackages(folder: string): Promise<void> {
  return whileLocked(`${CACHE}.lock`, async () => {
    const made = join(CACHE, await fingerprint());
    if (!existsSync(made)) {
      await replaceCache(made);
    }
    await Promise.all(FILES.map((name) => copyFile(join(made, name), join(folder, name))));
  });
}

/** Puts the Debian package into the folder, under its usual name. SKEIN_PACKAGE names one that is already built. */
export async function namedPackage(folder: string): Promise<string> {
  const built = process.env['SKEIN_PACKAGE'];
  if (built === undefined) {
    await copyPackages(folder);
  }
  const from = built ?? join(folder, 'skein.deb');
  const field = async (name: string) => (await run('dpkg-deb', ['-f', from, name])).stdout.trim();
  const to = join(folder, `skein_${await field('Version')}_${await field('Architecture')}.deb`);
  await copyFile(from, to);
  return to;
}

async function fingerprint(): Promise<string> {
  const list = `cd "$0"; find "$1" ${INPUTS} ! -type d -printf '%p %m %s %T@\\n'`;
  return hash('sha256', (await run('sh', ['-ec', list, projectRoot, process.execPath])).stdout);
}

async function replaceCache(made: string): Promise<void> {
  const work = join(CACHE, `work-${process.pid}`);
  await rm(CACHE, { recursive: true, force: true });
  await mkdir(work, { recursive: true });
  await writeFile(join(work, 'npm'), KEEPING_NPM, { mode: 0o755 });
  await makePackages(work, await readFile(process.execPath), process.arch, {
    PATH: `${work}:${process.env['PATH']}`,
  });
  await rename(work, made);
}

/** The lock belongs to this process's open file, so the kernel frees it however the process ends. */
async function whileLocked(path: string, work: () => Promise<void>): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const file = await open(path, 'w');
  try {
    const [code] = await once(spawn('flock', ['0'], { stdio: [file.fd, 'ignore', 'inherit'] }), 'exit');
    if (code !== 0) {
      throw new Error(`cannot lock ${path}`);
    }
    await work();
  } finally {
    await file.close();
  }
}
