// Clients send the whole spec to change one field. A check that is newer than the stored spec must not stop such a change.
// So checks look at a spec part by part. They refuse a part that is new, and only warn about a part that is stored already.
// Pure.
import type { SkeinError } from '../../../shared/errors.ts';
import { same } from '../../../shared/model/same.ts';
import { invalid } from '../errors.ts';

interface Finding {
  readonly problem: string;
  /** Undefined for advice: the part is accepted with a warning. */
  readonly refusal: ((problem: string) => SkeinError) | undefined;
  readonly isStored: boolean;
}

/** Checks `after`. @param stored specs that the object has already, none if it is new */
export type PartCheck<Spec> = (stored: readonly Spec[], after: Spec) => Iterable<Finding>;

/** Warnings in one answer. More would not be read. */
const MAX_WARNINGS = 10;

/**
 * @param partsOf the parts to check. Each has everything that `problemOf` needs.
 * @param problemOf why a part cannot work and what to do; undefined when nothing is wrong
 */
export function checkParts<Spec, Part>(
  partsOf: (spec: Spec) => readonly Part[],
  problemOf: (part: Part) => string | undefined,
  refusal: Finding['refusal'] = invalid,
): PartCheck<Spec> {
  return function* findings(stored, after) {
    const known = stored.map(partsOf);
    for (const [index, part] of partsOf(after).entries()) {
      const problem = problemOf(part);
      if (problem !== undefined) {
        // Most parts keep their position, which is cheaper to compare than to search.
        const isStored =
          known.some((parts) => same(parts[index], part)) ||
          known.some((parts) => parts.some((other) => same(other, part)));
        yield { problem, refusal, isStored };
      }
    }
  };
}

/** Like `checkParts`, but a new part gets a warning and is never refused. */
export function adviseOnParts<Spec, Part>(
  partsOf: (spec: Spec) => readonly Part[],
  adviceOn: (part: Part) => string | undefined,
): PartCheck<Spec> {
  const check = checkParts(partsOf, adviceOn);
  return function* findings(stored, after) {
    for (const finding of check(stored, after)) {
      if (!finding.isStored) {
        yield { ...finding, refusal: undefined };
      }
    }
  };
}

/**
 * Returns warnings about advice, and about stored parts that would be refused today.
 * @throws SkeinError for the first problem that the request brings
 */
export function judgeChange<Spec>(
  checks: readonly PartCheck<Spec>[],
  stored: readonly Spec[],
  after: Spec,
): readonly string[] {
  const warnings: string[] = [];
  for (const check of checks) {
    for (const { problem, isStored, refusal } of check(stored, after)) {
      if (refusal !== undefined && !isStored) {
        throw refusal(problem);
      }
      warnings.push(isStored ? `${problem} (kept: this request did not change it)` : problem);
    }
  }
  const more = warnings.length - MAX_WARNINGS;
  return more > 0 ? [...warnings.slice(0, MAX_WARNINGS), `and ${more} more of this kind`] : warnings;
}
