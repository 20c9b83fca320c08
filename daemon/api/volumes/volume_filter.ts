// Which volumes the filters of `docker volume ls` and `docker volume prune` choose.
import { patternTest } from '../../../shared/pattern_match.ts';
import type { Filters } from '../../../shared/protocol/control.ts';
import { ANONYMOUS_LABEL, type LocalVolume } from '../../../worker/volume/api.ts';
import { hasLabel, isTrue, requireKnown } from '../filter_values.ts';

type Test = (volume: LocalVolume) => boolean;

/** @param isUsed whether a container has the volume, running or not, or it has the data of a service */
export function listTest(filters: Filters, isUsed: Test): Test {
  requireKnown(Object.keys(filters), ['dangling', 'driver', 'label', 'name']);
  const { dangling = [], driver = [], label = [], name = [] } = filters;
  const nameTests = name.map(patternTest);
  const wanted = dangling.map((value) => isTrue('dangling', value));
  return (volume) =>
    wanted.every((isDangling) => isUsed(volume) !== isDangling) &&
    (driver.length === 0 || driver.includes(volume.driver)) &&
    label.every((value) => hasLabel(volume.labels, value)) &&
    (name.length === 0 || nameTests.some((matches) => matches(volume.name)));
}

/** @param takesAll also volumes that have a name, as Docker did for clients before API 1.42 */
export function pruneTest(filters: Filters, takesAll: boolean): Test {
  requireKnown(Object.keys(filters), ['all', 'label', 'label!']);
  const { all = [], label = [], 'label!': without = [] } = filters;
  const isAll = takesAll || all.some((value) => isTrue('all', value));
  return (volume) =>
    (isAll || ANONYMOUS_LABEL in volume.labels) &&
    label.every((value) => hasLabel(volume.labels, value)) &&
    !without.some((value) => hasLabel(volume.labels, value));
}
