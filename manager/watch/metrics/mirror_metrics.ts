// The state of mirrors as metrics. Pure.
import { labelText, metric, type Series } from '../../../shared/metrics/exposition.ts';
import type { ListedMirror } from '../../../shared/protocol/mirrors.ts';

export function mirrorMetrics(mirrors: readonly ListedMirror[]): string {
  const labelsOf = ({ names, home }: ListedMirror) => ({ name: names.join(','), home });
  const each = (value: (mirror: ListedMirror) => number) =>
    mirrors.map((mirror): Series => [labelText(labelsOf(mirror)), value(mirror)]);
  const states = mirrors.map(
    (one): Series => [labelText({ ...labelsOf(one), mirror: one.mirror, state: one.state }), 1],
  );
  return [
    metric('skein_mirror_state', 'Mirrors, by their state and their second node.', states),
    metric(
      'skein_mirror_serving',
      '1 if the home acknowledges writes.',
      each(({ isServing }) => Number(isServing)),
    ),
    metric(
      'skein_mirror_at_risk',
      '1 if the loss of the home would need a person now.',
      each(({ risk }) => Number(risk !== undefined)),
    ),
    metric(
      'skein_mirror_left_bytes',
      'What the second node lacks. The whole size while no link tells.',
      each(({ leftBytes }) => leftBytes),
    ),
    metric(
      'skein_mirror_size_bytes',
      'Size of the mirrored disk.',
      each(({ sizeBytes }) => sizeBytes),
    ),
  ].join('');
}
