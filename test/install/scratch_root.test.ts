// Installs and upgrades both packages in a small scratch root, and checks that all that was there stays as it was.
// Its systemctl only takes notes. debian.test.ts has the same ways on a real Debian, in the long run.
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { BUILD_LIMIT_MS, documentedTarCommands } from './packages.ts';
import { copyPackages } from './shared_packages.ts';

/** A root with a merged /usr, whose owner has given folders other owners and modes, and has moved one. */
const MAKE_ROOT = `
  mkdir -p usr/bin usr/sbin usr/lib/systemd/system usr/lib64 usr/share srv/man etc/skein etc/systemd/system
  mkdir -p run/systemd/system var/lib/dpkg dev
  for link in bin sbin lib lib64; do ln -s usr/$link $link; done
  ln -s ../../srv/man usr/share/man
  for name in sh tar gzip grep rm mv getent groupadd; do
    program=$(command -v $name)
    for file in $program $(ldd $program | grep -o '/[^ ]*'); do install -D $file .$file; done
  done
  printf '#!/bin/sh\\necho "$*" >>/systemctl.log\\n' >usr/bin/systemctl
  chmod 755 usr/bin/systemctl
  echo root:x:0: >etc/group
  touch var/lib/dpkg/status
  chown 12:34 . etc/skein usr/share usr/lib/systemd
  chmod 2750 . etc/skein usr/share usr/lib/systemd
  ln ../skein.tar.gz .`;
/** This machine's dpkg may leave out manual pages. The npm packages only cost time. */
const DPKG_PATHS = '--path-include="/usr/share/*" --path-exclude="/usr/lib/skein/node_modules/*"';
const SETTINGS = 'etc/skein/skeind.env etc/skein/daemon.json etc/systemd/system/skeind.service';

const folder = mkdtempSync(join(tmpdir(), 'skt-packages-'));
let root = '';

const sh = async (script: string) => (await run('sh', ['-ec', `cd "$0"; ${script}`, root])).stdout.trim();
const layout = async () => (await sh("find . ! -type f -printf '%p %y %m %U:%G %l\\n'")).split('\n');
const settings = () => sh(`stat -c '%n %a %u:%g' ${SETTINGS}; cat ${SETTINGS}`);

const byTar = () =>
  run('chroot', [root, 'sh', '-ec', `umask 077\n${documentedTarCommands('/skein.tar.gz')}`]);
const byDpkg = () =>
  sh(`dpkg --root="$0" --log=/dev/null --force-depends,unsafe-io ${DPKG_PATHS} -i ../skein.deb`);

beforeAll(() => copyPackages(folder), BUILD_LIMIT_MS);
beforeEach(async () => {
  root = mkdtempSync(join(folder, 'root-'));
  await sh(MAKE_ROOT);
});
afterAll(() => rm(folder, { recursive: true, force: true }));

describe.each([
  ['the tar archive', byTar],
  ['the Debian package', byDpkg],
])('%s', (_way, install) => {
  it('installs beside what is there, for every user', async () => {
    const before = await layout();
    await install();
    expect(await layout()).toEqual(expect.arrayContaining(before));
    expect(await sh('chroot . /bin/sh -c "getent group docker"')).toMatch(/^docker:/);
    expect(await sh('cat lib/systemd/system/skeind.service')).toContain('ExecStart=/usr/bin/skeind');
    expect(await sh('ls srv/man/man8')).toBe('skeind.8.gz');
    expect(await sh('find usr/lib/skein srv/man ! -type l \\( ! -perm -004 -o -perm /022 \\)')).toBe('');
    expect(await sh('usr/lib/skein/node usr/bin/skein --version')).toMatch(/\d+\.\d+\.\d+/);
    expect(await sh('cat systemctl.log')).toMatch(/^enable .*skeind/m);
  });

  it('keeps settings, owners and modes at an upgrade', async () => {
    await install();
    await sh(`for file in ${SETTINGS}; do echo '# my skein' >$file; chmod 640 $file; chown 0:34 $file; done`);
    await sh('chmod 750 usr/lib/skein; echo old >usr/lib/skein/bin/skeind');
    const before = [(await layout()).sort(), await settings()];
    await install();
    expect([(await layout()).sort(), await settings()]).toEqual(before);
    expect(await sh('head -n 1 usr/bin/skeind')).toMatch(/^#!\/usr\/lib\/skein\/node/);
  });
});

it('an upgrade of the Debian package neither enables nor starts a skeind that was turned off', async () => {
  await byDpkg();
  await sh('rm systemctl.log');
  await byDpkg();
  expect(await sh('grep -v daemon-reload systemctl.log')).toBe('try-restart skeind.service');
});
