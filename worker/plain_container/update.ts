// Changes the limits and the restart policy of a plain container, also while it runs. The next start has them too.
import { SkeinError } from '../../shared/errors.ts';
import type { DesiredContainer } from '../runtime/api.ts';
import type { HostLimits } from '../runtime/host_options.ts';
import { type ContainerConfig, type ContainerRecord, type ContainerRestartPolicy, isUp } from './api.ts';
import type { OperationContext } from './operation.ts';
import { viewOf } from './view.ts';

/** What is absent stays as it is. */
export interface ContainerUpdate {
  readonly limits: HostLimits;
  readonly nanoCpus?: number;
  readonly memoryBytes?: number;
  /** 0: no limit. */
  readonly pids?: number;
  readonly restart?: ContainerRestartPolicy;
}

/** @throws SkeinError `bad-update`, and what a start with these limits would throw */
export function updateContainer(
  { inTurn, change, runtime, ...container }: OperationContext,
  update: ContainerUpdate,
  planOf: (record: ContainerRecord) => DesiredContainer,
): Promise<void> {
  return inTurn(async () => {
    const record = container.record();
    const { status } = viewOf({ inTurn, change, runtime, ...container });
    if (status === 'removing' || status === 'dead') {
      throw badUpdate(record.id, 'container is marked for removal and cannot be "update"');
    }
    const config = updatedConfig(record, update);
    const plan = planOf({ ...record, config });
    await runtime.living.limit(record.id, plan, { isApplied: false });
    try {
      // The record goes first, so that the next daemon can finish the update if this one is killed.
      await change({ config, isUpdating: isUp(status) });
      if (isUp(status)) {
        await runtime.living.limit(record.id, plan, { isApplied: true });
      }
    } catch (error) {
      await change({ config: record.config, isUpdating: false });
      throw error;
    }
    await change({ isUpdating: false });
    runtime.emit(record.id, 'update');
  });
}

/** Docker's rules of what goes together. */
export function updatedConfig(
  { id, config }: Pick<ContainerRecord, 'id' | 'config'>,
  update: ContainerUpdate,
): ContainerConfig {
  const own = config.resources?.limits ?? { nanoCpus: 0, memoryBytes: 0, pids: 0 };
  const { cpuPeriodUs = 0, cpuQuotaUs = 0, memorySwapBytes = own.memoryBytes * 2 } = config.limits ?? {};
  const { nanoCpus = 0, memoryBytes, pids = own.pids, restart = config.restart, limits } = update;
  const refuseIf = (isConflict: boolean, reason: string): void => {
    if (isConflict) {
      throw badUpdate(id, reason);
    }
  };
  const conflict = (changed: string, set: string) =>
    `Conflicting options: ${changed} cannot be updated as ${set} has already been set`;
  refuseIf(nanoCpus > 0 && cpuPeriodUs > 0, conflict('Nano CPUs', 'CPU Period'));
  refuseIf(nanoCpus > 0 && cpuQuotaUs > 0, conflict('Nano CPUs', 'CPU Quota'));
  refuseIf((limits.cpuPeriodUs ?? 0) > 0 && own.nanoCpus > 0, conflict('CPU Period', 'NanoCPUs'));
  refuseIf((limits.cpuQuotaUs ?? 0) > 0 && own.nanoCpus > 0, conflict('CPU Quota', 'NanoCPUs'));
  refuseIf(
    memoryBytes !== undefined &&
      limits.memorySwapBytes === undefined &&
      memorySwapBytes !== -1 &&
      memoryBytes > memorySwapBytes,
    'Memory limit should be smaller than already set memoryswap limit, update the memoryswap at the same time',
  );
  refuseIf(
    config.autoRemove && restart.name !== 'no',
    'Restart policy cannot be updated because AutoRemove is enabled for the container',
  );
  const merged = {
    ...config.limits,
    // Until now it may have followed the memory limit.
    ...(memoryBytes !== undefined && { memorySwapBytes }),
    ...limits,
  };
  return {
    ...config,
    restart,
    resources: {
      limits: { nanoCpus: nanoCpus || own.nanoCpus, memoryBytes: memoryBytes ?? own.memoryBytes, pids },
      reservations: config.resources?.reservations ?? { nanoCpus: 0, memoryBytes: 0, generic: [] },
    },
    ...(Object.keys(merged).length > 0 && { limits: merged }),
  };
}

function badUpdate(id: string, reason: string): SkeinError {
  return new SkeinError('conflict', 'bad-update', `Cannot update container ${id}: ${reason}`);
}
