// The command of the simulator:
//   npm run sim -- --seed S             replays one history and prints what happens
//   npm run sim -- --seeds N --from S   runs many seeds on all cores, and prints those that fail
//   npm run sim -- --seed S --shorten   prints the fewest faults that still break the rule
// With --operator, the histories are those of an operator with data.
// It exits with 1 when a seed fails.
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { type Fault, faultLine } from './faults/faults.ts';
import { operate } from './operator/history.ts';
import type { Step } from './operator/steps.ts';
import { Search } from './search/search.ts';
import { shorten } from './search/shorten.ts';
import { simulate } from './simulation.ts';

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
    quiet: { type: 'boolean', default: false },
  },
});

async function replay(seed: number): Promise<boolean> {
  const outcome = await (values.operator ? operate : simulate)(
    values.quiet ? { seed } : { seed, onLine: print },
  );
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

async function tellShortest(seed: number): Promise<void> {
  if (values.operator) {
    const { steps: all, violation } = await operate({ seed });
    const breaks = async (steps: readonly Step[]) =>
      (await operate({ seed, steps })).violation?.rule === violation?.rule;
    const { faults: steps, runs } = await shorten(all, breaks);
    print(`${steps.length} of ${all.length} steps still break it (${runs} runs):`);
    print((await operate({ seed, steps, onLine: print })).violation?.message ?? '');
    return;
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
    startThread: (share) => new Worker(file, { workerData: { ...share, hasOperator: values.operator } }),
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
      `${failures.length} seeds failed; replay: npm run sim --${values.operator ? ' --operator' : ''} --seed ${first.seed}`,
    );
  }
  return first === undefined;
}

const good =
  values.seed !== undefined
    ? await replay(Number(values.seed))
    : await search(Number(values.from), Number(values.seeds ?? 100));
process.exit(good ? 0 : 1);
