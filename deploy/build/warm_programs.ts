// Stores the code that V8 compiles for skein and skeind, so that their users need not wait for that. V8 compiles a function
// when it first runs. So this runs common commands, which end because no daemon answers, and lets skeind and the manager load
// all their modules.
//   node warm_programs.js FOLDER     FOLDER has skein's bin and dist
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { MANAGER_NODE_ARGUMENTS } from '../../shared/protocol/manager_process.ts';
import { loadAnew } from './uncached_script.ts';

/** Each one adds code that every start must read. */
const COMMANDS = ['service ls', 'node ls', 'ps'];

const home = resolve(process.argv[2] ?? '.');

/** Runs a program with each list of arguments. Each run must print the expected text. */
async function warm(folder: string, runs: readonly (readonly string[])[], expected: string): Promise<void> {
  const { script, run, compiledFile } = loadAnew(home, folder);
  const writers = [process.stdout.write, process.stderr.write] as const;
  for (const words of runs) {
    let said = '';
    const collect = (text: unknown): boolean => {
      said += String(text);
      return true;
    };
    [process.stdout.write, process.stderr.write] = [collect, collect];
    process.argv = ['node', folder, ...words];
    // Without work for the event loop, Node.js would end instead of emitting the event again.
    setImmediate(run);
    await once(process, 'beforeExit');
    [process.stdout.write, process.stderr.write] = writers;
    if (!said.includes(expected)) {
      throw new Error(`${folder} ${words.join(' ')} did not print "${expected}": ${said}`);
    }
  }
  // Hosts run this too. V8 does not check the code's content, so a power cut must not leave a part of it.
  writeFileSync(`${compiledFile}.new`, script.createCachedData(), { flush: true });
  renameSync(`${compiledFile}.new`, compiledFile);
}

/** Those in the first line of bin/skeind. */
function daemonNodeArguments(): readonly string[] {
  const [first = ''] = readFileSync(join(home, 'bin/skeind'), 'utf8').split('\n');
  return first.split(' ').filter((word) => word.startsWith('--'));
}

if (process.argv[3] === 'manager') {
  // The manager ends, because its input is empty.
  await warm('manager', [[]], '');
} else if (process.argv[3] === 'daemon') {
  await warm('daemon', [['--version']], 'skeind version');
} else {
  const socket = join(home, 'absent.sock');
  const commands = COMMANDS.map((command) => [`--host=unix://${socket}`, ...command.split(' ')]);
  await warm('cli', commands, socket);
  // V8 refuses code that was stored under other flags.
  execFileSync(process.execPath, [...daemonNodeArguments(), import.meta.filename, home, 'daemon']);
  execFileSync(process.execPath, [...MANAGER_NODE_ARGUMENTS, import.meta.filename, home, 'manager']);
}
process.exitCode = 0;
