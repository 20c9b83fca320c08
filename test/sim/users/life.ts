// Simulates the user of jobs, schedules, versions, canaries, drains and rebalances. It also ends the containers of jobs,
// as their programs would.
import { DEFAULT_UPDATE } from '../../../shared/model/update_config.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { openRuns } from '../../../shared/model/job.ts';
import { runningRebalance } from '../../../shared/model/move.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { type Random, randomInt } from '../../../shared/random.ts';
import { serviceSpec, taskSpec } from '../../support/objects.ts';
import { localContext } from '../machine/agent_process.ts';
import { Violation, within } from '../world.ts';
import type { OperatorDependencies } from './operator.ts';
import { versionCall } from './versions.ts';

const TURN_MS = 300;
/** Longer than the limit that the real call has. */
const ANSWER_MS = 12_000;
const task = taskSpec({ restart: { condition: 'any', delayMs: 300, maxAttempts: 0 } });
const job = (totalCompletions: number, maxConcurrent: number) =>
  ({ kind: 'replicated-job', totalCompletions, maxConcurrent }) as const;

const SPECS: readonly ServiceSpec[] = [
  serviceSpec({ name: 'roaming', task, mode: { kind: 'replicated', replicas: 4 } }),
  serviceSpec({ name: 'batch', task, labels: { 'skein.depends-on': 'roaming' }, mode: job(4, 2) }),
  serviceSpec({
    name: 'tried',
    task,
    mode: { kind: 'replicated', replicas: 2 },
    labels: { 'skein.update.canary': '1' },
    update: { ...DEFAULT_UPDATE, order: 'start-first', monitorMs: 300, failureAction: 'continue' },
  }),
  serviceSpec({ name: 'everywhere', task, mode: { kind: 'global-job' } }),
  serviceSpec({ name: 'timed', mode: job(1, 1), labels: { 'skein.schedule': '@every 2s' } }),
];

export class LifeUser {
  private readonly dependencies: OperatorDependencies;
  private readonly random: Random;
  private stopped = false;
  private underWay = 0;

  constructor(dependencies: OperatorDependencies) {
    this.dependencies = dependencies;
    this.random = dependencies.world.random('life');
  }

  /** What has not ended yet; undefined when that is nothing. */
  get todo(): string | undefined {
    const view = this.dependencies.fleet.leader()?.manager?.parts.store.view;
    const busy = [...(view?.all('service') ?? [])].find(
      (service) => openRuns(service) > 0 || (service.schedule ?? runningRebalance(service)) !== undefined,
    );
    return this.underWay > 0
      ? 'calls under way'
      : busy && `${busy.spec.name} has a run, a schedule or a rebalance`;
  }

  start(): void {
    const { world, scope } = this.dependencies;
    world.schedule(scope, TURN_MS, () => {
      this.endContainers();
      for (const call of [this.call(), this.changeVersions()]) {
        if (call !== undefined) {
          void this.watch(call);
        }
      }
      this.start();
    });
  }

  /** From now on the user only removes the schedule. */
  stop(): void {
    this.stopped = true;
  }

  private async watch(call: Promise<unknown>): Promise<void> {
    const { world, scope } = this.dependencies;
    const checked = call.catch((error: unknown) => {
      if (!(error instanceof SkeinError) || error.kind === 'internal') {
        world.violate(new Violation('no-internal-error', String(error), error));
      }
    });
    this.underWay += 1;
    await within(world, scope, ANSWER_MS, checked).catch(() => undefined);
    this.underWay -= 1;
  }

  private endContainers(): void {
    for (const host of this.dependencies.fleet.hosts) {
      for (const { id, jobIteration, status } of host.containers.running()) {
        if (jobIteration !== undefined && status.state === 'running' && this.random.next() < 0.4) {
          host.agent?.executor.exit(id, this.random.next() < 0.2 ? 1 : 0);
        }
      }
    }
  }

  private changeVersions(): Promise<unknown> | undefined {
    const leader = this.stopped ? undefined : this.dependencies.fleet.leader()?.manager;
    return leader && versionCall(leader.control, leader.parts.store.view, this.random.next());
  }

  private call(): Promise<unknown> | undefined {
    const leader = this.dependencies.fleet.leader()?.manager;
    if (leader === undefined) {
      return undefined;
    }
    const { control } = leader;
    const { view } = leader.parts.store;
    const services = [...view.all('service')];
    const update = (name: string, over: Partial<ServiceSpec>) => {
      const found = services.find(({ spec }) => spec.name === name);
      return (
        found &&
        control.updateService(
          { ref: name, version: found.meta.version, spec: { ...found.spec, ...over }, rollback: 'none' },
          localContext(),
        )
      );
    };
    if (this.stopped) {
      return services.some(({ schedule }) => schedule !== undefined)
        ? update('timed', { labels: {} })
        : undefined;
    }
    const missing = SPECS.find(({ name }) => !services.some(({ spec }) => spec.name === name));
    if (missing !== undefined) {
      return control.createService({ spec: missing }, localContext());
    }
    const node = this.pick([...view.all('node')]);
    const dice = this.random.next();
    if (dice > 0.85) {
      const next = { ...task, container: { ...task.container, env: [`V=${dice}`] } };
      return dice > 0.95
        ? update('tried', { task: next })
        : control.promoteService({ ref: 'tried' }, localContext());
    }
    if (dice < 0.1) {
      return update(dice < 0.05 ? 'batch' : 'everywhere', {});
    }
    if (dice < 0.2) {
      return (
        node &&
        control.drainNode({ ref: node.id, withinMs: randomInt(this.random, 500, 10_000) }, localContext())
      );
    }
    if (dice < 0.6 && node !== undefined && node.spec.availability !== 'active') {
      return control.updateNode(
        { ref: node.id, version: node.meta.version, spec: { ...node.spec, availability: 'active' } },
        localContext(),
      );
    }
    const ref = this.pick(services.filter(({ spec }) => spec.mode.kind === 'replicated'))?.id ?? '';
    return dice < 0.6 ? undefined : control.rebalanceService({ ref, dryRun: false }, localContext());
  }

  private pick<T>(items: readonly T[]): T | undefined {
    return items[Math.floor(this.random.next() * items.length)];
  }
}
