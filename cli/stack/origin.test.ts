import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import {
  originWarnings,
  readAge,
  readCommit,
  readOrigin,
  readRecentCommits,
  readRunning,
  repositoryName,
} from './origin.ts';

it('names a repository alike in each form of its address, and never by its login', async () => {
  const word = fc.stringMatching(/^[a-z][a-z0-9-]{0,8}$/);
  await fc.assert(
    fc.property(
      word,
      word,
      fc.string(),
      fc.constantFrom('', '.git', '.git/'),
      (owner, name, password, end) => {
        const starts = [
          'git@host:',
          'host:',
          'ssh://git@host:22/',
          'https://host/',
          `https://me:${password}@host/`,
        ];
        for (const start of starts) {
          expect(repositoryName(`${start}${owner}/${name}${end}`)).toBe(`${owner}/${name}`);
          expect(repositoryName(`${start}${name}${end}`)).toBe(name);
        }
      },
    ),
    { seed: 1 },
  );
});

/** Of the folder `docker` in a new checkout. */
function originOf(url?: string) {
  const top = mkdtempSync(join(tmpdir(), 'skt-origin-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  mkdirSync(join(top, 'docker'));
  if (url !== undefined) {
    execFileSync('git', ['init', '-q', top]);
    execFileSync('git', ['-C', top, 'remote', 'add', 'origin', url]);
  }
  return readOrigin(process, join(top, 'docker'));
}

it.each([
  ['git@host:a/blog.git', 'https://host/a/blog', []],
  [
    'git@host:a/blog.git',
    'git@host:a/shop.git',
    [/from a\/blog\/docker, and a\/shop\/docker now takes over/],
  ],
  [undefined, undefined, [/from \S+\/docker, and \S+\/docker now takes over/]],
])('after a deploy from %s, one from another folder of %s warns %s', async (first, second, warnings) => {
  const [before, now] = [await originOf(first), await originOf(second)];
  const ofRollback = {};
  expect(originWarnings('docker', now, [ofRollback, before])).toEqual(
    warnings.map((text) => expect.stringMatching(text)),
  );
  expect([originWarnings('docker', now, [now, before]), originWarnings('docker', now, [])]).toEqual([[], []]);
});

it('names the commit of a folder, and says if a tracked file differs', async () => {
  const top = mkdtempSync(join(tmpdir(), 'skt-origin-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const git = (line: string) => String(execFileSync('git', ['-C', top, ...line.split(' ')])).trim();
  git('init -q');
  expect(await readCommit(process, top)).toEqual({});
  writeFileSync(join(top, 'tracked'), '1');
  git('add tracked');
  git('-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm first');
  writeFileSync(join(top, '.env'), '');
  const commit = { 'skein.stack.commit': git('rev-parse HEAD') };
  expect(await readCommit(process, top)).toEqual(commit);
  writeFileSync(join(top, 'tracked'), '2');
  expect(await readCommit(process, top)).toEqual({ ...commit, 'skein.stack.modified': 'true' });
});

/** `second` and `sibling` are children of `first`. Each checkout has only the history of its own commit. */
function history() {
  const top = mkdtempSync(join(tmpdir(), 'skt-origin-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const git = (line: string) => String(execFileSync('git', ['-C', top, ...line.split(' ')])).trim();
  const commit = (title: string, start: string) => {
    git(`checkout -q ${start}`);
    git(
      `-c user.name=t -c user.email=t@example.com -c commit.gpgsign=false commit --allow-empty -qm ${title}`,
    );
    git(`clone -q --single-branch -b ${title} file://${top} ${title}`);
    return git('rev-parse HEAD').slice(0, 12);
  };
  git('init -q');
  const first = commit('first', '-b first');
  const second = commit('second', '-b second');
  commit('sibling', `-b sibling ${first}`);
  commit('unrelated', '--orphan unrelated');
  const commitsIn = (checkout: string) => readRecentCommits(process, join(top, checkout));
  const age = async (checkout: string, commits: readonly string[]) =>
    readAge(process, join(top, checkout), await commitsIn(checkout), { release: 2, commits });
  return { top, git, first, second, commitsIn, age };
}

it('tells an ancestor of the running commit, although its checkout lacks that commit', async () => {
  const { first, second, commitsIn, age } = history();
  expect(await commitsIn('second')).toEqual([second, first]);
  expect(await age('first', [second, first])).toEqual({
    isOlder: true,
    text: `commit ${first.slice(0, 7)} is older than commit ${second.slice(0, 7)} of release 2`,
  });
});

it('takes no later, equal, rebased or unrelated commit for an older one', async () => {
  const { first, second, age } = history();
  expect(await age('second', [first])).toBeUndefined();
  expect(await age('second', [second, first])).toBeUndefined();
  expect(await age('sibling', [second, first])).toBeUndefined();
  expect(await age('unrelated', [second, first])).toMatchObject({ isOlder: false });
  expect([await age('first', ['']), await age('first', ['--all'])]).toEqual([undefined, undefined]);
});

it('asks git if the cluster knows no ancestors, and says when the history is missing', async () => {
  const { top, git, first, second, age } = history();
  git('checkout -q first --');
  expect(await age('.', [second])).toMatchObject({ isOlder: true });
  git('checkout -q sibling --');
  expect(await age('.', [second])).toBeUndefined();

  git(`clone -q --depth 1 file://${top} shallow`);
  expect(await age('shallow', [first])).toEqual({
    isOlder: false,
    text: expect.stringContaining('`git fetch --unshallow`'),
  });
  git('-C shallow fetch -q --unshallow');
  expect(await age('shallow', [first])).toBeUndefined();
});

it('takes the running commit from the cluster, or else from the newest release that has not failed', async () => {
  const releases = [
    { Release: 3, State: 'failed', Commit: 'c'.repeat(40) },
    { Release: 2, State: 'deployed', Commit: 'a'.repeat(40) },
  ] as const;
  const running = (answer: object) => readRunning({ get: async <T>() => answer as T }, 'shop', releases);
  expect(await running({})).toEqual({ release: 2, commits: ['a'.repeat(12)] });
  const Commits = ['b'.repeat(12), 'a'.repeat(12)];
  expect(await running({ Commits })).toEqual({ release: 2, commits: Commits });
});
