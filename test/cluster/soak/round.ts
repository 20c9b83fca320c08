// One round: one step, or several that overlap. Then the cluster calms down, and the judges speak.
import type { ServiceJson } from '../support/engine.ts';
import { calmDown } from './calm.ts';
import { CHECK_STACK } from './judges/restore.ts';
import { judgeRepeats, judgeRepository, judgeSchedule, judgeSilence } from './judges/truth.ts';
import { judgeEntries, judgeRequests } from './judges/visitor.ts';
import { HOSTS } from './machines.ts';
import { Overlap, type Script, type Turn, take } from './overlap.ts';
import type { Pair } from './pairs.ts';
import { roundText } from './plan.ts';
import { addGrantLine } from './scene.ts';
import { SECOND_STACK } from './steps/stack_steps.ts';
import type { Step } from './steps/step.ts';
import type { World } from './world.ts';

/** An alert needs a minute, and may come late. So it can belong to the round before. */
const ALERT_LAG_MS = 120_000;

export class Rounds {
  /** On this build. */
  readonly taken = new Set<Step>();
  private readonly world: World;
  /** When the last round ended that was not gentle. */
  private gentleSinceMs = Date.now();

  constructor(world: World) {
    this.world = world;
  }

  /** Answers which steps have run at the same time. */
  async play(script: Script): Promise<readonly Pair[]> {
    const { world } = this;
    const beganMs = Date.now();
    const wasUpgraded = world.machines.isUpgraded;
    const overlap = new Overlap(world, await world.members.leader());
    world.reader.failures.length = 0;
    await overlap.play(script);
    const steps = overlap.begun;
    for (const step of wasUpgraded ? steps : []) {
      this.taken.add(step);
    }
    world.transcript.note(`== that was ${roundText(steps)}`);
    if (steps.some(({ name }) => name === 'damage the repository')) {
      await this.settle();
      await judgeRepository(world);
    }
    for (const turn of overlap.failed) {
      await this.takeAgain(turn, steps.length === 1);
    }
    const isGentle = steps.every(({ kind }) => kind === 'gentle');
    if (steps.some(({ kind }) => kind === 'fault')) {
      await this.finishUpgrade();
    }
    await this.tidy();
    await calmDown(world);
    await judgeEntries(world, 'new');
    judgeRepeats(world);
    if (wasUpgraded) {
      await judgeSchedule(world);
    }
    if (isGentle) {
      judgeRequests(world);
      judgeSilence(world, Math.max(beganMs, this.gentleSinceMs + ALERT_LAG_MS));
    } else {
      this.gentleSinceMs = Date.now();
    }
    world.hasLostData = false;
    await world.noteHomes();
    return overlap.met;
  }

  /** People type a command again when something else got in its way. Then it must work. */
  private async takeAgain(turn: Turn, wasAlone: boolean): Promise<void> {
    const { world } = this;
    if (wasAlone) {
      world.transcript.complain('operator', `"${turn.step.name}" has failed alone. The transcript says why`);
    }
    await this.settle();
    const error = await take(world, turn);
    if (error !== undefined) {
      world.transcript.complain('operator', `"${turn.step.name}" has failed again: ${error}`);
      await this.resume();
    }
  }

  private async settle(): Promise<void> {
    await this.finishUpgrade();
    await this.tidy();
    await this.resume();
    await calmDown(this.world);
  }

  /** A step that broke off may have left its stack stopped, scaled to 0 or removed. A person has asked for that. */
  private async resume(): Promise<void> {
    const { terminal, visitors } = this.world;
    for (const { project } of visitors) {
      const services = (await terminal.read<ServiceJson[]>('/services')).filter(({ Spec }) =>
        Spec.Name.startsWith(`${project.stack}_`),
      );
      const { stdout } = await terminal.quietly(
        `skein stack services --format {{.Replicas}} ${project.stack}`,
      );
      if (services.length < Object.keys(project.read().services).length || stdout.includes('(stopped)')) {
        await project.attemptDeploy({ flags: '-d' });
      }
      for (const { Spec } of services.filter((one) =>
        JSON.stringify(one.Spec['Mode']).includes('"Replicas":0'),
      )) {
        await terminal.attempt(`skein service scale -d ${Spec.Name}=1`);
      }
    }
  }

  /** Only this build's advice is judged. So the operator upgrades all hosts before mending a fault. */
  private async finishUpgrade(): Promise<void> {
    const { machines, members, transcript } = this.world;
    for (const host of HOSTS.filter((one) => !machines.hasThisBuild(one))) {
      transcript.note(`  ${host} is upgraded`);
      await machines.upgrade(host);
      await members.untilWhole(host);
    }
  }

  /** Undoes what a broken step or a restored state has left of a person's doing. */
  private async tidy(): Promise<void> {
    const { members, terminal } = this.world;
    await members.tidy();
    const { stdout } = await terminal.quietly('skein access ls; skein stack ls --format {{.Name}}');
    if (!/^ci\b/m.test(stdout)) {
      await terminal.type(addGrantLine(this.world));
    }
    for (const stack of [SECOND_STACK, CHECK_STACK].filter((one) => stdout.split('\n').includes(one))) {
      await terminal.type(`skein stack rm -y ${stack}`);
    }
    for (const [volume, host] of await this.world.homes()) {
      if (volume.startsWith(`${CHECK_STACK}_`)) {
        await terminal.attempt(`skein volume rm ${volume}`, { host });
      }
    }
    await this.importNewerImages();
  }

  /** A backup that began before an upgrade lacks the images that the files name by now. */
  private async importNewerImages(): Promise<void> {
    const { world } = this;
    for (const { application, project } of world.writers) {
      if (project.variables['DATABASE_DEBIAN'] !== '13') {
        continue;
      }
      const { stdout } = await world.terminal.quietly(
        `skein stack services --format {{.Image}} ${project.stack}`,
      );
      if (!stdout.includes(':debian13')) {
        await world.importImages(application, 13);
      }
    }
  }
}
