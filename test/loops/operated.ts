// For tests: the loops of `harness.ts` behind the real control API, on nodes of this release.
import { OperationProgress } from '../../manager/operations/progress.ts';
import { ControlApi } from '../../manager/control/control_api.ts';
import { forecast } from '../../manager/forecast/forecast.ts';
import { Advisor } from '../../manager/scheduler/advisor.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { EnginePlugin } from '../../shared/model/node.ts';
import type { Service, ServiceSpec } from '../../shared/model/service.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { seededRandom } from '../../shared/random.ts';
import { serviceSpec } from '../support/objects.ts';
import { Loops } from './harness.ts';

export const CONTEXT: CallContext = { peer: { kind: 'local' }, signal: new AbortController().signal };

/** Services are given by name. */
export class OperatedLoops extends Loops {
  private readonly common = { clock: this.clock, random: seededRandom(3), volumes: this.volumes };
  readonly advisor = new Advisor(this.common);
  readonly progress = new OperationProgress();
  readonly api = new ControlApi({
    progress: this.progress,
    ...this.common,
    store: this.store,
    advisor: this.advisor,
    membership: { readBarrier: async () => undefined, status: () => ({ members: [], active: [] }) },
    forecast: (service, tasks, view) =>
      forecast(service, tasks, new Advisor(this.common).sources(view), this.clock.now()),
    makeToken: () => '',
    prepareRoot: async (cluster) => cluster,
  });

  override async start(nodes: number, historyLimit?: number): Promise<void> {
    await super.start(nodes, historyLimit);
    await this.setFeatures(FEATURE_PLUGINS);
  }

  async setFeatures(plugins: readonly EnginePlugin[]): Promise<void> {
    await this.store.update((tx) => {
      for (const { description, ...node } of [...tx.all('node')]) {
        if (description !== undefined) {
          tx.update('node', {
            ...node,
            description: { ...description, engine: { ...description.engine, plugins } },
          });
        }
      }
    });
  }

  override async create(name: string, over: Partial<ServiceSpec>): Promise<void> {
    await this.api.createService({ spec: serviceSpec({ name, ...over }) }, CONTEXT);
    await this.settle();
  }

  override async change(name: string, over: Partial<ServiceSpec>): Promise<void> {
    const { spec, meta } = this.service(name);
    await this.api.updateService(
      { ref: name, version: meta.version, spec: { ...spec, ...over }, rollback: 'none' },
      CONTEXT,
    );
    await this.settle();
  }

  override remove(name: string): Promise<void> {
    return super.remove(this.service(name).id);
  }

  override tasks(name: string): ReturnType<Loops['tasks']> {
    return super.tasks(this.service(name).id);
  }

  service(name: string): Service {
    const found = [...this.store.view.all('service')].find(({ spec }) => spec.name === name);
    if (found === undefined) {
      throw new Error(`no service ${name}`);
    }
    return found;
  }

  /** Every running task of the service ends by itself. */
  async endAll(name: string, state: 'failed' | 'complete'): Promise<void> {
    for (const { id } of this.running(name)) {
      await this.end(id, state);
    }
  }
}
