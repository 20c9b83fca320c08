// Loaded into skeind and its manager by NODE_OPTIONS. At SIGUSR2 the process collects its garbage, and writes the bytes
// of its heap to a file that has its process id as name.
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const folder = process.env['SKEIN_BENCH_HEAPS'];
if (folder !== undefined) {
  process.on('SIGUSR2', () => {
    setFlagsFromString('--expose-gc');
    runInNewContext('gc')();
    const file = join(folder, String(process.pid));
    writeFileSync(`${file}.new`, String(process.memoryUsage().heapUsed));
    renameSync(`${file}.new`, file);
  });
}
