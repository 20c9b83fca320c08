// Slices of a streamed list are read in every form, and earlier releases can read and write those without families.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { objects } from '../../../test/support/arbitraries/objects.ts';
import { listedTask } from '../../../test/support/arbitraries/siblings.ts';
import { listedAlone } from '../../protocol/task_stream.ts';
import { taskList } from '../objects/task_bytes.ts';
import { taskSlice } from './task_slice.ts';

it('writes tasks without families as a plain list, and reads one', async () => {
  await fc.assert(
    fc.property(objects.task, (task) => {
      expect(taskList.decode(taskSlice.encode([listedAlone(task)]))).toStrictEqual([task]);
      expect(taskSlice.decode(taskList.encode([task]))).toStrictEqual([listedAlone(task)]);
    }),
    { seed: 1, numRuns: 20 },
  );
});

it('skips a field of a later release', async () => {
  const field15 = Buffer.from([15 << 3, 1]);
  await fc.assert(
    fc.property(fc.array(listedTask, { maxLength: 3 }), (slice) => {
      expect(taskSlice.decode(Buffer.concat([taskSlice.encode(slice), field15]))).toStrictEqual(slice);
    }),
    { seed: 1, numRuns: 50 },
  );
});
