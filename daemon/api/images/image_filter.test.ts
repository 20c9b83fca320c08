import { describe, expect, it } from 'vitest';
import { parseReference } from '../../../shared/image_reference.ts';
import type { LocalImage } from '../../../worker/image/api.ts';
import { type FilterContext, filterImages, namePattern, pruneTest } from './image_filter.ts';

const DAY = 86_400_000;
const NOW = Date.UTC(2026, 0, 10);
const DIGEST = `sha256:${'0a'.repeat(32)}`;

function image(day: number, names: Partial<LocalImage>, labels: Record<string, string> = {}): LocalImage {
  return {
    id: `sha256:${day}`,
    repoTags: [],
    repoDigests: [],
    architecture: 'amd64',
    os: 'linux',
    createdAt: Date.UTC(2026, 0, day),
    sizeBytes: 1,
    diffIds: [],
    config: {
      user: '',
      env: [],
      entrypoint: [],
      cmd: [],
      workingDir: '',
      labels,
      exposedPorts: [],
      volumes: [],
      stopSignal: '',
    },
    ...names,
  };
}

const IMAGES = [
  image(
    1,
    { repoTags: ['web:1', 'registry.example/web:1'], repoDigests: [`web@${DIGEST}`] },
    { tier: 'front' },
  ),
  image(2, { repoTags: ['db:1'] }, { tier: 'back', keep: '' }),
  image(3, { repoDigests: [`cache@${DIGEST}`] }),
  image(4, {}),
];
const context: FilterContext = {
  now: NOW,
  mustFind: (reference) => {
    const found = IMAGES.find(({ repoTags }) => repoTags.includes(reference));
    if (found === undefined) {
      throw new Error(`No such image: ${reference}`);
    }
    return found;
  },
};
const days = (images: readonly LocalImage[]) => images.map(({ id }) => Number(id.slice('sha256:'.length)));

describe('filters of docker images', () => {
  it.each([
    [{}, [1, 2, 3, 4]],
    [{ before: ['db:1'] }, [1]],
    [{ since: ['db:1'] }, [3, 4]],
    [{ until: ['2026-01-03T00:00:00Z'] }, [1, 2]],
    [{ until: [`${(NOW - 7 * DAY) / 1000}`] }, [1, 2]],
    [{ until: ['168h'] }, [1, 2]],
    [{ until: ['167h60m1s'] }, [1, 2]],
    [{ dangling: ['true'] }, [3, 4]],
    [{ dangling: ['0'] }, [1, 2, 3]],
    [{ label: ['tier'] }, [1, 2]],
    [{ label: ['tier=back', 'keep'] }, [2]],
    [{ reference: ['web', 'db:2'] }, [1]],
    [{ reference: [`cache@${DIGEST}`] }, [3]],
    [{ reference: ['*'], since: ['web:1'] }, [2, 3]],
  ])('%j chooses images %j', (filters, chosen) => {
    expect(days(filterImages(IMAGES, filters, context))).toEqual(chosen);
  });

  it('shows only the names that a reference filter asks for', () => {
    expect(filterImages(IMAGES, { reference: ['docker.io/library/web:1'] }, context)).toMatchObject([
      { repoTags: ['web:1'], repoDigests: [] },
    ]);
  });

  it.each([
    [{ 'label!': ['tier'] }, "invalid filter 'label!': use one of before, "],
    [{ constructor: ['x'] }, "invalid filter 'constructor'"],
    [{ dangling: ['yes'] }, "invalid filter 'dangling=yes': use true or false"],
    [{ before: ['nowhere'] }, 'No such image: nowhere'],
    [{ until: ['yesterday'] }, "invalid time 'yesterday': write a duration"],
    [{ reference: ['[a-'] }, "syntax error in pattern '[a-'"],
  ])('%j is refused with the reason', (filters, message) => {
    expect(() => filterImages(IMAGES, filters, context)).toThrow(message);
  });
});

it.each([
  [{}, [3, 4]],
  [{ dangling: ['false'] }, [1, 2, 3, 4]],
  [{ dangling: ['false'], 'label!': ['keep'], until: ['2026-01-04T00:00:00Z'] }, [1, 3]],
])('docker image prune with %j chooses images %j', (filters, chosen) => {
  expect(days(IMAGES.filter(pruneTest(filters, context)))).toEqual(chosen);
});

describe('image patterns', () => {
  it.each([
    ['web', 'web:1', true],
    ['web:1', 'web:1', true],
    ['web:2', 'web:1', false],
    ['docker.io/web', 'web:1', true],
    ['docker.io/library/web', 'web:1', true],
    ['docker.io/*/web', 'web:1', true],
    ['w*', 'web:1', true],
    ['w?b:*', 'web:1', true],
    ['w[a-f]b:[^2-9]', 'web:1', true],
    ['w[^a-f]b', 'web:1', false],
    ['web\\:1', 'web:1', true],
    ['*', '10.0.0.5:5000/web:1', false],
    ['*/web', '10.0.0.5:5000/web:1', true],
    ['web', '10.0.0.5:5000/web:1', false],
    ['web', `web@${DIGEST}`, true],
    ['', 'web:1', false],
  ])('%s names %s: %s', (pattern, name, expected) => {
    expect(namePattern(pattern)(parseReference(name))).toBe(expected);
  });

  it('a pattern of many stars does not hang', () => {
    expect(namePattern('*a'.repeat(2_000))(parseReference(`${'a'.repeat(240)}b:1`))).toBe(false);
  });
});
