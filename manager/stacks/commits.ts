// Remembers which git commit a stack runs, and the recent ancestors of that commit. By these a late job of CI sees that a
// later push has won, also if its checkout lacks that push.
import { managerUpgradeProblem } from '../../shared/model/features.ts';
import { same } from '../../shared/model/same.ts';
import type { Release } from '../../shared/model/stack.ts';
import type { SubmitRolloutRequest } from '../../shared/protocol/stacks.ts';
import type { WriteTransaction } from '../store/api.ts';
import { releasesOf } from './release_configs.ts';

/** For a request whose release, if it has one, is already stored. */
export function noteCommits(tx: WriteTransaction, request: SubmitRolloutRequest): void {
  const isKnown = managerUpgradeProblem(tx.managers(), 'release-commits', '') === undefined;
  const [newest, ...earlier] = releasesOf(tx, request.stack);
  if (!isKnown || newest === undefined) {
    return;
  }
  const isNew = request.release !== undefined;
  // A deploy has found nothing to change, but another one has begun since. That one has its own commits.
  if (!isNew && newest.state === 'deploying') {
    return;
  }
  const commits = isNew && request.commits.length === 0 ? inherited(newest, earlier) : request.commits;
  if (commits.length === 0 || same(commits, newest.commits)) {
    return;
  }
  // The command of 1.1.0 has made only a config.
  if (tx.get('release', newest.id) === undefined) {
    tx.create('release', { ...newest, commits });
  } else {
    tx.update('release', { ...newest, commits });
  }
}

/** A rollback has no checkout. It names only the commit of the release to which it returns. */
function inherited({ origin: { commit } }: Release, earlier: readonly Release[]): readonly string[] {
  const source = commit === '' ? undefined : earlier.find(({ origin }) => origin.commit === commit);
  return source?.commits ?? [];
}
