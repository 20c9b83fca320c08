import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { originWarnings, readAge, readCommit, readOrigin, repositoryName } from './origin.ts';

it('names a repository alike in each form of its address, and never by its login', () => {
  const word = fc.stringMatching(/^[a-z][a-z0-9-]{0,8}$/);
  fc.assert(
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

it('tells an ancestor of the running commit, and says when the history is missing', async () => {
  const top = mkdtempSync(join(tmpdir(), 'skt-origin-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const git = (line: string) => String(execFileSync('git', ['-C', top, ...line.split(' ')])).trim();
  const commit = (title: string) => {
    git(
      `-c user.name=t -c user.email=t@example.com -c commit.gpgsign=false commit --allow-empty -qm ${title}`,
    );
    return git('rev-parse HEAD');
  };
  git('init -q');
  const [first, second] = [commit('first'), commit('second')];
  git(`checkout -q -b other ${first}`);
  const sibling = commit('sibling');
  const release = (Commit: string) => ({ Release: 2, State: 'deployed', Commit }) as const;
  const age = (own: string, running: string) => readAge(process, top, own, [release(running)]);

  expect(await age(first, second)).toEqual({
    isOlder: true,
    text: `commit ${first.slice(0, 7)} is older than commit ${second.slice(0, 7)} of release 2`,
  });
  const pairs = [
    [second, first],
    [second, second],
    [sibling, second],
    [first, ''],
    [first, '--all'],
  ] as const;
  expect(await Promise.all(pairs.map(([own, running]) => age(own, running)))).toEqual(
    pairs.map(() => undefined),
  );
  const afterFailure = [{ ...release(second), State: 'failed' as const }, release(first)];
  expect(await readAge(process, top, first, afterFailure)).toBeUndefined();

  git(`clone -q --depth 1 file://${top} shallow`);
  const inShallow = () => readAge(process, join(top, 'shallow'), sibling, [release(first)]);
  expect(await inShallow()).toEqual({
    isOlder: false,
    text: expect.stringContaining('`git fetch --unshallow`'),
  });
  git('-C shallow fetch -q --unshallow');
  expect(await inShallow()).toBeUndefined();
});
