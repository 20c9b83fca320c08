// Lets a test show that nothing holds an object or its memory any more.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** It waits for the next turn, because a `WeakRef` holds its object during the turn in which it was used. */
export async function collectGarbage(): Promise<void> {
  await nextTurn();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
}

/** The MiB of objects and buffers that something still holds. The resident size would also count garbage. */
export async function heldMib(): Promise<number> {
  // Buffers are freed in the background. The second collection waits for that.
  await collectGarbage();
  await collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return (heapUsed + external) / 2 ** 20;
}
