// One thread of a search. It runs its seeds and reports each result. An error that is not a violation ends the
// thread.
import { parentPort, workerData } from 'node:worker_threads';
import type { SeedResult, Share } from './search.ts';
import { HISTORIES, type HistoryKind } from './histories.ts';

const STACK_FRAMES = 30;
/** Enough to recognise a violation. A replay shows the whole message. */
const MESSAGE_LENGTH = 300;

const { from, end, again, kind } = workerData as Share & { readonly kind: HistoryKind };
for (let seed = from; seed < end; seed += 1) {
  // Errors are frequent here and nobody reads their stacks.
  Error.stackTraceLimit = again && seed === from ? STACK_FRAMES : 0;
  const { violation, stats } = await HISTORIES[kind]({ seed });
  const result: SeedResult = {
    seed,
    stats,
    violation: violation && { rule: violation.rule, message: violation.message.slice(0, MESSAGE_LENGTH) },
  };
  parentPort?.postMessage(result);
}
