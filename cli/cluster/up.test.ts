import { expect, it } from 'vitest';
import { skein } from '../test/fake_daemon.ts';

it.each([
  ['-- -v', 125, "cannot use '-v' as a host"],
  ['a/b', 125, 'write [USER@]HOST[:PORT]'],
  ['--managers=2 a', 125, 'must be odd'],
  ['--data-path-port=80 a', 125, 'between 1024 and 49151'],
  ['--advertise-addr=192.0.2.1 a b', 125, 'say which host'],
  ['--advertise-addr=c=eth0 a b', 125, 'not among the hosts'],
  ['--package=skein.tar.gz a', 1, 'must be named skein_VERSION_ARCH.deb'],
  ['--package=/nonexistent/skein_1.0.0_amd64.deb a', 1, 'no such file'],
])('cluster up %s is refused before a host is called', async (line, code, text) => {
  // There is no ssh in this path.
  const ran = await skein(['cluster', 'up', ...line.split(' ')], { env: { PATH: '/nonexistent' } });
  expect(ran).toEqual({ code, stdout: '', stderr: expect.stringContaining(text) });
});
