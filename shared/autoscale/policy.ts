// Reads how a service scales itself from its labels. Labels hold it, because stack files can set them and Docker's
// clients keep them when they update a service. Pure.
import { SkeinError } from '../errors.ts';
import { durationMs } from '../formats/duration.ts';
import type { Labels } from '../model/meta.ts';
import { MAX_REPLICAS, type ServiceSpec } from '../model/service.ts';
import { badSetting, isMetricRule, ONE_PROCESSOR, parseRules, type ScaleRule } from './rule.ts';

/** Flags of `skein service create`. The label of each is `skein.FLAG`. */
const SETTINGS = ['replicas-min', 'replicas-max', 'scale-on', 'scale-cooldown', 'scale-metrics'] as const;

const DEFAULT_RULES = 'cpu=70%';
const DEFAULT_COOLDOWN = '5m';
/** A shorter cool-down would act on a single measurement. */
const COOLDOWN_MIN_MS = 20_000;
const COOLDOWN_MAX_MS = 24 * 3_600_000;
/** docker-swarm-autoscaler changes a service by one replica a minute, outside these shares of a processor. */
const SWARM = { stepMs: 60_000, highPercent: 85, lowPercent: 25 };
/** For `swarm.autoscaler` without a maximum. Without any, a service that spins would fill the cluster. */
const SWARM_DEFAULT_MAX = 10;

export interface ScalePolicy {
  /** Whose labels these are. `swarm` changes one replica at a time, and waits a cool-down in both directions. */
  readonly source: 'skein' | 'swarm';
  readonly min: number;
  readonly max: number;
  readonly rules: readonly ScaleRule[];
  /** How long the use must stay low before replicas are removed. */
  readonly cooldownMs: number;
  /** Inside each container. Present if a rule needs it. */
  readonly endpoint?: { readonly port: number; readonly path: string };
}

/** Whose labels ask for autoscaling. skein's own win. */
export function policySource(labels: Labels): ScalePolicy['source'] | undefined {
  if (SETTINGS.some((name) => labels[`skein.${name}`] !== undefined)) {
    return 'skein';
  }
  return labels['swarm.autoscaler'] === 'true' ? 'swarm' : undefined;
}

/** Neither is present for a service that does not scale itself. */
export function readPolicy(spec: ServiceSpec): {
  readonly policy?: ScalePolicy;
  readonly problem?: SkeinError;
} {
  const source = policySource(spec.labels);
  if (source === undefined) {
    return {};
  }
  if (spec.mode.kind !== 'replicated') {
    return {
      problem: new SkeinError('invalid', 'bad-autoscale', 'only replicated services can scale themselves'),
    };
  }
  try {
    return { policy: source === 'skein' ? ownPolicy(spec) : swarmPolicy(spec, spec.mode.replicas) };
  } catch (error) {
    if (error instanceof SkeinError) {
      return { problem: error };
    }
    throw error;
  }
}

function ownPolicy({ labels, task }: ServiceSpec): ScalePolicy {
  const setting = (name: (typeof SETTINGS)[number]) => labels[`skein.${name}`]?.trim();
  const min = parseCount(setting('replicas-min') ?? '1');
  const max = parseCount(setting('replicas-max') ?? '');
  if (min === 0) {
    throw new SkeinError(
      'not-implemented',
      'not-implemented',
      'not implemented: --replicas-min 0, because nothing would hold the first connection until a replica runs: use 1',
    );
  }
  if (min === undefined) {
    throw badSetting('replicas-min', `takes a number from 1 to ${MAX_REPLICAS}`);
  }
  if (max === undefined || max < min) {
    throw badSetting('replicas-max', `must be set to a number from ${min} to ${MAX_REPLICAS}`);
  }
  const rules = parseRules(setting('scale-on') ?? DEFAULT_RULES, task.resources);
  const cooldownMs = parseCooldown(setting('scale-cooldown') ?? DEFAULT_COOLDOWN);
  const place = setting('scale-metrics');
  const isProbed = rules.some(isMetricRule);
  if (!isProbed && place !== undefined) {
    throw badSetting(
      'scale-metrics',
      "has no use: name a metric in --scale-on, or remove it by --scale-metrics ''",
    );
  }
  return {
    source: 'skein',
    min,
    max,
    rules,
    cooldownMs,
    ...(isProbed && { endpoint: parseEndpoint(place ?? '') }),
  };
}

function swarmPolicy({ labels, task }: ServiceSpec, replicas: number): ScalePolicy {
  const min = parseCount(labels['swarm.autoscaler.minimum']?.trim() ?? '1');
  const given = labels['swarm.autoscaler.maximum']?.trim();
  const max = given === undefined ? Math.max(SWARM_DEFAULT_MAX, min ?? 0, replicas) : parseCount(given);
  if (min === undefined || max === undefined || max < Math.max(min, 1)) {
    throw new SkeinError(
      'invalid',
      'bad-autoscale',
      'the labels swarm.autoscaler.minimum and swarm.autoscaler.maximum take whole numbers, the smaller one first',
    );
  }
  // A replica with a lower limit could never reach the threshold.
  const size = Math.min(task.resources?.limits.nanoCpus || ONE_PROCESSOR, ONE_PROCESSOR) / 100;
  const { highPercent: high, lowPercent: low, stepMs } = SWARM;
  const rule: ScaleRule = {
    name: 'cpu',
    kind: 'cpu',
    unit: { symbol: '%', size },
    target: high,
    upAbove: high,
    downBelow: low,
    fillTo: high,
  };
  return { source: 'swarm', min: Math.max(min, 1), max, rules: [rule], cooldownMs: stepMs };
}

function parseCount(text: string): number | undefined {
  return /^\d+$/.test(text) && Number(text) <= MAX_REPLICAS ? Number(text) : undefined;
}

function parseCooldown(text: string): number {
  const ms = durationMs(text) ?? 0;
  if (!(ms >= COOLDOWN_MIN_MS && ms <= COOLDOWN_MAX_MS)) {
    throw badSetting('scale-cooldown', 'takes a time from 20s to 24h, for example 5m');
  }
  return ms;
}

function parseEndpoint(text: string): NonNullable<ScalePolicy['endpoint']> {
  const [, digits = 0, path = '/metrics'] = /^:?(\d+)(\/[!-~]{0,255})?$/.exec(text) ?? [];
  const port = Number(digits);
  if (port < 1 || port > 65_535) {
    throw badSetting(
      'scale-metrics',
      'must name the port of the metrics in the container, for example 9090 or 8080/metrics',
    );
  }
  return { port, path };
}
