import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findHook } from './acme_hook.ts';

/** The folder `bin` has the package's link, and follows `own` in `PATH`. */
it.each([
  ['own packaged installed local optional', 'own'],
  ['packaged installed optional', 'packaged'],
  ['packaged local', 'local'],
  ['installed local', 'installed'],
  ['local optional', 'local'],
  ['optional', 'optional'],
])('if the folders %s have the hook, %s wins', async (having, winner) => {
  const root = await realpath(await mkdtemp(join(tmpdir(), 'skt-acme-')));
  onTestFinished(() => rm(root, { recursive: true }));
  const folders = {
    own: join(root, 'own'),
    packaged: join(root, 'packaged'),
    installed: join(root, 'installed'),
    local: join(root, 'local'),
    optional: join(root, 'optional'),
  };
  for (const [name, folder] of Object.entries(folders)) {
    await mkdir(join(folder, 'dnsapi'), { recursive: true });
    await writeFile(join(folder, 'acme.sh'), '', { mode: 0o644 });
    if (having.split(' ').includes(name)) {
      await writeFile(join(folder, 'dnsapi/dns_cf.sh'), '', { mode: 0o644 });
    }
  }
  await mkdir(join(root, 'bin'));
  await symlink(join(folders.packaged, 'acme.sh'), join(root, 'bin/acme.sh'));

  expect(await findHook('cf', `${folders.own}:${root}/bin`, folders)).toEqual({
    kind: 'acme.sh',
    library: join(root, winner, 'acme.sh'),
    path: join(root, winner, 'dnsapi/dns_cf.sh'),
    name: 'dns_cf',
  });
});
