// Shows that the checks find a mutant. With the defect, a history breaks the rule that the mutant names. Without
// it, the same history is fine. Histories change with the code. If a seed no longer shows the defect, the test
// searches on from it and prints the new seed.
import { expect, it } from 'vitest';
import { mirrorHistory } from '../mirrors/history.ts';
import { operate } from '../operator/history.ts';
import { simulate } from '../simulation.ts';
import type { Violation } from '../world.ts';
import type { Mutant } from './mutant.ts';

/** If this many histories show nothing, the checks do not find the mutant. */
const MOST_HISTORIES = 200;
/**
 * Enough for all of them on a busy machine. A test that ran out of time would leave its defect in the code for the
 * next one.
 */
const TIMEOUT_MS = 1_200_000;

export function everyOneIsSeen(mutants: readonly Mutant[]): void {
  it.each(mutants)('$name', { timeout: TIMEOUT_MS }, async (mutant) => {
    const { seed, violation } = await firstSeen(mutant);
    expect(violation?.rule, `${violation?.message} (seed ${seed})`).toBeOneOf([...mutant.rules]);
    expect(await violationOf(mutant, seed), `seed ${seed}, mended`).toBeUndefined();
    if (seed !== mutant.seed) {
      process.stderr.write(`"${mutant.name}" shows at seed ${seed} now, no more at ${mutant.seed}\n`);
    }
  });
}

async function violationOf(
  { hasOperator, histories, steps, mirrorSteps }: Mutant,
  seed: number,
): Promise<Violation | undefined> {
  if (mirrorSteps !== undefined) {
    return (await mirrorHistory({ seed, steps: mirrorSteps })).violation;
  }
  return (
    await (hasOperator
      ? operate({ seed, ...(steps && { steps }) })
      : simulate({ life: false, ...histories, seed }))
  ).violation;
}

/** The first history, from the mutant's seed on, that breaks any rule. */
async function firstSeen(
  mutant: Mutant,
): Promise<{ readonly seed: number; readonly violation: Violation | undefined }> {
  const mend = mutant.breakIt();
  try {
    const last = mutant.seed + MOST_HISTORIES - 1;
    for (let seed = mutant.seed; ; seed += 1) {
      const violation = await violationOf(mutant, seed);
      if (violation !== undefined || seed === last) {
        return { seed, violation };
      }
    }
  } finally {
    mend();
  }
}
