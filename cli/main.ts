// Entry point of `skein`. It answers --version itself. Everything else loads only what its command needs, because loading
// code takes longer than most commands.
import { SKEIN_VERSION } from './version.ts';

const words = process.argv.slice(2);
if (words.length === 1 && (words[0] === '--version' || words[0] === '-v')) {
  process.stdout.write(`skein version ${SKEIN_VERSION}\n`);
} else {
  void import('./process.ts').then(async ({ runProcess }) => {
    process.exitCode = await runProcess(words);
  });
}
