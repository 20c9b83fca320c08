// Makes V8 optimise only the really hot code of skeind. Most of its work runs a few hundred times in a burst, as when a
// service starts. Compiling all that costs more than it saves, and takes a processor from the containers.
import { setFlagsFromString } from 'node:v8';

/** How much bytecode a function runs before V8 considers optimising it, bytes. This is 15 times V8's default. */
const INTERRUPT_BUDGET = 1_000_000;

/** For the entry file. Only V8 11, of Node.js 20, has this flag. */
export function paceCompiler(): void {
  if (process.versions.v8.startsWith('11.')) {
    setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET}`);
  }
}
