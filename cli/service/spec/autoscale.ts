// The flags by which a service scales itself, and what commands show of it. Each flag sets the label `skein.FLAG`.
// The managers check the values.
import type { Service } from '../../client/types.ts';
import { UsageError } from '../../errors.ts';
import { formatDuration } from '../../flags/duration.ts';
import { duration, list, text, unsigned, type Values } from '../../flags/flag.ts';
import { ago } from '../../../shared/formats/units.ts';
import { getPath, type Json, setPath } from './scalars.ts';

export const AUTOSCALE_FLAGS = {
  'replicas-max': unsigned('Scale automatically, up to this number of tasks'),
  'replicas-min': unsigned('Scale automatically, down to this number of tasks (default 1)'),
  'scale-cooldown': duration('Time of low use before tasks are removed (s|m|h) (default 5m)'),
  'scale-metrics': text('PORT[/PATH] of the metrics that --scale-on names'),
  'scale-on': list('Target for each task: cpu=70% (default), memory=80%, METRIC=N, rate(METRIC)=N'),
};

type Flags = Values<typeof AUTOSCALE_FLAGS> & {
  readonly replicas: number | undefined;
  readonly 'no-autoscale'?: boolean;
};

const REPLICAS = 'Mode.Replicated.Replicas';

/** An empty value removes its label. */
export function applyAutoscale(spec: Json, flags: Flags): void {
  const cooldown = flags['scale-cooldown'];
  const settings = Object.entries({
    'skein.replicas-min': flags['replicas-min'],
    'skein.replicas-max': flags['replicas-max'],
    'skein.scale-on': flags['scale-on'].length === 0 ? undefined : flags['scale-on'].join(','),
    'skein.scale-cooldown': cooldown === undefined ? undefined : formatDuration(cooldown),
    'skein.scale-metrics': flags['scale-metrics'],
  });
  const given = settings.filter(([, value]) => value !== undefined);
  const isOff = flags['no-autoscale'] === true;
  if (isOff && given.length > 0) {
    throw new UsageError(
      '--no-autoscale conflicts with --replicas-min, --replicas-max and --scale-* options',
    );
  }
  if (!isOff && given.length === 0) {
    return;
  }
  const labels = new Map(Object.entries(spec['Labels'] ?? {}));
  for (const [label, value = ''] of isOff ? [...settings, ['swarm.autoscaler', ''] as const] : given) {
    if (value === '') {
      labels.delete(label);
    } else {
      labels.set(label, String(value));
    }
  }
  spec['Labels'] = Object.fromEntries(labels);
  moveIntoBounds(spec, flags);
}

/** The autoscaler would do it in its next round, but then the command could not wait for the replicas. */
function moveIntoBounds(spec: Json, flags: Flags): void {
  if (flags.replicas === undefined && getPath(spec, 'Mode.Replicated') !== undefined) {
    const { 'replicas-min': min = 0, 'replicas-max': max = Number.POSITIVE_INFINITY } = flags;
    setPath(spec, REPLICAS, Math.min(Math.max(Number(getPath(spec, REPLICAS) ?? 1), min), max));
  }
}

/** The last change and the present note. */
export function autoscaleLines({ AutoscaleStatus: status = {} }: Service, now: number): readonly string[] {
  const { ScaledAt, From, To, Reason, Note } = status;
  return [
    ...(ScaledAt === undefined
      ? []
      : [`${From} to ${To} replicas ${ago(ScaledAt, now).toLowerCase()}: ${Reason}`]),
    ...(Note === undefined ? [] : [Note]),
  ];
}
