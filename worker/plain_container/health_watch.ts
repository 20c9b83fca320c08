// The health of one container while it runs: probes by its image's or its own check.
import { errorMessage } from '../../shared/errors.ts';
import { type HealthSettings, healthSettings } from '../runtime/health/health_check.ts';
import { type HealthDependencies, monitorHealth } from '../runtime/health/health_monitor.ts';
import type { ImageStore } from '../image/api.ts';
import type { ContainerRecord } from './api.ts';

export type HealthWatchDependencies = HealthDependencies & { readonly images: Pick<ImageStore, 'find'> };

export class HealthWatch {
  private readonly dependencies: HealthWatchDependencies;
  private probing = new AbortController();

  constructor(dependencies: HealthWatchDependencies) {
    this.dependencies = dependencies;
  }

  /** The container runs. */
  start(record: ContainerRecord): void {
    this.stop();
    this.probing = new AbortController();
    const { spec, shell } = record.config;
    const image = this.dependencies.images.find(record.imageId);
    const plan = healthSettings(spec.healthcheck, image?.config, shell);
    if (plan !== undefined) {
      this.watch(record, plan, this.probing.signal);
    }
  }

  stop(): void {
    this.probing.abort();
  }

  private watch({ id, startedAt }: ContainerRecord, plan: HealthSettings, signal: AbortSignal): void {
    // The runtime keeps the results for those who look at the container.
    monitorHealth(this.dependencies, id, plan, startedAt, () => undefined, signal).catch((error: unknown) =>
      this.dependencies.log.warn({ container: id, error: errorMessage(error) }, 'health probes ended'),
    );
  }
}
