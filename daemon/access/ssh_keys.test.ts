import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { grantOf } from '../../test/support/grant_of.ts';
import { publicKey } from '../../test/support/ssh_keys.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { AccessBook } from './access_book.ts';
import { authorizedKeys } from './authorized_keys.ts';
import { SshKeys } from './ssh_keys.ts';

const CI = grantOf('ci', { sshKeys: [publicKey(1)], endsAt: Date.UTC(2030, 0, 1) });

/** The account exists only in a file of the test's own folder, which is its home too. */
function setUp(comment: string | undefined) {
  const home = mkdtempSync(join(tmpdir(), 'skt-keys-'));
  const makeAccount = (text: string) =>
    writeFileSync(join(home, 'passwd'), `skein:x:64000:65534:${text}:${home}:/bin/sh\n`);
  if (comment !== undefined) {
    makeAccount(comment);
  }
  const dependencies = { clock: new VirtualClock(), log: silentLogger };
  const book = new AccessBook(dependencies);
  const trusted: (number | undefined)[] = [];
  const trust = async (uid: number | undefined) => void trusted.push(uid);
  const keys = new SshKeys(
    { ...dependencies, book, trust },
    { etc: home, script: join(home, 'none'), socket: '/s' },
  );
  onTestFinished(() => keys.stop().then(() => rmSync(home, { recursive: true })));
  const grant = () => book.set({ records: [CI], upgradeProblem: '' });
  return {
    ...dependencies,
    home,
    book,
    keys,
    trusted,
    grant,
    makeAccount,
    file: join(home, '.ssh/authorized_keys'),
  };
}

it('a line restricts its key to one command, and expires a week after its grant', () => {
  expect(authorizedKeys([CI], ['/my node', 'command.js'])).toBe(
    `restrict,expiry-time="20300108",command="exec /usr/bin/env -i '/my node' command.js ci idci \\"$SSH_ORIGINAL_COMMAND\\"" ${publicKey(1)} ci\n`,
  );
});

it('a stored name or key that is none gets no line', () => {
  const grants = [grantOf('a"b', CI.spec), grantOf('ana', { sshKeys: [`${publicKey(1)}\n${publicKey(2)}`] })];
  expect(authorizedKeys(grants, ['node'])).toBe('');
});

it('the file follows the grants, stays while they are unknown, and is emptied on a worker', async () => {
  const { book, keys, file, grant, trusted } = setUp('skein grants');
  grant();
  await keys.start();
  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual([
    expect.stringMatching(/ ci\n$/),
    0o644,
  ]);
  expect(trusted).toEqual([64000]);
  book.standing = 'unknown';
  book.grants = new Map();
  await keys.problem();
  expect(readFileSync(file, 'utf8')).not.toBe('');
  book.clear();
  await expect.poll(() => readFileSync(file, 'utf8')).toBe('');
});

it('a missing account matters only with grants, and is noticed when it comes', async () => {
  const { clock, keys, file, grant, makeAccount } = setUp(undefined);
  await keys.start();
  expect(await keys.problem()).toBeUndefined();
  grant();
  expect(await keys.problem()).toBe('no-account');
  makeAccount('skein grants');
  await clock.advance(30_000);
  await expect.poll(() => existsSync(file)).toBe(true);
  expect(await keys.problem()).toBe('cannot-run');
});

it("a person's account gets no keys and no trust", async () => {
  const { keys, file, grant, trusted } = setUp('A person');
  grant();
  expect([await keys.problem(), existsSync(file), trusted]).toEqual(['foreign-account', false, [undefined]]);
});

it('a home that others can write gets no keys', async () => {
  const { keys, file, grant, home } = setUp('skein grants');
  chmodSync(home, 0o777);
  grant();
  expect([await keys.problem(), existsSync(file)]).toEqual(['cannot-write', false]);
});
