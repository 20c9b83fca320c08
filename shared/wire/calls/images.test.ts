// The messages about second copies of images arrive whole, and those of a release without second copies are read.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { text } from '../../../test/support/arbitraries/values.ts';
import type { KeptImage } from '../../model/image.ts';
import type { ImageVerdict, LoneImage } from '../../protocol/images.ts';
import { imageVerdicts, keptImages, loneImages } from './images.ts';

const RUNS = { seed: 1, numRuns: 50 };
const ID = `sha256:${'a'.repeat(64)}`;
const COPY: KeptImage = {
  id: ID,
  likeness: 'alike',
  architecture: 'arm64',
  origin: 'copied',
  names: [{ name: 'docker.io/library/web:1', origin: 'copied', namedAt: 1_000 }],
};

const verdict = fc.record<ImageVerdict>({
  id: text,
  service: text,
  isPinned: fc.boolean(),
  isElsewhere: fc.boolean(),
  isMadeElsewhere: fc.boolean(),
  isScarce: fc.boolean(),
});
const loneImage: fc.Arbitrary<LoneImage> = fc.record(
  {
    name: text,
    service: text,
    hostname: text,
    obstacle: text,
    remedy: fc.record({ command: text.filter((command) => command !== ''), isForHolder: fc.boolean() }),
  },
  { requiredKeys: ['name', 'service', 'hostname', 'obstacle'] },
);

it.each([{ images: [COPY] }, { images: [COPY], isRemoving: true }])('keeps what a node tells: %#', (kept) => {
  expect(keptImages.decode(keptImages.encode(kept))).toStrictEqual(kept);
});

it('keeps each answer of a verdict', async () => {
  await fc.assert(
    fc.property(fc.array(verdict, { maxLength: 3 }), (verdicts) => {
      expect(imageVerdicts.decode(imageVerdicts.encode(verdicts))).toEqual(verdicts);
    }),
    RUNS,
  );
});

it('keeps a lone image with and without a remedy', async () => {
  await fc.assert(
    fc.property(fc.array(loneImage, { maxLength: 3 }), (images) => {
      expect(loneImages.decode(loneImages.encode(images))).toEqual(images);
    }),
    RUNS,
  );
});

it('reads the verdict of a leader that knows no scarce images', () => {
  const field1 = (bytes: Buffer) => Buffer.concat([Buffer.from([(1 << 3) | 2, bytes.length]), bytes]);
  expect(imageVerdicts.decode(field1(field1(Buffer.from(ID))))).toMatchObject([{ id: ID, isScarce: false }]);
});
