// Stores the code that V8 compiles for skein and skeind, so that their users need not wait for that. V8 compiles a function
// when it first runs. So this runs common commands, which end because no daemon answers, and lets skeind load all its modules.
//   node warm_programs.js FOLDER     FOLDER has skein's bin and dist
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
const { compiledFile, load }: CachedScript = createRequire(import.meta.url)(
  join(home, 'bin/cached_script.js'),
);

/** Runs a program with each list of arguments. Each run must print the expected text. */
async function warm(folder: string, runs: readonly (readonly string[])[], expected: string): Promise<void> {
  const bundle = join(home, 'dist', folder, 'bundle.js');
  rmSync(compiledFile(bundle), { force: true });
  const { script, run } = load(bundle);
  const writers = [process.stdout.write, process.stderr.write] as const;
  for (const words of runs) {
    let said = '';
    const collect = (text: unknown): boolean => {
      said += String(text);
      return true;
    };
    [process.stdout.write, process.stderr.write] = [collect, collect];
    process.argv = ['node', bundle, ...words];
    // Without work for the event loop, Node.js would end instead of emitting the event again.
    setImmediate(run);
    await once(process, 'beforeExit');
    [process.stdout.write, process.stderr.write] = writers;
    if (!said.includes(expected)) {
      throw new Error(`${bundle} ${words.join(' ')} did not print "${expected}": ${said}`);
    }
  }
  writeFileSync(compiledFile(bundle), script.createCachedData());
}

const socket = join(home, 'absent.sock');
const commands = COMMANDS.map((command) => [`--host=unix://${socket}`, ...command.split(' ')]);
await warm('cli', commands, socket);
await warm('daemon', [['--version']], 'skeind version');
process.exitCode = 0;
