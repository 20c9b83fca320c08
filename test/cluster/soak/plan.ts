// Chooses the steps of each round: by the seed and the pairs that are missing, or as a person has typed them.
import type { Pairs } from './pairs.ts';
import { DATA_STEPS } from './steps/data_steps.ts';
import { HOST_STEPS } from './steps/host_steps.ts';
import { STACK_STEPS } from './steps/stack_steps.ts';
import type { Step } from './steps/step.ts';
import { TRUST_STEPS } from './steps/trust_steps.ts';
import type { World } from './world.ts';

export const STEPS: readonly Step[] = [...STACK_STEPS, ...TRUST_STEPS, ...HOST_STEPS, ...DATA_STEPS];

function stepNamed(name: string): Step {
  const step = STEPS.find((one) => one.name === name.trim());
  if (step === undefined) {
    throw new Error(`no step is called "${name}". These are: ${STEPS.map((one) => one.name).join(', ')}`);
  }
  return step;
}

/** @param text rounds with commas between them, such as `deploy + back up, move` */
export function parseRounds(text: string): Step[][] {
  return text.split(',').map((round) => round.split('+').map(stepNamed));
}

export function roundText(steps: readonly Step[]): string {
  return steps.map(({ name }) => name).join(' + ');
}

/** While a host has the old release, each round upgrades one. Two rounds in three have a pair. */
export function drawRound(world: World, pairs: Pairs): readonly Step[] {
  const upgrade = world.machines.isUpgraded ? undefined : stepNamed('upgrade a node');
  if (upgrade === undefined && world.draw(2) === 0) {
    return [world.pick(STEPS)];
  }
  const [first, second] = world.pick(pairs.rarest(upgrade));
  return world.draw(1) === 0 ? [first, second] : [second, first];
}
