// Adds up vitest's JSON reports. A file that ran again counts as it did the last time.
//   node test/tally.mjs counts REPORT…   "PASSED FAILED"; a report that is missing or cut off is one failure
//   node test/tally.mjs failed REPORT…   the files that failed, a line each
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';

const [what, ...reports] = process.argv.slice(2);
const files = new Map();
let broken = 0;
for (const report of reports) {
  let results = [];
  try {
    results = JSON.parse(readFileSync(report, 'utf8')).testResults;
  } catch {
    broken += 1;
  }
  for (const { name, status, assertionResults } of results) {
    const count = (wanted) => assertionResults.filter((test) => test.status === wanted).length;
    const failed = count('failed');
    // The report calls a file "passed" if its process died. Its tests are then missing or pending.
    const isCutOff = assertionResults.length === 0 || count('pending') > 0;
    // A file that died, did not load or failed in a hook counts as at least one failure.
    files.set(relative('', name), {
      passed: count('passed'),
      failed: Math.max(failed, Number(status === 'failed' || isCutOff)),
    });
  }
}

const counted = [...files.values()];
const sum = (key) => counted.reduce((total, file) => total + file[key], 0);
process.stdout.write(
  what === 'failed'
    ? [...files].flatMap(([name, { failed }]) => (failed > 0 ? [`${name}\n`] : [])).join('')
    : `${sum('passed')} ${sum('failed') + broken}\n`,
);
