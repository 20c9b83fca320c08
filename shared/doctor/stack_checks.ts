// Judges the releases of stacks. A failed one is a fault until a later one is good, or the stack is removed. Pure.
import type { Release } from '../model/stack.ts';
import { shellWord } from '../text.ts';
import type { Finding } from './finding.ts';

/** False for a release that says nothing about the one before it. */
export function hasOutcome({ state }: Release): boolean {
  return state !== 'deploying' && state !== 'interrupted';
}

/** @param releases those of each stack are in the order of their numbers, newest first */
export function checkStacks(releases: readonly Release[]): readonly Finding[] {
  const oldestFirst = releases.filter(hasOutcome).reverse();
  const newest = new Map(oldestFirst.map((release) => [release.stack, release]));
  return [...newest.values()]
    .filter(({ state }) => state === 'failed')
    .map(({ stack, number, author, changes }) => ({
      severity: 'warning',
      check: 'stacks',
      node: '',
      subject: { kind: 'stack', name: stack },
      problem: `Release ${number} of ${stack}${author && ` by ${author}`} has failed${changes && ` (${changes})`}. Mend it and deploy again, or run \`skein stack rollback ${shellWord(stack)}\`.`,
      command: `skein stack ps --no-trunc ${shellWord(stack)}`,
    }));
}
