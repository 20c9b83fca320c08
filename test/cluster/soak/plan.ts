// Chooses the steps of each round: by the seed and the pairs that are missing, or as a person has typed them.
import type { Script, Stage } from './overlap.ts';
import type { Pair, Pairs } from './pairs.ts';
import { DATA_STEPS } from './steps/data_steps.ts';
import { HOST_STEPS } from './steps/host_steps.ts';
import { STACK_STEPS } from './steps/stack_steps.ts';
import type { Step } from './steps/step.ts';
import { TRUST_STEPS } from './steps/trust_steps.ts';
import type { World } from './world.ts';

export const STEPS: readonly Step[] = [...STACK_STEPS, ...TRUST_STEPS, ...HOST_STEPS, ...DATA_STEPS];
/** More steps in a round would hide which of them has caused a fault. */
const MAX_STEPS = 10;

function stepNamed(name: string): Step {
  const step = STEPS.find((one) => one.name === name.trim());
  if (step === undefined) {
    throw new Error(
      `no step is called "${name.trim()}". These are: ${STEPS.map((one) => one.name).join(', ')}`,
    );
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

export function typedScript(steps: readonly Step[]): Script {
  return (stage) => {
    const step = steps[stage.begun.length];
    return step !== undefined && stage.canBegin(step) ? step : undefined;
  };
}

/**
 * While a host has the old release, each round upgrades one beside one other step.
 * Later, one round in five has a single step, and one in five has only gentle steps, which the judges hold to more.
 * @param taken the steps that this run has taken. The others come first, also if their pairs have met in other runs
 */
export function drawnScript(world: World, pairs: Pairs, taken: ReadonlySet<Step>): Script {
  if (!world.machines.isUpgraded) {
    // 1.2.0 takes a snapshot for the present data.
    const bearable = STEPS.filter(({ name }) => name !== 'return to a snapshot');
    const [first, second] = world.pick(pairs.rarest(bearable, stepNamed('upgrade a node')));
    return typedScript(world.draw(1) === 0 ? [first, second] : [second, first]);
  }
  const untaken = STEPS.filter((step) => !taken.has(step));
  const form = world.pick(['single', 'gentle', 'any', 'any', 'any']);
  if (form === 'single') {
    return typedScript([world.pick(untaken.length > 0 ? untaken : STEPS)]);
  }
  const steps = STEPS.filter(({ kind }) => form === 'any' || kind === 'gentle');
  const wanted = pairs.rarest(steps);
  return (stage) => {
    const possible = steps.filter(
      (step) => stage.begun.length < MAX_STEPS && !stage.begun.includes(step) && stage.canBegin(step),
    );
    const fresh = possible.filter((step) => untaken.includes(step));
    const best = stage.begun.length === 0 ? wanted.flat() : bestPartners(stage, possible, wanted);
    const [choice] = [best.filter((step) => fresh.includes(step)), fresh, best].filter(
      (some) => some.length > 0,
    );
    return choice && world.pick(choice);
  };
}

/** The steps that would make the most wanted pairs with the running ones. */
function bestPartners(stage: Stage, possible: readonly Step[], wanted: readonly Pair[]): readonly Step[] {
  const gainOf = (step: Step) =>
    stage.running.filter((other) => wanted.some((pair) => pair.includes(step) && pair.includes(other)))
      .length;
  const most = Math.max(1, ...possible.map(gainOf));
  return possible.filter((step) => gainOf(step) === most);
}
