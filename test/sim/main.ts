// The command of the simulator:
//   npm run sim -- --seed S             replays one history and prints what happens
//   npm run sim -- --seeds N --from S   runs many seeds on all cores, and prints those that fail
//   npm run sim -- --seed S --shorten   prints the fewest faults that still break the rule
// With --operator, the histories are those of an operator with data. With --mirrors, they are those of a mirrored database.
// It exits with 1 when a seed fails.
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { type Fault, faultLine } from './faults/faults.ts';
import { mirrorHistory } from './mirrors/history.ts';
import { operate } from './operator/history.ts';
import { HISTORIES } from './search/histories.ts';
import { Search } from './search/search.ts';
import { shorten } from './search/shorten.ts';
import { simulate } from './simulation.ts';
import type { Violation } from './world.ts';

const print = (text: string): void => {
  process.stdout.write(`${text}\n`);
};

const { values } = parseArgs({
  options: {
    seed: { type: 'string' },
    seeds: { type: 'string' },
    from: { type: 'string', default: '1' },
    shorten: { type: 'boolean', default: false },
    operator: { type: 'boolean', default: false },
    mirrors: { type: 'boolean', default: false },
    quiet: { type: 'boolean', default: false },
  },
});
const kind = values.mirrors ? 'mirrors' : values.operator ? 'operator' : 'cluster';

async function replay(seed: number): Promise<boolean> {
  const outcome = await HISTORIES[kind](values.quiet ? { seed } : { seed, onLine: print });
  print(JSON.stringify(outcome.stats));
  print(`fingerprint ${outcome.fingerprint}`);
  if (outcome.violation !== undefined) {
    print(`VIOLATION at seed ${seed}: ${outcome.violation.stack ?? outcome.violation.message}`);
    if (outcome.violation.cause instanceof Error) {
      print(outcome.violation.cause.stack ?? '');
    }
    if (values.shorten) {
      await tellShortest(seed);
    }
  }
  return outcome.violation === undefined;
}

type SteppedHistory<Step> = (options: {
  readonly seed: number;
  readonly steps?: readonly Step[];
  readonly onLine?: (line: string) => void;
}) => Promise<{ readonly steps: readonly Step[]; readonly violation: Violation | undefined }>;

async function tellFewestSteps<Step>(seed: number, play: SteppedHistory<Step>): Promise<void> {
  const { steps: all, violation } = await play({ seed });
  const breaks = async (steps: readonly Step[]) =>
    (await play({ seed, steps })).violation?.rule === violation?.rule;
  const { faults: steps, runs } = await shorten(all, breaks);
  print(`${steps.length} of ${all.length} steps still break it (${runs} runs):`);
  print((await play({ seed, steps, onLine: print })).violation?.message ?? '');
}

async function tellShortest(seed: number): Promise<void> {
  if (kind !== 'cluster') {
    return kind === 'operator' ? tellFewestSteps(seed, operate) : tellFewestSteps(seed, mirrorHistory);
  }
  const { faults: all, violation } = await simulate({ seed });
  const breaks = async (faults: readonly Fault[]) =>
    (await simulate({ seed, faults })).violation?.rule === violation?.rule;
  const { faults, runs } = await shorten(all, breaks);
  print(`${faults.length} of ${all.length} faults still break it (${runs} runs):`);
  for (const fault of faults) {
    print(`  ${faultLine(fault)}`);
  }
}

async function search(from: number, count: number): Promise<boolean> {
  const threads = Math.min(availableParallelism(), count);
  const started = performance.now();
  const file = fileURLToPath(new URL('./search/search_worker.js', import.meta.url));
  const found = new Search({
    print,
    startThread: (share) => new Worker(file, { workerData: { ...share, kind } }),
  });
  await found.run(from, count, threads);
  const seconds = (performance.now() - started) / 1_000;
  print(
    `${found.seeds} seeds in ${seconds.toFixed(1)} s, ${(found.seeds / seconds).toFixed(1)} a second on ${threads} cores; longest way to rest ${found.slowestRestMs} ms`,
  );
  print(JSON.stringify(Object.fromEntries(found.totals)));
  const failures = found.failures.toSorted((a, b) => a.seed - b.seed);
  const first = failures.find(({ rule }) => rule !== undefined) ?? failures[0];
  if (first?.rule !== undefined && !values.quiet) {
    print(`the shortest way to break ${first.rule} at seed ${first.seed}:`);
    await tellShortest(first.seed);
  }
  if (first !== undefined) {
    print(
      `${failures.length} seeds failed; replay: npm run sim --${kind === 'cluster' ? '' : ` --${kind}`} --seed ${first.seed}`,
    );
  }
  return first === undefined;
}

const good =
  values.seed !== undefined
    ? await replay(Number(values.seed))
    : await search(Number(values.from), Number(values.seeds ?? 100));
process.exit(good ? 0 : 1);
