// Entry point of `skein`. It answers --version itself. Everything else loads only what its command needs, because loading
// code takes longer than most commands.
import { writeSync } from 'node:fs';
import { SKEIN_VERSION } from './version.ts';

const STDOUT = 1;

/** Without `process.stdout`, because that loads Node's streams. A pipe that was closed early is no failure. */
function printVersion(): void {
  try {
    writeSync(STDOUT, `skein version ${SKEIN_VERSION}\n`);
  } catch (error) {
    process.exitCode = (error as NodeJS.ErrnoException).code === 'EPIPE' ? 0 : 1;
  }
}

const words = process.argv.slice(2);
if (words.length === 1 && (words[0] === '--version' || words[0] === '-v')) {
  printVersion();
} else {
  void import('./process.ts').then(async ({ runProcess }) => {
    process.exitCode = await runProcess(words);
  });
}
