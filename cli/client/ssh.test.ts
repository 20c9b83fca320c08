import { spawn } from 'node:child_process';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';
import { findEndpoint } from './host.ts';
import { SshConnection, sshArguments } from './ssh.ts';

const OPTIONS = { tls: false, tlsVerify: false, tlsCaCert: undefined, tlsCert: undefined, tlsKey: undefined };

function argumentsFor(host: string): string {
  const endpoint = findEndpoint({ ...OPTIONS, host }, {});
  return endpoint.kind === 'ssh' ? sshArguments(endpoint.target).join(' ') : endpoint.kind;
}

describe('a daemon by ssh', () => {
  it.each([
    ['ssh://h1', '-- h1 skein system dial-stdio'],
    ['ssh://me@h1:2222', '-l me -p 2222 -- h1 skein system dial-stdio'],
    ['ssh://h1/run/x.sock', '-- h1 skein --host unix:///run/x.sock system dial-stdio'],
    ['ssh://[fd00::1]', '-- fd00::1 skein system dial-stdio'],
  ])('%s', (host, expected) => {
    expect(argumentsFor(host)).toBe(`-T -o ConnectTimeout=30 ${expected}`);
  });

  it.each(['ssh://', 'ssh://-oProxyCommand=x', 'ssh://-l@h1', 'ssh://h1:x', 'ssh://a b'])(
    '%s is refused',
    (host) => {
      expect(() => argumentsFor(host)).toThrow('write ssh://user@host');
    },
  );
});

it('a connection that the daemon has ended is closed, so that no request waits on it', async () => {
  const target = { user: undefined, host: 'h1', port: undefined, socket: undefined };
  const connection = new SshConnection(target, () => spawn('true')).resume();
  await expect.poll(() => connection.destroyed).toBe(true);
});

/** In the place of ssh: runs on this machine what ssh would run on the other one. */
const SSH = `#!/bin/sh
while [ "$1" != -- ]; do shift; done
[ "$2" != far ] || { echo 'ssh: no route to far' >&2; exit 255; }
shift 2
exec "$@"
`;

describe('a command by ssh', () => {
  let daemon: FakeDaemon;
  let folder: string;

  beforeEach(async () => {
    daemon = await FakeDaemon.start();
    folder = await mkdtemp(join(tmpdir(), 'skein-ssh-'));
    await writeFile(join(folder, 'ssh'), SSH);
    await chmod(join(folder, 'ssh'), 0o755);
    const programs = new URL('../../bin', import.meta.url).pathname;
    vi.stubEnv('PATH', `${folder}:${programs}:${process.env['PATH']}`);
  });

  afterEach(async () => {
    vi.unstubAllEnvs();
    await daemon.stop();
    await rm(folder, { recursive: true, force: true });
  });

  it('gets the answer of the daemon over there', async () => {
    daemon.answers = { 'GET /volumes': { json: { Volumes: [{ Name: 'data', Driver: 'local' }] } } };
    const told = await skein(['volume', 'ls', '-q'], { host: `ssh://h1${daemon.socket}` });
    expect(told).toMatchObject({ code: 0, stdout: 'data\n', stderr: '' });
  });

  it.each([
    ['ssh://far', 'cannot reach far by ssh: ssh: no route to far\n'],
    ['ssh://h1/run/skein-nowhere.sock', /^on h1: no skein daemon at unix:\/\/\/run\/skein-nowhere\.sock/],
  ])('%s says why it fails', async (host, message) => {
    const { code, stderr } = await skein(['volume', 'ls'], { host });
    expect(code).toBe(1);
    expect(stderr).toMatch(message);
  });
});
