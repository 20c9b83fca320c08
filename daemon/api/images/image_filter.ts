// Which images the filters of `docker images` and `docker image prune` choose, and which of their names are shown.
import { SkeinError } from '../../../shared/errors.ts';
import { BadPattern, Glob } from '../../../shared/formats/glob.ts';
import {
  familiarName,
  fullName,
  isRepository,
  parseNameIfValid,
  parseReference,
  type Reference,
  repositoryOf,
} from '../../../shared/image_reference.ts';
import type { Filters } from '../../../shared/protocol/control.ts';
import type { LocalImage } from '../../../worker/image/api.ts';
import { hasLabel, isTrue, requireKnown } from '../filter_values.ts';
import { parseTimeText } from '../time_text.ts';

type Test = (image: LocalImage) => boolean;

/** What the values of filters refer to. */
export interface FilterContext {
  /** @throws SkeinError `image-not-found` */
  readonly mustFind: (reference: string) => LocalImage;
  /** Epoch ms. */
  readonly now: number;
}

type TestMaker = (value: string, context: FilterContext) => Test;

const TESTS: Readonly<Record<string, TestMaker>> = {
  before: (value, { mustFind }) => {
    const { createdAt } = mustFind(value);
    return (image) => image.createdAt < createdAt;
  },
  since: (value, { mustFind }) => {
    const { createdAt } = mustFind(value);
    return (image) => image.createdAt > createdAt;
  },
  until: (value, { now }) => {
    const time = parseTimeText(value, now);
    return (image) => image.createdAt < time;
  },
  // Docker counts an image with a digest alone as dangling, and shows it with dangling=false too.
  dangling: (value) =>
    isTrue('dangling', value)
      ? (image) => image.repoTags.length === 0
      : (image) => image.repoTags.length + image.repoDigests.length > 0,
  label: (value) => (image) => hasLabel(image.config.labels, value),
  'label!': (value) => (image) => !hasLabel(image.config.labels, value),
};

const LISTED = ['before', 'dangling', 'label', 'reference', 'since', 'until'];
const PRUNED = ['dangling', 'label', 'label!', 'until'];

/**
 * The images that pass every filter, with those of their names alone that a `reference` filter asks for.
 * @throws SkeinError `bad-filter`, `bad-time`, `bad-pattern`, `image-not-found`
 */
export function filterImages(
  images: readonly LocalImage[],
  filters: Filters,
  context: FilterContext,
): readonly LocalImage[] {
  const { reference: patterns = [], ...others } = filters;
  const passes = imageTest(others, LISTED, context);
  const chosen = images.filter(passes);
  if (patterns.length === 0) {
    return chosen;
  }
  const tests = patterns.map(namePattern);
  const isAsked = (name: string) => {
    const reference = parseReference(name);
    return tests.some((test) => test(reference));
  };
  return chosen
    .map((image) => ({
      ...image,
      repoTags: image.repoTags.filter(isAsked),
      repoDigests: image.repoDigests.filter(isAsked),
    }))
    .filter((image) => image.repoTags.length + image.repoDigests.length > 0);
}

/** What `docker image prune` removes if nothing uses it: images without a tag, or with `dangling=false` all. */
export function pruneTest(filters: Filters, context: FilterContext): Test {
  const { dangling = ['true'], ...others } = filters;
  const passes = imageTest(others, PRUNED, context);
  const isDanglingOnly = dangling.every((value) => isTrue('dangling', value));
  return (image) => passes(image) && !(isDanglingOnly && image.repoTags.length > 0);
}

/** The steps of builds that `docker builder prune` and `docker system prune` forget. Their age counts from their making. */
export function buildStepTest(
  { 'unused-for': unusedFor = [], until = [], ...others }: Filters,
  context: FilterContext,
): Test {
  return imageTest({ ...others, until: [...until, ...unusedFor] }, ['label', 'label!', 'until'], context);
}

/** @param known names of filters that this call takes */
function imageTest(filters: Filters, known: readonly string[], context: FilterContext): Test {
  requireKnown(Object.keys(filters), known);
  const tests = Object.entries(filters).flatMap(([name, values]) =>
    values.flatMap((value) => TESTS[name]?.(value, context) ?? []),
  );
  return (image) => tests.every((test) => test(image));
}

/** A name in any of its forms, or a pattern of its short or full form. The tag may be left out. */
export function namePattern(pattern: string): (name: Reference) => boolean {
  const glob = globOf(pattern);
  const named = parseNameIfValid(pattern);
  return (name) => {
    const repository = repositoryOf(name);
    return (
      (named !== undefined && fullName(isRepository(named) ? repository : name) === fullName(named)) ||
      [name, repository].some((form) => glob.matches(familiarName(form)) || glob.matches(fullName(form)))
    );
  };
}

function globOf(pattern: string): Glob {
  try {
    return Glob.withinFolders(pattern);
  } catch (error) {
    throw error instanceof BadPattern ? new SkeinError('invalid', 'bad-pattern', error.message) : error;
  }
}
