// A plain container as clients see it now.
import { join } from 'node:path';
import { containerFiles } from '../runtime/bundle/container_files.ts';
import { LOG_FILE } from '../runtime/logs/log_segments.ts';
import type { ContainerView } from './api.ts';
import type { OperationContext } from './operation.ts';

export function viewOf({ runtime, ...container }: OperationContext): ContainerView {
  const [record, status] = [container.record(), container.status()];
  const { pid = 0, health, isPaused = false } = runtime.get(record.id) ?? {};
  return {
    record,
    status: status === 'running' && isPaused ? 'paused' : status,
    pid: status === 'running' ? pid : 0,
    ...(status === 'running' &&
      record.config.networking.kind !== 'container' && {
        files: containerFiles(runtime.runDirectory(record.id)),
      }),
    ...(health !== undefined && { health }),
    ...(record.startedAt > 0 &&
      status !== 'removing' &&
      record.config.logDriver?.name !== 'none' && {
        logPath: join(runtime.bundleDirectory(record.id), LOG_FILE),
      }),
  };
}
