// Stores the code that V8 compiles for the command, so that its users need not wait for that. V8 compiles a function when it
// first runs. So this runs common commands, which end because no daemon answers.
//   node warm_command.js FOLDER     FOLDER has skein's bin and dist
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import type { Script } from 'node:vm';

interface CachedScript {
  compiledFile(file: string): string;
  load(file: string): { readonly script: Script; run(): void };
}

/** Each one adds code that every start must read. */
const COMMANDS = ['service ls', 'node ls', 'ps'];

const home = resolve(process.argv[2] ?? '.');
const bundle = join(home, 'dist/cli/bundle.js');
const { compiledFile, load }: CachedScript = createRequire(import.meta.url)(
  join(home, 'bin/cached_script.js'),
);

rmSync(compiledFile(bundle), { force: true });
const { script, run } = load(bundle);
const { write } = process.stderr;
for (const command of COMMANDS) {
  let said = '';
  process.stderr.write = (text) => {
    said += String(text);
    return true;
  };
  process.argv = ['node', 'skein', `--host=unix://${bundle}.absent`, ...command.split(' ')];
  run();
  await once(process, 'beforeExit');
  process.stderr.write = write;
  if (!said.includes(`${bundle}.absent`)) {
    throw new Error(`skein ${command} did not get as far as the daemon's socket: ${said}`);
  }
}
process.exitCode = 0;
writeFileSync(compiledFile(bundle), script.createCachedData());
