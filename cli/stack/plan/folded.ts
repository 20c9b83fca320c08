// Folds warnings that differ only in the service that they name, so that they do not hide the others. Pure.

/** Up to so many are read as fast as a folded one. */
const MAX_APART = 3;
const WORD = /[\w-]+/g;

/** @param services their full names */
export function foldedWarnings(
  warnings: readonly string[],
  services: ReadonlySet<string>,
): readonly string[] {
  const namedIn = (text: string) => [...new Set(text.match(WORD))].filter((word) => services.has(word));
  const alike = Map.groupBy(new Set(warnings), (text) => {
    const [name] = namedIn(text);
    return text.replace(WORD, (word) => (word === name ? '\0' : word));
  });
  return [...alike.values()].flatMap((all) => {
    const others = all.slice(1).map((text) => namedIn(text)[0]);
    return all.length > MAX_APART ? [`${all[0]} (the same for ${others.join(', ')})`] : all;
  });
}
