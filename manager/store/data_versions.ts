// Finds the versions of a secret or a config. The original object is version 1, and each later one is an object of its own.
import { type Config, type DataKind, versionNumber, versionsKey } from '../../shared/model/secret.ts';
import type { ReadView } from './api.ts';

/** Oldest first. The original is among them only while it has its data. */
export function versionsOf(view: ReadView, kind: DataKind, original: Config): readonly Config[] {
  return [original, ...view.byName(kind, versionsKey(original.id))]
    .filter(({ spec }) => spec.data.length > 0)
    .sort((one, other) => versionNumber(one) - versionNumber(other));
}

export function newestOf(view: ReadView, kind: DataKind, original: Config): Config {
  return versionsOf(view, kind, original).at(-1) ?? original;
}
