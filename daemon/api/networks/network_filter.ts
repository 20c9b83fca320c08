// The filters of `docker network prune` and `docker network ls`.
import { patternTest } from '../../../shared/pattern_match.ts';
import type { Labels } from '../../../shared/model/meta.ts';
import type { Filters } from '../../../shared/protocol/control.ts';
import { hasLabel, isTrue, requireKnown } from '../filter_values.ts';
import { parseTimeText } from '../time_text.ts';

export interface PrunedNetwork {
  readonly labels: Labels;
  /** Epoch ms. */
  readonly createdAt: number;
}

/** @throws SkeinError `bad-filter` */
export function networkPruneTest(filters: Filters, now: number): (network: PrunedNetwork) => boolean {
  requireKnown(Object.keys(filters), ['label', 'label!', 'until']);
  const { label = [], 'label!': without = [], until = [] } = filters;
  const limits = until.map((text) => parseTimeText(text, now));
  return ({ labels, createdAt }) =>
    label.every((wanted) => hasLabel(labels, wanted)) &&
    !without.some((unwanted) => hasLabel(labels, unwanted)) &&
    limits.every((limit) => createdAt < limit);
}

/** What a filter of networks compares. */
export interface NetworkWords {
  readonly name: string;
  readonly id: string;
  readonly driver: string;
  readonly scope: string;
  readonly type: string;
  readonly labels?: Labels;
  readonly isUnused?: boolean;
}

/** Neither the predefined networks nor a worker's views have labels. */
export function networkListTest(filters: Filters): (words: NetworkWords) => boolean {
  const nameTests = filters['name']?.map(patternTest);
  const among = (key: string, test: (value: string) => boolean) =>
    filters[key] === undefined || filters[key].some(test);
  return (words) =>
    (nameTests?.some((matches) => matches(words.name)) ?? true) &&
    among('id', (value) => words.id.startsWith(value)) &&
    among('driver', (value) => words.driver === value) &&
    among('scope', (value) => words.scope === value) &&
    among('dangling', (value) => isTrue('dangling', value) === (words.isUnused === true)) &&
    among('type', (value) => words.type === value) &&
    (filters['label'] ?? []).every((value) => hasLabel(words.labels ?? {}, value));
}
