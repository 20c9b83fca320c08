// Runs the steps of one round beside each other, and gives each its targets.
import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../../../shared/errors.ts';
import type { Host } from '../support/lab.ts';
import { HOSTS } from './machines.ts';
import type { Pair } from './pairs.ts';
import { canMeet, type Step, type Targets } from './steps/step.ts';
import type { Writer } from './visitors.ts';
import type { World } from './world.ts';

const MAX_RUNNING = 4;
/** The next step begins within this time, and most steps take longer. */
const STAGGER_MS = 4000;

export interface Turn {
  readonly step: Step;
  readonly targets: Targets;
}

export interface Stage {
  readonly begun: readonly Step[];
  readonly running: readonly Step[];
  canBegin(step: Step): boolean;
}

/** Answers the step that begins now. Without one, it is asked again when a step ends. */
export type Script = (stage: Stage) => Step | undefined;

export class Overlap implements Stage {
  readonly begun: Step[] = [];
  readonly met: Pair[] = [];
  readonly failed: Turn[] = [];
  private readonly turns = new Map<Turn, Promise<void>>();
  private readonly world: World;
  private readonly leader: Host;
  /** Most steps of a round go to one application, so that they get in each other's way. */
  private readonly usual: Writer;

  constructor(world: World, leader: Host) {
    this.world = world;
    this.leader = leader;
    this.usual = world.pick(world.writers);
  }

  get running(): readonly Step[] {
    return [...this.turns.keys()].map(({ step }) => step);
  }

  /** Nothing begins while two hosts are taken, because without a majority it would fail at once. */
  canBegin(step: Step): boolean {
    const free = this.freeHosts();
    const hasHost = free.length > 1 && (step.takes !== 'the leader' || free.includes(this.leader));
    return hasHost && this.turns.size < MAX_RUNNING && this.running.every((other) => canMeet(step, other));
  }

  async play(script: Script): Promise<void> {
    for (let step = script(this); step !== undefined || this.turns.size > 0; step = script(this)) {
      if (step === undefined) {
        await Promise.race(this.turns.values());
      } else {
        this.begin({ step, targets: this.targetsOf(step) });
        await Promise.race([delay(this.world.draw(STAGGER_MS)), ...this.turns.values()]);
      }
    }
  }

  private begin(turn: Turn): void {
    this.met.push(...this.running.map((other): Pair => [other, turn.step]));
    this.begun.push(turn.step);
    const done = take(this.world, turn).then((error) => {
      this.turns.delete(turn);
      if (error !== undefined) {
        this.failed.push(turn);
      }
    });
    this.turns.set(turn, done);
  }

  private freeHosts(): readonly Host[] {
    return HOSTS.filter((host) => !this.world.machines.troubled.has(host));
  }

  private targetsOf(step: Step): Targets {
    const { world } = this;
    const free = this.freeHosts();
    const old = free.filter((host) => step.name === 'upgrade a node' && !world.machines.hasThisBuild(host));
    const [hosts = HOSTS] = [old, free].filter((some) => some.length > 0);
    const writer = world.pick([this.usual, ...world.writers]);
    return {
      host: step.takes === 'the leader' ? this.leader : world.pick(hosts),
      writer,
      visitor: world.pick([writer, writer, world.reader]),
    };
  }
}

/** Answers why the step has failed. */
export async function take(world: World, { step, targets }: Turn): Promise<string | undefined> {
  const { machines, transcript } = world;
  const taken = step.takes === undefined || step.takes === 'all hosts' ? [] : [targets.host];
  transcript.note(`step: ${[step.name, ...taken].join(', ')}`);
  for (const host of taken) {
    machines.troubled.add(host);
  }
  try {
    await step.take(world, targets);
    transcript.note(`"${step.name}" is done`);
    return undefined;
  } catch (error) {
    transcript.note(`"${step.name}" has failed: ${errorMessage(error)}`);
    return errorMessage(error);
  } finally {
    for (const host of taken) {
      machines.troubled.delete(host);
    }
  }
}
