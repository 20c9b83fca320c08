// The difference between two specs, a line for each field, under the names that `service inspect` shows. Pure.
import { binarySize } from '../../../shared/formats/units.ts';

/** Lists whose order is their meaning. */
const ORDERED = /(?:Command|Args|Test)$/;
const NANOSECONDS = /(?:Delay|Monitor|Window|Period|Interval|Timeout)$/;

/** `+` adds, `-` removes, `~` changes. */
export function specDifference(before: unknown, after: unknown, path = ''): readonly string[] {
  if (JSON.stringify(before) === JSON.stringify(after)) {
    return [];
  }
  const name = path.replace(/^\.(?:TaskTemplate\.(?:ContainerSpec\.)?)?/, '');
  const shown = (value: unknown) => valueText(path, value);
  const [old, next] = [before ?? [], after ?? []];
  if (Array.isArray(old) && Array.isArray(next) && !ORDERED.test(path)) {
    const [had, has] = [new Set(old.map(shown)), new Set(next.map(shown))];
    const lines = [
      ...[...had].filter((item) => !has.has(item)).map((item) => `- ${name}: ${item}`),
      ...[...has].filter((item) => !had.has(item)).map((item) => `+ ${name}: ${item}`),
    ];
    return lines.length > 0 || has.size === 0 ? lines : [`~ ${name}: in another order`];
  }
  if (isRecord(before) || isRecord(after)) {
    const [had, has] = [new Map(Object.entries(old)), new Map(Object.entries(next))];
    const keys = [...new Set([...had.keys(), ...has.keys()])];
    return keys.length === 0 && path.startsWith('.Mode.')
      ? [`+ ${name}`]
      : keys.flatMap((key) => specDifference(had.get(key), has.get(key), `${path}.${key}`));
  }
  if (before === undefined || after === undefined) {
    return [before === undefined ? `+ ${name}: ${shown(after)}` : `- ${name}: ${shown(before)}`];
  }
  return [`~ ${name}: ${shown(before)} -> ${shown(after)}`];
}

function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function valueText(path: string, value: unknown): string {
  if (typeof value !== 'number') {
    return typeof value === 'string' && value !== '' ? value : JSON.stringify(value);
  }
  if (path.endsWith('Bytes')) {
    return binarySize(value);
  }
  if (path.endsWith('NanoCPUs')) {
    return `${value / 1e9} CPUs`;
  }
  return NANOSECONDS.test(path) ? `${value / 1e9}s` : String(value);
}
