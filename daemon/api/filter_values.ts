// What the filters of several lists have in common: known names, labels, and values that are yes or no.
import { SkeinError } from '../../shared/errors.ts';

/** @throws SkeinError `bad-filter` that lists the known names */
export function requireKnown(names: readonly string[], known: readonly string[]): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new SkeinError(
      'invalid',
      'bad-filter',
      `invalid filter '${unknown}': use one of ${known.join(', ')}`,
    );
  }
}

/** @param wanted `KEY`, or `KEY=VALUE` */
export function hasLabel(labels: Readonly<Record<string, string>>, wanted: string): boolean {
  const [, key = wanted, value] = /^([^=]*)=(.*)$/s.exec(wanted) ?? [];
  return Object.hasOwn(labels, key) && (value === undefined || labels[key] === value);
}

/** @throws SkeinError `bad-filter` */
export function isTrue(name: string, value: string): boolean {
  if (!['true', '1', 'false', '0'].includes(value)) {
    throw new SkeinError('invalid', 'bad-filter', `invalid filter '${name}=${value}': use true or false`);
  }
  return value === 'true' || value === '1';
}
