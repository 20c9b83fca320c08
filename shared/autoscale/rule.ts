// Reads what a service scales on, for example `cpu=70%,rate(http_requests_total)=100`. Pure.
import { SkeinError } from '../errors.ts';
import type { ResourceRequirements } from '../model/placement/resources.ts';
import { type MetricQuery, parseQuery } from './metric_query.ts';

/** A use within this share of the target changes nothing, so that noise does not start and stop replicas. */
const TOLERANCE = 0.1;
/** Each rule costs a reading per task and round. */
const RULES_MAX = 8;
const RULES_MAX_LENGTH = 1_024;
export const ONE_PROCESSOR = 1e9;

export interface ScaleRule {
  /** As the user wrote it: `cpu`, `memory` or a query. */
  readonly name: string;
  readonly kind: 'cpu' | 'memory' | MetricQuery['kind'];
  /** The unit of the numbers below, and its size in nano-CPUs, bytes or the metric's own unit. */
  readonly unit: { readonly symbol: string; readonly size: number };
  /** What one replica should use. */
  readonly target: number;
  /** Replicas are added above this average. */
  readonly upAbove: number;
  /** Replicas are removed below this average, as long as the others then stay below `fillTo`. */
  readonly downBelow: number;
  readonly fillTo: number;
}

/** `bad-autoscale`: a setting cannot work. The message names flag and label, because users set either. */
export function badSetting(flag: string, problem: string): SkeinError {
  return new SkeinError('invalid', 'bad-autoscale', `--${flag} (label skein.${flag}) ${problem}`);
}

export function isMetricRule({ kind }: ScaleRule): boolean {
  return kind !== 'cpu' && kind !== 'memory';
}

/** @throws SkeinError `bad-autoscale` */
export function parseRules(text: string, resources: ResourceRequirements | undefined): readonly ScaleRule[] {
  // Commas between braces separate labels, not rules.
  const parts = text.slice(0, RULES_MAX_LENGTH).split(/,(?![^{]*\})/);
  if (text.length > RULES_MAX_LENGTH || parts.length > RULES_MAX || /\p{Cc}/u.test(text.trim())) {
    throw badSetting(
      'scale-on',
      `takes at most ${RULES_MAX} rules, on one line of ${RULES_MAX_LENGTH} characters`,
    );
  }
  return parts.map((part) => parseRule(part.trim(), resources));
}

function parseRule(text: string, resources: ResourceRequirements | undefined): ScaleRule {
  const [, name = '', number, symbol = ''] =
    /^(.*\S) *= *(\d{1,15}(?:\.\d{1,9})?)(%|[a-z]*)$/i.exec(text) ?? [];
  const kind = name === 'cpu' || name === 'memory' ? name : parseQuery(name)?.kind;
  const size = kind === undefined ? undefined : unitSize(kind, symbol, resources);
  const target = Number(number);
  if (kind === undefined || size === undefined || target === 0) {
    throw badSetting(
      'scale-on',
      `takes cpu=70%, memory=80%, memory=512M, METRIC=10, rate(METRIC)=100 or max(METRIC)=10, not '${text}'`,
    );
  }
  const limit = (limitOf(kind, resources) || Number.POSITIVE_INFINITY) / size;
  if (target >= limit) {
    throw badSetting('scale-on', `'${text}' is not below the service's limit: lower it`);
  }
  const low = target * (1 - TOLERANCE);
  // A replica never uses more than its limit, so the threshold must lie below that.
  const upAbove = Math.min(target * (1 + TOLERANCE), (target + limit) / 2);
  return {
    name,
    kind,
    unit: { symbol: kind === 'rate' ? '/s' : symbol, size },
    target,
    upAbove,
    downBelow: low,
    fillTo: low,
  };
}

/** 0: no limit. */
function limitOf(kind: ScaleRule['kind'], resources: ResourceRequirements | undefined): number {
  const { nanoCpus = 0, memoryBytes = 0 } = resources?.limits ?? {};
  return { cpu: nanoCpus, memory: memoryBytes, sum: 0, rate: 0, max: 0 }[kind];
}

/** Undefined for a unit that does not fit the kind. */
function unitSize(
  kind: ScaleRule['kind'],
  symbol: string,
  resources: ResourceRequirements | undefined,
): number | undefined {
  const limit = limitOf(kind, resources);
  if (kind === 'cpu') {
    return symbol === '%' ? (limit || resources?.reservations.nanoCpus || ONE_PROCESSOR) / 100 : undefined;
  }
  if (kind !== 'memory') {
    return symbol === '' ? 1 : undefined;
  }
  if (symbol !== '%') {
    const [, letter] = /^([kmgt])(?:i?b)?$/.exec(symbol.toLowerCase()) ?? [];
    return letter === undefined ? undefined : 1024 ** ('kmgt'.indexOf(letter) + 1);
  }
  const whole = limit || resources?.reservations.memoryBytes || 0;
  if (whole === 0) {
    throw badSetting(
      'scale-on',
      'needs --limit-memory or --reserve-memory for a share of memory: set one, or write memory=512M',
    );
  }
  return whole / 100;
}
