// Stores the compiled code of all the manager's functions. Otherwise a new leader would compile its code while the cluster
// waits. Run this with the manager's flags, because V8 refuses code that was stored under other flags.
//   node FLAGS compile_manager.js FOLDER     FOLDER has skein's bin and dist
import { writeFileSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { loadAnew } from './uncached_script.ts';

setFlagsFromString('--no-lazy');
const { script, compiledFile } = loadAnew(process.argv[2] ?? '.', 'manager');
// The stored code names the flags that are set now, and the manager runs without `--no-lazy`.
setFlagsFromString('--lazy');
writeFileSync(compiledFile, script.createCachedData());
