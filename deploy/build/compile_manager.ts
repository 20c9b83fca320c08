// Stores the compiled code of all the manager's functions. A follower has never run those of a leader, and would compile
// them just when the cluster waits for it. V8 takes the code only under the same flags, so run this with the manager's.
//   node FLAGS compile_manager.js FOLDER     FOLDER has skein's bin and dist
import { writeFileSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { loadAnew } from './uncached_script.ts';

setFlagsFromString('--no-lazy');
const { script, compiledFile } = loadAnew(process.argv[2] ?? '.', 'manager');
setFlagsFromString('--lazy');
writeFileSync(compiledFile, script.createCachedData());
