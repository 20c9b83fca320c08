// One round: one step, or two that overlap. Then the cluster calms down, and the judges speak.
import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../../../shared/errors.ts';
import type { ServiceJson } from '../support/engine.ts';
import type { Host } from '../support/lab.ts';
import { calmDown } from './calm.ts';
import { CHECK_STACK } from './judges/restore.ts';
import { judgeRepeats, judgeRepository, judgeSilence, type Sight } from './judges/truth.ts';
import { judgeEntries, judgeRequests } from './judges/visitor.ts';
import { HOSTS } from './machines.ts';
import { addGrantLine } from './scene.ts';
import { SECOND_STACK } from './steps/stack_steps.ts';
import type { Step, Targets } from './steps/step.ts';
import type { World } from './world.ts';

/** The second step begins within this time, and most steps take longer. */
const STAGGER_MS = 5000;
/** An alert needs a minute, and may come late. So it can belong to the round before. */
const ALERT_LAG_MS = 120_000;

interface Turn {
  readonly step: Step;
  readonly targets: Targets;
}

export class Rounds {
  private readonly world: World;
  /** When the last round ended that was not gentle. */
  private gentleSinceMs = Date.now();

  constructor(world: World) {
    this.world = world;
  }

  /** Answers whether two steps have run at the same time. */
  async play(steps: readonly Step[]): Promise<boolean> {
    const { world } = this;
    const beganMs = Date.now();
    const wasUpgraded = world.machines.isUpgraded;
    const turns = await this.chooseTargets(steps);
    world.reader.failures.length = 0;
    const { failed, haveMet } = await this.overlap(turns);
    for (const turn of failed) {
      await this.takeAgain(turn, turns.length === 1);
    }
    const isGentle = steps.every(({ kind }) => kind === 'gentle');
    if (steps.some(({ kind }) => kind === 'fault')) {
      await this.finishUpgrade();
    }
    await this.tidy();
    const sight = await calmDown(world);
    await this.mendDeploys(sight);
    await judgeEntries(world, 'new');
    judgeRepeats(world);
    if (steps.some(({ name }) => name === 'damage the repository') && wasUpgraded) {
      await judgeRepository(world, sight);
    }
    if (isGentle) {
      judgeRequests(world);
      judgeSilence(world, Math.max(beganMs, this.gentleSinceMs + ALERT_LAG_MS));
    } else {
      this.gentleSinceMs = Date.now();
    }
    world.hasLostData = false;
    await world.noteHomes();
    return haveMet;
  }

  private async chooseTargets(steps: readonly Step[]): Promise<Turn[]> {
    const { world } = this;
    const leader = await world.members.leader();
    const old = HOSTS.filter((host) => !world.machines.hasThisBuild(host));
    const free = new Set(
      HOSTS.filter((host) => host !== leader || steps.every(({ takes }) => takes !== 'the leader')),
    );
    const usual = world.pick(world.writers);
    return steps.map((step) => {
      const preferred = [...free].filter((host) => step.name === 'upgrade a node' && old.includes(host));
      const host =
        step.takes === 'the leader' ? leader : world.pick(preferred.length > 0 ? preferred : [...free]);
      free.delete(host);
      const writer = world.pick([usual, ...world.writers]);
      return { step, targets: { host, writer, visitor: world.pick([writer, writer, world.reader]) } };
    });
  }

  private async overlap(turns: readonly Turn[]): Promise<{ failed: Turn[]; haveMet: boolean }> {
    const failed: Turn[] = [];
    const running: Promise<void>[] = [];
    let active = 0;
    let haveMet = false;
    for (const turn of turns) {
      if (running.length > 0) {
        await Promise.race([delay(this.world.draw(STAGGER_MS)), ...running]);
      }
      active += 1;
      haveMet ||= active > 1;
      const done = this.take(turn).then((error) => {
        active -= 1;
        if (error !== undefined) {
          failed.push(turn);
        }
      });
      running.push(done);
    }
    await Promise.all(running);
    return { failed, haveMet };
  }

  /** Answers why the step has failed. */
  private async take({ step, targets }: Turn): Promise<string | undefined> {
    const { machines, transcript } = this.world;
    const taken: readonly Host[] =
      step.takes === undefined || step.takes === 'all hosts' ? [] : [targets.host];
    transcript.note(`step: ${[step.name, ...taken].join(', ')}`);
    for (const host of taken) {
      machines.troubled.add(host);
    }
    try {
      await step.take(this.world, targets);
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

  /** People type a command again when something else got in its way. Then it must work. */
  private async takeAgain(turn: Turn, wasAlone: boolean): Promise<void> {
    const { world } = this;
    if (wasAlone) {
      world.transcript.complain('operator', `"${turn.step.name}" has failed alone. The transcript says why`);
    }
    await this.finishUpgrade();
    await this.tidy();
    await this.resume(turn.targets);
    await calmDown(world);
    const error = await this.take(turn);
    if (error !== undefined) {
      world.transcript.complain('operator', `"${turn.step.name}" has failed again: ${error}`);
      await this.resume(turn.targets);
    }
  }

  /** A step that broke off may have left its stack stopped, scaled to 0 or removed. A person has asked for that. */
  private async resume({ writer, visitor }: Targets): Promise<void> {
    const { terminal } = this.world;
    for (const { project } of new Set([writer, visitor])) {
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

  /** "Mend it and deploy again": the folders have sound files. */
  private async mendDeploys({ findings }: Sight): Promise<void> {
    const failed = findings.filter(({ Kind }) => Kind === 'deploy-failed').map(({ Subject }) => Subject.Name);
    for (const { project } of this.world.visitors.filter((one) => failed.includes(one.project.stack))) {
      await project.deploy();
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
  }
}
