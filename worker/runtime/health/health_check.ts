// Docker's rules for health checks: when the next probe is due, and what a result means. Pure: `monitorHealth` runs the
// probes.
import type { Healthcheck } from '../../../shared/model/container.ts';
import type { ImageConfig } from '../../image/api.ts';

const DEFAULT_INTERVAL_MS = 30_000;
const DEFAULT_TIMEOUT_MS = 30_000;
const DEFAULT_START_INTERVAL_MS = 5_000;
const DEFAULT_RETRIES = 3;
const DEFAULT_SHELL = ['/bin/sh', '-c'];
/** Later early probes wait for half of the container's age, so there are about 20 in 30 s. */
const FIRST_EARLY_MS = 5;

/** What a container's health check does, with the defaults filled in. */
export interface HealthSettings {
  readonly command: readonly string[];
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly startPeriodMs: number;
  /** Pause between probes during the start period. */
  readonly startIntervalMs: number;
  readonly retries: number;
  /** A second check beside the health check. Clients do not see its results as the container's health. */
  readonly isReadiness?: true;
  /** The container may get early probes, before its first interval is over. Only their success counts. */
  readonly isUrgent?: boolean;
}

export type HealthStatus = 'starting' | 'healthy' | 'unhealthy';

export interface HealthState {
  readonly status: HealthStatus;
  readonly failingStreak: number;
  /** True after the first success, which ends the start period. */
  readonly proven: boolean;
}

/** The result of one probe. */
export interface ProbeResult {
  /** Epoch ms. */
  readonly startedAt: number;
  readonly endedAt: number;
  /** -1 if the probe could not run or timed out. */
  readonly exitCode: number;
  readonly output: string;
}

/** The health of a container, as clients see it. */
export interface HealthReport extends Pick<HealthState, 'status' | 'failingStreak'> {
  /** The latest ones, oldest first. */
  readonly probes: readonly ProbeResult[];
}

export const INITIAL_HEALTH: HealthState = { status: 'starting', failingStreak: 0, proven: false };

/** Combines the service's health check with that of the image. Undefined if the container has none. */
export function healthSettings(
  own: Healthcheck | undefined,
  config: Pick<ImageConfig, 'healthcheck' | 'shell'> | undefined,
  shell: readonly string[] = config?.shell ?? DEFAULT_SHELL,
): HealthSettings | undefined {
  const image = config?.healthcheck;
  const test = own !== undefined && own.test.length > 0 ? own.test : (image?.test ?? []);
  const command = probeCommand(test, shell);
  if (command === undefined) {
    return undefined;
  }
  const first = (...values: readonly (number | undefined)[]): number =>
    values.find((value) => value !== undefined && value > 0) ?? 0;
  return {
    command,
    intervalMs: first(own?.intervalMs, image?.intervalMs, DEFAULT_INTERVAL_MS),
    timeoutMs: first(own?.timeoutMs, image?.timeoutMs, DEFAULT_TIMEOUT_MS),
    startPeriodMs: first(own?.startPeriodMs, image?.startPeriodMs),
    startIntervalMs: first(own?.startIntervalMs, image?.startIntervalMs, DEFAULT_START_INTERVAL_MS),
    retries: first(own?.retries, image?.retries, DEFAULT_RETRIES),
  };
}

/** The state after one more probe. @param sinceStartMs age of the container when the probe ended */
export function afterProbe(
  settings: HealthSettings,
  state: HealthState,
  succeeded: boolean,
  sinceStartMs: number,
): HealthState {
  if (succeeded) {
    return { status: 'healthy', failingStreak: 0, proven: true };
  }
  if (!state.proven && sinceStartMs < settings.startPeriodMs) {
    // Failures during the start period do not count.
    return state;
  }
  const failingStreak = state.failingStreak + 1;
  return { ...state, failingStreak, status: failingStreak >= settings.retries ? 'unhealthy' : state.status };
}

/** Pause before the next probe. */
export function probeDelay(settings: HealthSettings, state: HealthState, sinceStartMs: number): number {
  const starting = !state.proven && sinceStartMs < settings.startPeriodMs;
  return starting ? Math.min(settings.startIntervalMs, settings.intervalMs) : settings.intervalMs;
}

/** A start period is the user's own rule for the first probes. */
export function hasEarlyProbes({ isUrgent = false, startPeriodMs }: HealthSettings): boolean {
  return isUrgent && startPeriodMs === 0;
}

/** Pause before the next early probe, or before the first usual one. */
export function earlyDelay({ intervalMs }: HealthSettings, sinceStartMs: number): number {
  return Math.max(FIRST_EARLY_MS, Math.min(sinceStartMs / 2, intervalMs - sinceStartMs));
}

function probeCommand(test: readonly string[], shell: readonly string[]): readonly string[] | undefined {
  const [kind, ...rest] = test;
  switch (kind) {
    case undefined:
    case 'NONE':
      return undefined;
    case 'CMD':
      return rest.length === 0 ? undefined : rest;
    case 'CMD-SHELL':
      return [...shell, rest.join(' ')];
    default:
      return test;
  }
}
