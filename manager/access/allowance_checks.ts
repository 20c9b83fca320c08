// Checks an allowance that an admin asks for. Pure.
import { allowanceProblem, writableAbove } from '../../shared/access/allowances.ts';
import type { Allowance } from '../../shared/model/access.ts';
import { invalid } from '../control/errors.ts';

/** Each daemon of a manager holds all, and each check of a spec reads them. */
const MAX_ALLOWANCES = 2_000;
const STACK_PATTERN = /^(?:\*|[a-zA-Z0-9][\w.-]{0,62}\*?)$/;

export function checkAllowance(asked: Allowance, stored: readonly Allowance[]): void {
  if (!STACK_PATTERN.test(asked.stack)) {
    throw invalid(
      "invalid stack: write its name, or the beginning of names with * at the end, such as 'shop*'",
    );
  }
  const problem = allowanceProblem(asked) ?? nestingProblem(asked, stored);
  if (problem !== undefined) {
    throw invalid(problem);
  }
  if (stored.length >= MAX_ALLOWANCES) {
    throw invalid(`a cluster has at most ${MAX_ALLOWANCES} allowances: use patterns, or disallow some`);
  }
}

function nestingProblem(asked: Allowance, stored: readonly Allowance[]): string | undefined {
  const isBind = ({ kind }: Allowance) => kind === 'bind' || kind === 'bind-ro';
  for (const other of isBind(asked) ? stored.filter(isBind) : []) {
    for (const [outer, inner] of [
      [asked, other],
      [other, asked],
    ] as const) {
      if (writableAbove([outer], inner.value) !== undefined) {
        return `containers that bind ${outer.value} could put a link at ${inner.value}, so only one of the two can be allowed. Stack ${other.stack} has ${other.kind}=${other.value}`;
      }
    }
  }
  return undefined;
}
