import { afterEach, beforeEach, expect, it } from 'vitest';
import { PRIVATE_KEY, publicKey } from '../../test/support/ssh_keys.ts';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';

const ADD = 'access add ci --role view --ssh-key';
let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
});
afterEach(() => daemon.stop());
const run = (line: string | readonly string[], stdin = '') =>
  skein(typeof line === 'string' ? line.split(' ') : line, { host: daemon.host, stdin });

it('add sends each key of a file without its comment, and says how to connect', async () => {
  const json = { Name: 'ci', Role: 'view', Managers: ['10.0.0.1', '[fd00::2]'], Warnings: ['no account'] };
  daemon.answers = { 'POST /skein/access/grants': { json } };
  const { stdout, stderr } = await run(
    `${ADD} - --ttl 2d`,
    `# mine\r\n${publicKey(1)} me\r\n\n${publicKey(2)}`,
  );
  expect(daemon.asked).toMatchObject([{ body: { SshKeys: [publicKey(1), publicKey(2)], TTL: 172_800e9 } }]);
  expect(stdout).toContain('skein context create NAME ssh://skein@10.0.0.1 ssh://skein@[fd00::2]\n');
  expect(stderr).toBe('WARNING: no account\n');
});

it.each([
  ['is a private key', `${ADD} -`, PRIVATE_KEY],
  ['not its content', [...ADD.split(' '), PRIVATE_KEY], ''],
  ['line 2 of standard input is no public key', `${ADD} -`, `${publicKey(1)}\nsesame`],
  ['has no key', `${ADD} -`, '\n'],
  ['too large', `${ADD} /dev/zero`, ''],
  ['above zero', `${ADD} - --ttl -1h`, publicKey(1)],
  ['--role takes', 'access add ci --role owner --ssh-key -', publicKey(1)],
  ['give --ssh-key', 'access add ci --role view', ''],
  ['the name of a grant', 'access rm ../sesame', ''],
  ['--tail takes', 'audit --tail 0', ''],
  ['--as cannot limit', '--as ci system dial-stdio', ''],
])('says "%s", and sends and repeats nothing', async (reason, line, stdin) => {
  const { code, stderr } = await run(line, stdin);
  expect(stderr).toContain(reason);
  expect(stderr).not.toContain('sesame');
  expect([code > 0, daemon.asked]).toEqual([true, []]);
});

it('--as makes no call at a daemon that would ignore it', async () => {
  daemon.answers = { 'GET /skein/access/self': { status: 404, json: { message: 'page not found' } } };
  expect((await run('--as ci service rm web')).stderr).toContain('--as needs skein 1.2.0');
  expect(daemon.asked).toHaveLength(1);
});

it("audit keeps a user's text on its line, and names a missing manager", async () => {
  const client = { Time: '2030-01-01T00:00:00.000Z', Who: 'ana', Via: 'socket', As: 'ci' };
  const line = {
    ...client,
    Action: 'volume rm',
    Object: 'a\n\tb\u001b[2J',
    Outcome: 'refused',
    Detail: 'x\n  y',
  };
  daemon.answers = {
    'GET /skein/audit': { json: { Lines: [line], HasMore: true, Warnings: ['h2 is missing'] } },
  };
  const { stdout, stderr } = await run('audit');
  expect(stdout.split('\n')).toEqual([
    expect.stringMatching(/^TIME/),
    expect.stringMatching(/^[ -~]+ana \(local\) as ci +volume rm +[ -~]+refused: x y$/),
    '',
  ]);
  expect(stderr).toMatch(/--until 2030-01-01T00:00:00.000Z\nWARNING: h2 is missing\n$/);
});
