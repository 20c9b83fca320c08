// The first state of a container, while conmon creates it. Pure.
import type { DesiredContainer } from '../api.ts';
import { logLimits } from '../logs/log_options.ts';
import { signalNumber } from '../spec/signals.ts';
import type { ContainerState } from './state_file.ts';

/** Docker's default, used when neither image nor service names a signal. */
const DEFAULT_STOP_SIGNAL = 'SIGTERM';
/** 128 + SIGKILL. Also stands for an exit code that nobody could read. */
export const EXIT_KILLED = 137;
/** The exit of a container that was being created again when skeind ended. */
export const HALF_CREATED = {
  code: EXIT_KILLED,
  oomKilled: false,
  at: 0,
  error: 'skeind ended while the container started',
};

/**
 * @param isRenewed the container ran before, and has a log
 * @throws SkeinError `bad-container-spec` for an unknown signal or log option
 */
export function newState(
  desired: DesiredContainer,
  cgroupsPath: string,
  { isRenewed, runtime }: { readonly isRenewed: boolean; readonly runtime: string },
): ContainerState {
  const { id, spec, image, logDriver, logDetails, logOrigin, mounts } = desired;
  const stopSignal = (spec.stopSignal ?? '') || image.stopSignal || DEFAULT_STOP_SIGNAL;
  signalNumber(stopSignal);
  return {
    id,
    stopSignal,
    cgroupsPath,
    mounts,
    runtime,
    phase: 'creating',
    init: undefined,
    monitor: undefined,
    startedAt: 0,
    log: logLimits(logDriver),
    ...(logDetails !== undefined && { logDetails }),
    ...(logDriver !== undefined && { logDriver }),
    ...(logOrigin !== undefined && { logOrigin }),
    exit: undefined,
    cleaned: false,
    ...(isRenewed && { renewed: true }),
  };
}
