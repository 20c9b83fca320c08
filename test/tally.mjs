// Reads vitest's JSON reports for test/run.sh. A file that ran again counts as it did the last time.
//   node test/tally.mjs counts REPORT…    "PASSED FAILED SKIPPED"; a report that is missing or cut off is one failure
//   node test/tally.mjs again REPORT…     the files that failed and may run once more, a line each
//   node test/tally.mjs slowest REPORT…   the files that took longest
//   node test/tally.mjs failures REPORT…  the tests that failed, each with the start of its message
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { mayRepeat } from './second_try.mjs';

const SLOWEST_SHOWN = 8;
const FAILURES_SHOWN = 10;
const MESSAGE_SHOWN = 300;

const [what, ...reports] = process.argv.slice(2);
const byPath = new Map();
let broken = 0;
for (const report of reports) {
  let results = [];
  try {
    results = JSON.parse(readFileSync(report, 'utf8')).testResults;
  } catch {
    broken += 1;
  }
  for (const { name, status, message, assertionResults, startTime, endTime } of results) {
    const count = (wanted) => assertionResults.filter((test) => test.status === wanted).length;
    // The report calls a file "passed" if its process died. Its tests are then missing or pending.
    const isCutOff = assertionResults.length === 0 || count('pending') > 0;
    const path = relative('', name);
    byPath.set(path, {
      path,
      passed: count('passed'),
      // A file that died, did not load or failed in a hook counts as at least one failure.
      failed: Math.max(count('failed'), Number(status === 'failed' || isCutOff)),
      skipped: count('skipped'),
      reasons: [
        message,
        ...assertionResults.flatMap(({ title, failureMessages }) =>
          (failureMessages ?? []).map((text) => `${title}: ${text}`),
        ),
      ].filter(Boolean),
      seconds: Math.round((endTime - startTime) / 1000),
    });
  }
}

const files = [...byPath.values()];
const sum = (key) => files.reduce((total, file) => total + file[key], 0);
const lines = {
  counts: [`${sum('passed')} ${sum('failed') + broken} ${sum('skipped')}`],
  again: files.filter(({ path, failed }) => failed > 0 && mayRepeat(path)).map(({ path }) => path),
  failures: files
    .filter(({ failed }) => failed > 0)
    .flatMap(({ path, reasons }) => [
      `FAILED: ${path}`,
      ...reasons.map((text) => `  ${text.slice(0, MESSAGE_SHOWN)}`),
    ])
    .slice(0, FAILURES_SHOWN),
  slowest: files
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, SLOWEST_SHOWN)
    .map(({ path, seconds }) => `${String(seconds).padStart(6)} s  ${path}`),
};
process.stdout.write(lines[what].map((line) => `${line}\n`).join(''));
