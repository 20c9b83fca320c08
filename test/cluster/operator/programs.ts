// The two database programs, and how Debian's packages become images that act as the official ones.
import { copyFile, mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { run } from '../support/command.ts';
import { projectRoot } from '../support/lab.ts';
import { changeFlags, DATA_FOLDERS, rootOf } from '../support/server_images.ts';

export interface Program {
  readonly name: 'postgres' | 'mariadb';
  /** The image's `VOLUME`. */
  readonly folder: string;
  /** The lines of a Dockerfile that start the server without a password. */
  readonly changes: readonly string[];
  /** Takes one statement as a further argument, and sends it by TCP. */
  readonly client: readonly string[];
  /** Lasts longer than the health check waits. */
  readonly slowStatement: string;
}

export const PROGRAMS: readonly Program[] = [
  {
    name: 'postgres',
    folder: DATA_FOLDERS.postgres,
    changes: ['ENV POSTGRES_HOST_AUTH_METHOD=trust', 'CMD ["postgres"]'],
    client: ['/postgres/bin/psql', '-h', '127.0.0.1', '-U', 'postgres', '-qAtc'],
    slowStatement: 'select pg_sleep(2)',
  },
  {
    name: 'mariadb',
    folder: DATA_FOLDERS.mariadb,
    changes: ['ENV MARIADB_DATABASE=app', 'CMD ["mariadbd"]'],
    client: ['/usr/bin/mariadb', '-h', '127.0.0.1', '-u', 'root', '-D', 'app', '-BNe'],
    slowStatement: 'select sleep(2)',
  },
];

/** The last statement of the first import writes this row. */
export const IMPORTED_ROW = 0;

export function imageOf({ name }: Program): string {
  return `localhost/${name}:test`;
}

/** Writes the image's files into the directory, and returns the arguments of `skein import`. */
export async function packImage(program: Program, directory: string): Promise<readonly string[]> {
  const archive = join(directory, `${program.name}.tar`);
  const added = join(directory, program.name);
  await mkdir(join(added, 'docker-entrypoint-initdb.d'), { recursive: true });
  await mkdir(join(added, 'busybox'));
  for (const applet of (await run('busybox', ['--list'])).stdout.trim().split('\n')) {
    await symlink('/bin/busybox', join(added, 'busybox', applet));
  }
  await copyFile(`${projectRoot}deploy/images/${program.name}/entrypoint.sh`, join(added, 'entrypoint.sh'));
  const statements = [
    'create table written (id integer primary key)',
    program.slowStatement,
    `insert into written values (${IMPORTED_ROW})`,
  ];
  await writeFile(join(added, 'docker-entrypoint-initdb.d/import.sql'), `${statements.join(';\n')};\n`);
  await copyFile(rootOf(program.name), archive);
  await run('tar', ['-C', added, '--mode=a+rX', '-rf', archive, '.']);
  await rm(added, { recursive: true });
  const flags = changeFlags(
    program.name,
    'ENV PATH=/postgres/bin:/usr/sbin:/usr/bin:/sbin:/bin:/busybox',
    'ENTRYPOINT ["/entrypoint.sh"]',
    ...program.changes,
  );
  return [...flags, archive, imageOf(program)];
}
