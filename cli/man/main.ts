// Writes the manual into a folder: node dist/cli/man/main.js FOLDER DAEMON_HELP. The package's builder calls it.
// DAEMON_HELP is a file with what `skeind --help` prints, because the command knows nothing of the daemon's code.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { daemonPage, manPages } from './pages.ts';

const [folder, daemonHelp] = process.argv.slice(2);
if (folder === undefined || daemonHelp === undefined) {
  process.stderr.write('usage: node dist/cli/man/main.js FOLDER DAEMON_HELP\n');
  process.exitCode = 1;
} else {
  // deploy/package.sh gives the date, so that two builds have the same bytes.
  const seconds = process.env['SOURCE_DATE_EPOCH'];
  const built = seconds === undefined ? new Date() : new Date(Number(seconds) * 1_000);
  const date = built.toISOString().slice(0, 'YYYY-MM-DD'.length);
  await mkdir(folder, { recursive: true });
  for (const { file, text } of [
    ...(await manPages(date)),
    daemonPage(await readFile(daemonHelp, 'utf8'), date),
  ]) {
    await writeFile(join(folder, file), text);
  }
}
