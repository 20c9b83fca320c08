// Runs the health probes of a container, and reports each change of its health.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { parseLongJson, writeLongJson } from '../../../shared/long_json.ts';
import { lastLineOf } from '../../../shared/text.ts';
import {
  type HealthSettings,
  type HealthStatus,
  INITIAL_HEALTH,
  type ProbeResult,
  afterProbe,
  earlyDelay,
  hasEarlyProbes,
  probeDelay,
} from './health_check.ts';
import type { ContainerRuntime } from '../runtime.ts';

/** As many as Docker keeps. */
const PROBES_KEPT = 5;
/** The managers store this much of a failed probe with the task. */
const MAX_LINE_LENGTH = 200;

export interface HealthDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly runtime: ContainerRuntime;
}

/**
 * Probes until `signal` is aborted, which also kills a running probe. The first probe comes one interval after the start, as
 * in Docker, unless the container is urgent. A probe that cannot run counts as failed.
 * @param onChange gets each new status, with the last line that the probe printed
 */
export async function monitorHealth(
  dependencies: HealthDependencies,
  id: string,
  settings: HealthSettings,
  startedAt: number,
  onChange: (status: HealthStatus, lastLine: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const { clock, log, runtime } = dependencies;
  const run = runtime.runDirectory(id);
  const name = settings.isReadiness ? 'ready-probe' : 'probe';
  const [processFile, pidFile] = [join(run, `${name}.json`), join(run, `${name}.pid`)];
  const shown = settings.isReadiness ? undefined : runtime;
  let state = INITIAL_HEALTH;
  let isEarly = hasEarlyProbes(settings);
  const ageMs = (): number => clock.now() - startedAt;
  // On a full disk the next probe tries again.
  let isWritten = false;
  let probes: readonly ProbeResult[] = [];
  const note = (): void =>
    shown?.noteHealth(id, { status: state.status, failingStreak: state.failingStreak, probes });
  note();
  while (!signal.aborted) {
    const delayMs = isEarly ? earlyDelay(settings, ageMs()) : probeDelay(settings, state, ageMs());
    await clock.sleep(delayMs, signal).catch(() => undefined);
    isEarly &&= ageMs() < settings.intervalMs;
    if (signal.aborted) {
      return;
    }
    if (runtime.get(id)?.isPaused === true) {
      continue;
    }
    const began = clock.now();
    const pauses = runtime.living.pausesOf(id);
    let exitCode = -1;
    let output = '';
    let tail: string | undefined;
    try {
      if (!isWritten) {
        await writeProbe(runtime.bundleDirectory(id), processFile, settings.command);
        isWritten = true;
      }
      const result = await runtime.exec(id, { processFile, pidFile, timeoutMs: settings.timeoutMs }, signal);
      exitCode = result.timedOut ? -1 : result.exitCode;
      output = result.timedOut ? `Health check exceeded timeout (${settings.timeoutMs} ms)` : result.output;
      tail = result.timedOut ? undefined : result.tail;
    } catch (error) {
      output = errorMessage(error);
      log.warn({ container: id, error: output }, 'a health probe could not run');
    }
    if (signal.aborted) {
      return;
    }
    if (runtime.living.pausesOf(id) !== pauses) {
      // It was paused while the probe ran.
      continue;
    }
    if (isEarly && exitCode !== 0) {
      continue;
    }
    isEarly = false;
    const before = state.status;
    state = afterProbe(settings, state, exitCode === 0, ageMs());
    const probe = { startedAt: began, endedAt: clock.now(), exitCode, output };
    probes = [...probes, probe].slice(-PROBES_KEPT);
    note();
    if (state.status !== before) {
      shown?.emit(id, `health_status: ${state.status}`);
      onChange(state.status, lastLineOf(tail ?? output, MAX_LINE_LENGTH));
    }
  }
}

/** Describes the probe: the container's own process, but with another command and without a terminal. */
async function writeProbe(bundle: string, path: string, command: readonly string[]): Promise<void> {
  const config: unknown = parseLongJson(await readFile(join(bundle, 'config.json'), 'utf8'));
  const process_: unknown =
    typeof config === 'object' && config !== null && 'process' in config ? config.process : undefined;
  await writeFile(path, writeLongJson({ ...Object(process_), args: command, terminal: false }), {
    mode: 0o600,
  });
}
