import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { grantOf } from '../../test/support/grant_of.ts';
import { AccessBook } from './access_book.ts';
import { GrantSocket, MAX_CONNECTIONS } from './grant_socket.ts';

const COMMAND = join(import.meta.dirname, '../../bin/ssh_command.js');
const OWN_UID = process.getuid?.() ?? 0;

async function setUp(trustedUid = OWN_UID) {
  const folder = mkdtempSync(join(tmpdir(), 'skt-grants-'));
  const path = join(folder, 'grants.sock');
  const book = new AccessBook({ clock: systemClock, log: silentLogger });
  book.set({ records: [grantOf('ana'), grantOf('ci')], upgradeProblem: '' });
  const verdicts: string[] = [];
  const server = new GrantSocket(
    {
      clock: systemClock,
      book,
      requireManager: () => undefined,
      serve: (connection, verdict) => {
        verdicts.push('error' in verdict ? verdict.error.code : verdict.spec.name);
        connection.pipe(connection);
      },
    },
    { path },
  );
  await server.start();
  await server.trust(trustedUid);
  onTestFinished(() => server.stop().then(() => rmSync(folder, { recursive: true })));
  /** Resolves when the daemon has answered or has hung up. */
  const say = async (line: string) => {
    const socket = connect(path);
    onTestFinished(() => void socket.destroy());
    socket.write(line);
    await Promise.race([once(socket, 'data'), once(socket, 'close')]).catch(() => undefined);
    return socket;
  };
  const forced = (asked: string) =>
    promisify(execFile)(process.execPath, [COMMAND, path, 'ci', 'idci', asked]);
  return { verdicts, say, forced };
}

it.each([
  'skein system dial-stdio',
  'docker system dial-stdio',
  'docker --host=unix:///x system dial-stdio',
  "docker '--host=unix:///x' system dial-stdio",
])('the forced command joins its streams to the daemon for `%s`', async (asked) => {
  const { verdicts, forced } = await setUp();
  const running = forced(asked);
  const input = 'x'.repeat(500_000);
  running.child.stdin?.end(input);
  expect([(await running).stdout === input, verdicts]).toEqual([true, ['ci']]);
});

it.each(['', 'internal-sftp', 'skein system dial-stdio\nid'])(
  'the forced command refuses %j',
  async (asked) => {
    const { verdicts, forced } = await setUp();
    await expect(forced(asked)).rejects.toThrow("opens only skein's API");
    expect(verdicts).toEqual([]);
  },
);

it.runIf(OWN_UID === 0)('a name counts only from the account, and not even from root', async () => {
  const { verdicts, say } = await setUp(64_000);
  await say('ci idci\n');
  expect(verdicts).toEqual([]);
});

it('an earlier grant of the same name is refused, and another greeting is dropped', async () => {
  const { verdicts, say } = await setUp();
  await say('ci earlier\n');
  await say('GET / HTTP/1.1\r\n');
  expect(verdicts).toEqual(['grant-ended']);
});

it('a grant has a limit of connections, which others do not feel', async () => {
  const { verdicts, say } = await setUp();
  const [first] = await Promise.all(Array.from({ length: MAX_CONNECTIONS }, () => say('ci idci\n')));
  await say('ci idci\n');
  await say('ana idana\n');
  expect(verdicts.slice(MAX_CONNECTIONS - 1)).toEqual(['ci', 'too-many-connections', 'ana']);
  first?.destroy();
  await expect.poll(() => say('ci idci\n').then(() => verdicts.at(-1))).toBe('ci');
});
