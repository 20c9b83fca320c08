import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { skein } from '../test/fake_daemon.ts';
import { programWarnings } from './host_checks.ts';

it.each([
  ['-- -v', 125, "cannot use '-v' as a host"],
  ['a/b', 125, 'write [USER@]HOST[:PORT]'],
  ['--managers=2 a', 125, 'must be odd'],
  ['--data-path-port=80 a', 125, 'between 1024 and 49151'],
  ['--advertise-addr=192.0.2.1 a b', 125, 'say which host'],
  ['--advertise-addr=c=eth0 a b', 125, 'not among the hosts'],
  ['--package=skein.tar.gz a', 1, 'must be named skein_VERSION_ARCH.deb'],
  ['--package=/nonexistent/skein-1.2.0-linux-arm64.tar.gz a', 1, 'no such file'],
  ['--package=/nonexistent/skein_1.0.0_amd64.deb a', 1, 'no such file'],
])('cluster up %s is refused before a host is called', async (line, code, text) => {
  // There is no ssh in this path.
  const ran = await skein(['cluster', 'up', ...line.split(' ')], { env: { PATH: '/nonexistent' } });
  expect(ran).toEqual({ code, stdout: '', stderr: expect.stringContaining(text) });
});

const USE_ADMIN = 'Please login as the user "admin" rather than the user "root".';
const DENIED = 'Permission denied (publickey).';

it.each([
  ['root@a', 'echo "Log in as debian."; exit 142', 'root@a: Log in as debian.'],
  ['root@a', `echo '${USE_ADMIN}'; exit 142`, `root@a: ${USE_ADMIN}\nUse admin@a. That user needs sudo.`],
  [
    'root@a:2222',
    `echo '${USE_ADMIN}'`,
    `root@a:2222: ${USE_ADMIN}\nUse admin@a:2222. That user needs sudo.`,
  ],
  ['root@a', `echo 'root@a: ${DENIED}' >&2; exit 255`, `root@a: ${DENIED}\nGive ssh the right key`],
  ['root@a', `echo 'me@jump: ${DENIED}' >&2; exit 255`, `root@a: me@jump: ${DENIED}`],
  ['root@a', 'echo Welcome; case "$*" in *SSH_CONN*) echo login root; esac', 'shell prints "Welcome" before'],
  ['root@a', 'printf Hi; case "$*" in *SSH_CONN*) echo login root; esac', 'shell prints "Hi" before'],
  ['root@a', 'echo "Host key verification failed." >&2; exit 255', 'compare the fingerprint'],
])('says why the login of %s fails when ssh does: %s', async (host, script, text) => {
  const folder = mkdtempSync(`${tmpdir()}/skt-up-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(`${folder}/ssh`, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  writeFileSync(`${folder}/skein_1.2.0_amd64.deb`, '');
  const line = ['cluster', 'up', '--dry-run', `--package=${folder}/skein_1.2.0_amd64.deb`, host];
  const { code, stderr } = await skein(line, { env: { PATH: folder } });
  expect([code, stderr]).toEqual([1, expect.stringContaining(text)]);
  expect(stderr).not.toContain('root@a: root@a');
});

it('warns of programs that are missing or too old', () => {
  const lines = (restic: string, haproxy: string) =>
    `has rsync rsync  version 3.2.7  protocol version 31\nhas restic ${restic}\nhas haproxy ${haproxy}\n`;
  expect(
    programWarnings(lines('restic 0.14.0 compiled with go1.19.8', 'HAProxy version 3.0.11-1'), 'deb'),
  ).toEqual([]);
  expect(programWarnings(lines('', 'HAProxy version 2.4.24-0ubuntu0.22.04.1'), 'deb')).toEqual([
    'apt could not install restic, which backups need: install it there',
    'haproxy 2.4.24 is too old for domains: install 2.6 or later there',
  ]);
});
